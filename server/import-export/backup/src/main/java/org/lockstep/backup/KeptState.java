package org.lockstep.backup;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.lockstep.ensemble.core.Position;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateOptions;

/**
 * A state with everything that servers need to go on with it, as a stream: a head, the chunks in which servers copy states from each
 * other, each behind its length, a zero, and a CRC32C over all of it.
 */
final class KeptState {
    /** "LKSTATE1". */
    static final long MAGIC = 0x4c4b_5354_4154_4531L;
    static final String FORMAT_PREFIX = "LKSTATE";
    private static final int MARK_BYTES = Positions.toMark(Position.START).length;
    private static final int CHUNK_BYTES_MAX = 64 << 20;

    private KeptState() {}

    /**
     * What is known of a state.
     *
     * @param timeMillis the server's clock; nothing that came later is in the state
     * @param position where in the order the state stands
     * @param options with which the order must be applied to it
     */
    record Head(long timeMillis, Position position, StateOptions options) {}

    static void write(OutputStream to, Head head, OutgoingState export) throws IOException {
        CheckedOutputStream checked = new CheckedOutputStream(to, new CRC32C());
        DataOutputStream out = new DataOutputStream(checked);
        out.writeLong(MAGIC);
        out.writeLong(head.timeMillis());
        out.write(Positions.toMark(head.position()));
        out.writeByte(flags(head.options()));
        for (byte[] chunk = export.header(); chunk != null; chunk = export.next()) {
            out.writeInt(chunk.length);
            out.write(chunk);
        }
        out.writeInt(0);
        out.writeLong(checked.getChecksum().getValue());
    }

    /**
     * Reads {@code from} to its end.
     *
     * @param chunks gets the header that {@link OutgoingState} has made, and then what it gave
     * @throws IOException when it is not such a stream, or not whole
     */
    static Head read(InputStream from, Consumer<byte[]> chunks) throws IOException {
        return read(from, head -> { }, chunks);
    }

    /** @param begun gets the head at once, before its checksum is known */
    static Head read(InputStream from, Consumer<Head> begun, Consumer<byte[]> chunks) throws IOException {
        CheckedInputStream checked = new CheckedInputStream(from, new CRC32C());
        DataInputStream in = new DataInputStream(checked);
        Head head = readHead(in);
        begun.accept(head);
        for (int length = in.readInt(); length != 0; length = in.readInt()) {
            if (length < 0 || length > CHUNK_BYTES_MAX) {
                throw new IOException("the state backup is damaged: invalid chunk length " + length);
            }
            byte[] chunk = new byte[length];
            in.readFully(chunk);
            chunks.accept(chunk);
        }
        long sum = checked.getChecksum().getValue();
        if (in.readLong() != sum || in.read() >= 0) {
            throw new IOException("the state backup is damaged: checksum mismatch");
        }
        return head;
    }

    /** Reads only the head, and so does not check it against the checksum. */
    static Head headOf(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            return readHead(in);
        }
    }

    private static Head readHead(DataInputStream in) throws IOException {
        long magic = in.readLong();
        if (magic != MAGIC) {
            String format = new String(ByteBuffer.allocate(Long.BYTES).putLong(magic).array(), StandardCharsets.US_ASCII);
            throw new IOException(format.startsWith(FORMAT_PREFIX) ? "it " + unknownFormat(format, FORMAT_PREFIX + 1) : "not a state backup");
        }
        long timeMillis = in.readLong();
        byte[] mark = new byte[MARK_BYTES];
        in.readFully(mark);
        return new Head(timeMillis, Positions.ofMark(mark), options(in.readUnsignedByte()));
    }

    static String unknownFormat(String found, String newest) {
        return "has the format " + found.replaceAll("[^!-~]", "?") + ", but this release reads formats up to " + newest
                + "; if a newer release wrote it, use that release";
    }

    /** The checksum at the end of a state file that is whole. */
    static long checksumOf(Path file) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(in.length() - Long.BYTES);
            return in.readLong();
        }
    }

    private static int flags(StateOptions options) {
        return (options.skipAcl() ? 1 : 0) | (options.extendedTypes() ? 2 : 0) | (options.enforceQuota() ? 4 : 0)
                | (options.reconfigEnabled() ? 8 : 0) | (options.digestAuth() ? 16 : 0);
    }

    private static StateOptions options(int flags) {
        return new StateOptions((flags & 1) != 0, (flags & 2) != 0, (flags & 4) != 0, (flags & 8) != 0, (flags & 16) != 0,
                StateOptions.DEFAULTS.cacheBytesMax());
    }
}
