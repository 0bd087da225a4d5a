package org.lockstep.server.process;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DirectoryLock;

/** The server process that uses a data directory, if there is one, and the ports it listens on. */
@NullMarked
public final class RunningServer {
    // Columns and a value of /proc/net/tcp.
    private static final int LOCAL_ADDRESS = 1;
    private static final int STATE = 3;
    private static final int INODE = 9;
    private static final String LISTENING = "0A";

    /** Who holds a port that is in use. */
    public enum Owner {
        THIS_SERVER,
        OTHER,
        /** The server seems to be running, but its sockets cannot be inspected. */
        UNKNOWN
    }

    private static final RunningServer NONE = new RunningServer(0, Set.of(), Owner.OTHER);

    private final long pid;
    private final Set<Integer> ports;
    private final Owner ownerOfOtherPorts;

    private RunningServer(long pid, Set<Integer> ports, Owner ownerOfOtherPorts) {
        this.pid = pid;
        this.ports = ports;
        this.ownerOfOtherPorts = ownerOfOtherPorts;
    }

    /** Follows the pid in the directory's lock file. Does not try the lock, which could make a starting server fail. */
    public static RunningServer of(Path dataDir) {
        Path lock = dataDir.resolve(DirectoryLock.FILE_NAME);
        long pid = pidIn(lock);
        if (pid == 0 || ProcessHandle.of(pid).isEmpty()) {
            return NONE;
        }
        Path process = Path.of("/proc", Long.toString(pid));
        try {
            Set<String> open = openFiles(process);
            // The file outlives the server, and another process may have its pid by now.
            return open.contains(lock.toRealPath().toString())
                    ? new RunningServer(pid, listeningPorts(process, open), Owner.OTHER)
                    : NONE;
        } catch (IOException notPermittedOrNotLinux) {
            return new RunningServer(pid, Set.of(), Owner.UNKNOWN);
        }
    }

    /** The pid in a pid file or a lock file; 0 if there is none. */
    public static long pidIn(Path file) {
        try {
            return Long.parseLong(Files.readString(file).strip());
        } catch (IOException | NumberFormatException none) {
            return 0;
        }
    }

    /** False if no server uses the directory, or if this user may not find out. */
    public static boolean isUsing(Path dataDir) {
        return of(dataDir).isConfirmed();
    }

    /** Whether the process is known to have the directory open. */
    public boolean isConfirmed() {
        return this != NONE && ownerOfOtherPorts != Owner.UNKNOWN;
    }

    public long pid() {
        return pid;
    }

    /** Whether a signal or a debugger has stopped the server's process. */
    public boolean isSuspended() {
        try {
            return isConfirmed()
                    && Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
                            .anyMatch(line -> line.matches("State:\\s+[Tt] .*"));
        } catch (IOException exitedMeanwhile) {
            return false;
        }
    }

    /** The TCP ports that a process listens on. Fails unless this is Linux and the process may be inspected. */
    public static Set<Integer> listeningPorts(long pid) throws IOException {
        Path process = Path.of("/proc", Long.toString(pid));
        return listeningPorts(process, openFiles(process));
    }

    public Owner ownerOf(int port) {
        return ports.contains(port) ? Owner.THIS_SERVER : ownerOfOtherPorts;
    }

    private static Set<String> openFiles(Path process) throws IOException {
        Set<String> targets = new HashSet<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    targets.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException closedMeanwhile) {
                    // Not a listening socket, then.
                }
            }
        } catch (DirectoryIteratorException exitedMeanwhile) {
            throw new IOException(exitedMeanwhile);
        }
        return targets;
    }

    private static Set<Integer> listeningPorts(Path process, Set<String> open) throws IOException {
        Set<Integer> ports = new HashSet<>();
        if (open.stream().noneMatch(file -> file.startsWith("socket:"))) {
            return ports; // the kernel takes milliseconds to list even an empty table
        }
        for (String protocol : List.of("tcp", "tcp6")) {
            Path table = process.resolve("net").resolve(protocol);
            for (String row : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String[] columns = row.trim().split("\\s+");
                if (columns[STATE].equals(LISTENING) && open.contains("socket:[" + columns[INODE] + "]")) {
                    String address = columns[LOCAL_ADDRESS];
                    ports.add(Integer.parseInt(address.substring(address.indexOf(':') + 1), 16));
                }
            }
        }
        return ports;
    }
}
