package org.lockstep.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.lockstep.files.DataDirectoryException.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps dataDir and dataLogDir for one process, and for one user within it. Released by {@link #close}, or when the process ends. */
public final class DirectoryLock implements AutoCloseable {
    public static final String FILE_NAME = "lockstep.lock";

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryLock.class);
    /** Held by this process: opening the lock file again and closing it would drop the process's lock. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Map<Path, FileChannel> channels = new HashMap<>();
    private final Path dataDir;
    private final Path dataLogDir;

    /** Makes the directories that are missing, and locks them. They may be the same one, also under two names. */
    public DirectoryLock(Path dataDir, Path dataLogDir) {
        try {
            this.dataDir = take("dataDir", dataDir);
            this.dataLogDir = take("dataLogDir", dataLogDir);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** @param key the configuration key that names the directory, for messages */
    private Path take(String key, Path directory) {
        Path real;
        try {
            if (!Files.isDirectory(directory)) { // older JDKs refuse a symbolic link to one
                Files.createDirectories(directory);
            }
            real = directory.toRealPath();
            if (dataDir != null && Files.isSameFile(dataDir, real)) {
                return dataDir;
            }
        } catch (IOException e) {
            throw DataDirectoryException.unusable(key, directory, "cannot create " + key + " " + directory, e);
        }
        if (!HELD.add(real)) {
            throw inUse(key, real, "this process (pid " + ProcessHandle.current().pid() + ")");
        }
        try {
            channels.put(real, lock(key, real));
            return real;
        } catch (RuntimeException e) {
            HELD.remove(real);
            throw e;
        }
    }

    /** The directory, free of symbolic links. */
    public Path dataDir() {
        return dataDir;
    }

    /** Equal to {@link #dataDir} unless the log has a directory of its own. */
    public Path dataLogDir() {
        return dataLogDir;
    }

    private static FileChannel lock(String key, Path directory) {
        Path file = directory.resolve(FILE_NAME);
        FileChannel channel = null;
        try {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            if (channel.tryLock() == null) {
                String holder = Files.readString(file).trim();
                throw inUse(key, directory, holder.isEmpty() ? "another process" : "the process with pid " + holder);
            }
            channel.truncate(0);
            String pid = ProcessHandle.current().pid() + "\n";
            channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.UTF_8)), 0);
            return channel;
        } catch (IOException e) {
            release(channel, file);
            throw DataDirectoryException.unusable(key, directory, "cannot lock " + file, e);
        } catch (RuntimeException e) {
            release(channel, file);
            throw e;
        }
    }

    private static DataDirectoryException inUse(String key, Path directory, String holder) {
        return new DataDirectoryException(Kind.IN_USE, key + " " + directory + " is in use by " + holder
                + ": stop that server first, or set " + key + " to another directory");
    }

    private static void release(FileChannel channel, Path what) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot release the lock on {}: {}", what, e.getMessage());
        }
    }

    @Override
    public void close() {
        channels.forEach((directory, channel) -> release(channel, directory));
        HELD.removeAll(channels.keySet());
    }
}
