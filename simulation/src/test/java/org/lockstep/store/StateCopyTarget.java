package org.lockstep.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.StorageOptions;
import org.lockstep.fuzz.Checksums;
import org.lockstep.fuzz.Target;
import org.lockstep.fuzz.Trial;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.common.StateChunks;
import org.lockstep.store.common.StateTransferException;

/** A state as another server sends it: a header, then chunks, each led here by its length (2 bytes). */
public final class StateCopyTarget implements Target {
    private static final StorageOptions SMALL = new StorageOptions(64 << 20, 64 << 10, 1 << 20);

    private final DataDirectory directory = open();

    private static DataDirectory open() {
        try {
            return DataDirectory.open(Files.createDirectories(Trial.directory().resolve("state-copy")), SMALL);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean take(byte[] input) {
        ByteBuffer in = ByteBuffer.wrap(input);
        try (ReceivedState copy = StateFiles.receive(directory, next(in))) {
            while (in.hasRemaining()) {
                copy.write(next(in));
            }
            return copy.isWhole();
        } catch (StateTransferException e) {
            return false;
        }
    }

    private static byte[] next(ByteBuffer in) {
        int length = in.remaining() < Short.BYTES ? 0 : in.getShort() & 0xffff;
        byte[] chunk = new byte[Math.min(length, in.remaining())];
        in.get(chunk);
        in.position(chunk.length < length || length == 0 ? in.limit() : in.position());
        if (chunk.length >= StateChunks.CRC_BYTES) {
            Checksums.put(chunk, chunk.length - StateChunks.CRC_BYTES, 0, chunk.length - StateChunks.CRC_BYTES);
        }
        return chunk;
    }
}
