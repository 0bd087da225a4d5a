package org.lockstep.backup;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.MessageCodec;
import org.lockstep.ensemble.codec.WireWriter;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.files.Checksums;

/**
 * A part of the order as it is sent and kept: length (4), CRC32C of the rest (4), time (8), zxid (8), digest (8), the source and, in the
 * lowest bit, whether those are of the end of the part (1), and the part in the form in which servers feed each other.
 *
 * @param timeMillis the server's clock when it was read; everything applied by then is in this part, or before it, if it is whole
 * @param zxid of the state at the end of the part, if it is whole
 * @param digest of that state
 * @param source tells the servers of one backup apart; 0 for the one that sent the state, and always in version 1 and over HTTP
 */
public record KeptOrder(long timeMillis, long zxid, long digest, boolean isWhole, LogRange range, int source) {
    public static final int SOURCES_MAX = 128;
    static final int HEAD_BYTES = 2 * Integer.BYTES;
    private static final int FIELD_BYTES = 3 * Long.BYTES + 1;
    private static final int BYTES_MAX = 256 << 20;
    /** The years 2004 to 2248. */
    private static final long TIME_MILLIS_MIN = 1L << 40;
    private static final long TIME_MILLIS_MAX = 1L << 43;

    public KeptOrder(long timeMillis, long zxid, long digest, boolean isWhole, LogRange range) {
        this(timeMillis, zxid, digest, isWhole, range, 0);
    }

    KeptOrder from(int server) {
        return new KeptOrder(timeMillis, zxid, digest, isWhole, range, server);
    }

    public byte[] encode() {
        WireWriter feed = new WireWriter();
        MessageCodec.encode(new Message.Feed(0, range.after(), range.views(), range.slots(), false, Position.START), feed);
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + FIELD_BYTES + feed.length());
        out.position(HEAD_BYTES).putLong(timeMillis).putLong(zxid).putLong(digest).put((byte) (source << 1 | (isWhole ? 1 : 0)))
                .put(feed.array(), 0, feed.length());
        int bodyBytes = out.capacity() - HEAD_BYTES;
        return out.putInt(0, bodyBytes).putInt(Integer.BYTES, Checksums.of(out.array(), HEAD_BYTES, bodyBytes)).array();
    }

    static boolean isValidLength(int length) {
        return length >= FIELD_BYTES && length <= BYTES_MAX;
    }

    /**
     * Whether the bytes behind the head of a part whose length exceeds them contain a complete part: that one, or a later one. Then
     * the length is damaged, because an unfinished append leaves only the beginning of one part.
     *
     * @param sum the checksum in that head
     */
    static boolean holdsSegment(ByteBuffer rest, int sum) {
        CRC32C own = new CRC32C();
        for (int at = 0; at < rest.limit(); at++) {
            own.update(rest.get(at));
            if (at >= FIELD_BYTES && (int) own.getValue() == sum || beginsAt(rest, at)) {
                return true;
            }
        }
        return false;
    }

    private static boolean beginsAt(ByteBuffer bytes, int at) {
        int available = bytes.limit() - at - HEAD_BYTES;
        if (available < FIELD_BYTES || !isValidLength(bytes.getInt(at)) || bytes.getInt(at) > available) {
            return false;
        }
        long time = bytes.getLong(at + HEAD_BYTES);
        if (time < TIME_MILLIS_MIN || time > TIME_MILLIS_MAX) {
            return false; // spares nearly all checksums
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(at + HEAD_BYTES, bytes.getInt(at)));
        return (int) crc.getValue() == bytes.getInt(at + Integer.BYTES);
    }

    /** The next part; null at the end, also where the last one is cut off. */
    public static KeptOrder read(DataInputStream in) throws IOException {
        byte[] rest;
        int sum;
        try {
            int length = in.readInt();
            sum = in.readInt();
            if (!isValidLength(length)) {
                throw new IOException("the transaction backup is damaged: invalid segment length " + length);
            }
            rest = new byte[length];
            in.readFully(rest);
        } catch (EOFException e) {
            return null;
        }
        if (Checksums.of(rest) != sum) {
            throw new IOException("the transaction backup is damaged: checksum mismatch in a segment");
        }
        return decode(rest);
    }

    /** @param rest what follows length and checksum */
    static KeptOrder decode(byte[] rest) throws IOException {
        ByteBuffer fields = ByteBuffer.wrap(rest);
        long timeMillis = fields.getLong();
        long zxid = fields.getLong();
        long digest = fields.getLong();
        int flags = fields.get() & 0xff;
        try {
            if (MessageCodec.decode(fields.slice()) instanceof Message.Feed feed) {
                return new KeptOrder(timeMillis, zxid, digest, (flags & 1) != 0, new LogRange(feed.after(), feed.views(), feed.slots()),
                        flags >> 1);
            }
        } catch (MalformedMessageException e) {
            throw new IOException("cannot decode a segment of the transaction backup: " + e.getMessage(), e);
        }
        throw new IOException("unexpected record type in the transaction backup");
    }

    /** How a place of the order is written where a server is asked for what follows it. */
    public static String text(Position position) {
        return position.viewId() + "." + position.index() + "." + position.rank();
    }

    /** The place that {@link #text} has written; null when it is none. */
    public static Position place(String text) {
        if (!text.matches("\\d{1,10}\\.(-1|\\d{1,18})\\.\\d{1,3}")) {
            return null;
        }
        String[] parts = text.split("\\.");
        return new Position(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Integer.parseInt(parts[2]));
    }
}
