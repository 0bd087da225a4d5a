package org.lockstep.server.doctor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.lockstep.directory.MissingVolume;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.FreeBytes;
import org.lockstep.files.FreeInodes;
import org.lockstep.server.config.ServerConfig;

/** Whether the directories can be written, what space they have, and how long a flush takes there. */
final class DiskCheck {
    private static final Set<String> REMOTE = Set.of("nfs", "nfs4", "cifs", "smb3", "9p", "fuse.sshfs", "ceph", "fuse.glusterfs");
    private static final long SPACE_BYTES_MIN = 1L << 30;
    private static final long INODES_MIN = 1000;
    private static final int FLUSHES = 30;
    private static final int BLOCK_BYTES = 4096;
    private static final double SLOW_MILLIS = 10;

    private DiskCheck() {}

    static void run(ServerConfig config, Report report) {
        try {
            MissingVolume.refuse(config.dataDir(), config.dataLogDir());
        } catch (DataDirectoryException e) {
            report.fail("disk", e.getMessage());
        }
        for (Path directory : new LinkedHashSet<>(List.of(config.dataDir(), config.dataLogDir()))) {
            try {
                look(directory, directory.equals(config.dataLogDir()), report);
            } catch (IOException e) {
                report.fail("disk", directory + ": " + Report.reason(e));
            }
        }
    }

    private static void look(Path directory, boolean holdsLog, Report report) throws IOException {
        Path there = directory;
        while (!Files.exists(there)) {
            there = there.getParent();
        }
        flushes(directory, there, holdsLog, report);
        if (there.equals(directory) && Files.isWritable(there)) {
            ownership(directory, report);
        }
        space(directory, there, report);
        String type = fileSystemType(there);
        if (REMOTE.contains(type)) {
            report.fail("disk", directory + " is on " + type + ": the server maps its files into memory, which needs a local"
                    + " file system");
        } else if (type.equals("tmpfs")) {
            report.warn("disk", directory + " is in memory (tmpfs): a reboot erases all data");
        }
    }

    /** A volume that another user has written can be writable at the top, and still be unusable. */
    private static void ownership(Path directory, Report report) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, "lockstep{-3,.lock}")) {
            for (Path entry : entries) {
                Path denied = isDenied(entry) ? entry : firstDeniedIn(entry);
                if (denied != null) {
                    report.fail("disk", denied + " is not writable by " + HostCheck.user() + "; change the owner of everything in "
                            + directory + ", or run the server as that owner");
                    return;
                }
            }
        }
    }

    private static Path firstDeniedIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return null;
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(DiskCheck::isDenied).findFirst().orElse(null);
        }
    }

    /** A running server may delete a file meanwhile. */
    private static boolean isDenied(Path file) {
        return !(Files.isReadable(file) && Files.isWritable(file)) && Files.exists(file);
    }

    /** Empty if a sandbox hides the table of mounts. */
    private static String fileSystemType(Path there) {
        try {
            return Files.getFileStore(there).type();
        } catch (IOException e) {
            return "";
        }
    }

    private static void space(Path directory, Path there, Report report) {
        long free = FreeBytes.at(there);
        long inodes = FreeInodes.at(there);
        String line = directory + " has " + (free >> 20) + " MiB free of " + (there.toFile().getTotalSpace() >> 20) + " MiB"
                + (inodes == Long.MAX_VALUE ? "" : ", and " + inodes + " free inodes");
        if (free < SPACE_BYTES_MIN || inodes < INODES_MIN) {
            report.warn("disk", line + "; the server rejects writes or stops when the disk fills up");
        } else {
            report.ok("disk", line);
        }
    }

    private static void flushes(Path directory, Path there, boolean holdsLog, Report report) {
        double[] millis;
        try {
            millis = measure(there);
        } catch (AccessDeniedException e) {
            report.fail("disk", there + " is not writable by " + HostCheck.user() + "; change its owner, or run the server as its owner");
            return;
        } catch (IOException e) {
            String reason = e instanceof FileSystemException system && system.getReason() != null ? system.getReason() : Report.reason(e);
            report.fail("disk", "cannot create, write and fsync a file in " + there + ": " + reason);
            return;
        }
        String line = String.format("fsync on %s takes %.2f ms, the slowest of %d took %.2f ms", directory, millis[FLUSHES / 2],
                FLUSHES, millis[FLUSHES - 1]);
        if (holdsLog && millis[FLUSHES / 2] > SLOW_MILLIS) {
            report.warn("disk", line + "; with fsyncPolicy=durable every write waits for an fsync, so put dataLogDir on a faster disk");
        } else {
            report.ok("disk", line);
        }
    }

    /** Sorted times of flushes as the log's: each of one block, in a file whose space is there already. */
    private static double[] measure(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, "doctor", ".tmp");
        file.toFile().deleteOnExit(); // for Ctrl-C
        double[] millis = new double[FLUSHES];
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            Channels.newOutputStream(channel).write(new byte[FLUSHES * BLOCK_BYTES]); // unlike one write, fails if only a part fits
            channel.force(true);
            for (int i = 0; i < FLUSHES; i++) {
                long start = System.nanoTime();
                channel.write(ByteBuffer.allocate(BLOCK_BYTES), (long) i * BLOCK_BYTES);
                channel.force(false);
                millis[i] = (System.nanoTime() - start) / 1e6;
            }
        } finally {
            Files.delete(file);
        }
        Arrays.sort(millis);
        return millis;
    }
}
