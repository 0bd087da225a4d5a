package org.lockstep.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Small files that are whole or absent after any crash. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Writes {@code text} to {@code file} in place of what it held; on return it is on the medium, name included. */
    public static void write(Path file, String text) throws IOException {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** As {@link #write(Path, String)}. */
    public static void write(Path file, byte[] content) throws IOException {
        Path draft = file.resolveSibling(file.getFileName() + ".new");
        try (FileChannel channel = GuardedFiles.open(draft, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            GuardedFiles.write(draft, channel, ByteBuffer.wrap(content));
            channel.force(true);
        }
        GuardedFiles.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncDirectory(file.getParent());
    }

    /** Makes the directory's entries durable. Does nothing on Windows, where Java cannot open a directory. */
    public static void syncDirectory(Path directory) throws IOException {
        syncDirectory(directory, System.getProperty("os.name"));
    }

    static void syncDirectory(Path directory, String osName) throws IOException {
        if (osName.startsWith("Windows")) {
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
