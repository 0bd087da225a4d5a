package org.lockstep.zkfiles;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.zip.Adler32;
import org.lockstep.state.migration.Transactions;
import org.lockstep.zkfiles.io.JuteInput;
import org.lockstep.zkfiles.io.WatchedInput;

/**
 * One {@code log.<zxid>}: a header, then transactions, each with its checksum and length in front and a {@code 'B'} behind it, then
 * zeros. It may end within a transaction that was being written when the power went.
 */
final class LogFile implements AutoCloseable {
    static final int MAGIC = 0x5a4b4c47;
    static final int VERSION = 2;
    static final byte END_OF_RECORD = 'B';
    private static final int RECORD_BYTES_MAX = 1 << 30;

    private final Path file;
    private final JuteInput in;
    private final Adler32 adler = new Adler32();
    private long offset = 2L * Integer.BYTES + Long.BYTES;
    private boolean torn;

    /**
     * Opens {@code file}.
     *
     * @param progress told now and then how many bytes were read since the last time
     * @throws ZooKeeperDataException when it is no log
     */
    LogFile(Path file, LongConsumer progress) throws IOException {
        this.file = file;
        in = new JuteInput(WatchedInput.counted(Files.newInputStream(file), progress));
        boolean empty = in.isAtEnd();
        if (!empty && (in.remaining(Long.BYTES) < Long.BYTES || in.readInt() != MAGIC || in.readInt() != VERSION)) {
            close();
            throw new ZooKeeperDataException(file + " is damaged: invalid transaction log header" + ZooKeeperFiles.REMEDY);
        }
        torn = empty;
        if (!empty) {
            torn = in.remaining(Long.BYTES) < Long.BYTES;
            if (!torn) {
                in.readLong(); // the database's number
            }
        }
    }

    /** Goes on at an {@link #offset} of the same file, which may have grown since. */
    LogFile(Path file, long offset) throws IOException {
        this.file = file;
        this.offset = offset;
        InputStream stream = Files.newInputStream(file);
        try {
            stream.skipNBytes(offset);
        } catch (IOException e) {
            stream.close();
            throw e;
        }
        in = new JuteInput(stream);
    }

    /** Where the next transaction begins, in bytes. */
    long offset() {
        return offset;
    }

    /**
     * The next transaction's bytes; null at the end.
     *
     * @throws ZooKeeperDataException when one is damaged that was written whole
     */
    byte[] next() throws IOException {
        if (torn || in.remaining(Long.BYTES + Integer.BYTES) < Long.BYTES + Integer.BYTES) {
            return null;
        }
        long checksum = in.readLong();
        int length = in.readInt();
        if (length == 0) {
            return null;
        }
        if (length < 0 || length > RECORD_BYTES_MAX) {
            throw damaged("has an invalid length of " + length + " bytes");
        }
        if (in.remaining(length + 1) <= length) {
            torn = true;
            return null;
        }
        byte[] record = in.readBytes(length);
        if (in.readByte() != END_OF_RECORD) {
            torn = true;
            return null;
        }
        adler.reset();
        adler.update(record);
        if (adler.getValue() != checksum) {
            throw damaged("has a wrong checksum");
        }
        if (!Transactions.isWhole(record)) {
            throw damaged("is too short for a transaction");
        }
        offset += Long.BYTES + Integer.BYTES + length + 1L;
        return record;
    }

    private ZooKeeperDataException damaged(String what) {
        return new ZooKeeperDataException(file + " is damaged: the record at byte " + offset + " " + what + ZooKeeperFiles.REMEDY);
    }

    /** Whether the file ends within a transaction, or before the first: it was never acknowledged. */
    boolean isTorn() {
        return torn;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
