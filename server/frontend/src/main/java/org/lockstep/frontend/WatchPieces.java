package org.lockstep.frontend;

import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * A request by which a client that comes back sets very many watches, cut into requests of the same kind with a few hundred paths
 * each, in their order. So others can be served between them.
 */
final class WatchPieces {
    static final int PATHS_MAX = 500;
    /** A shorter request is over in less than a millisecond. */
    private static final int WHOLE_BYTES_MAX = 32 << 10;
    private static final int LISTS = 3;
    private static final int LISTS_WITH_PERSISTENT = 5;

    private final int lists;
    private final JuteReader in;
    private final long seenZxid;
    private int list = -1;
    private int left;

    static boolean isNeeded(int opcode, int length) {
        return length > WHOLE_BYTES_MAX && (opcode == OpCode.SET_WATCHES || opcode == OpCode.SET_WATCHES2);
    }

    /**
     * @param record stays as it is until the last piece is taken
     * @throws MalformedRecordException when any of it cannot be read: no piece is to be done then
     */
    WatchPieces(int opcode, byte[] record) throws MalformedRecordException {
        lists = opcode == OpCode.SET_WATCHES ? LISTS : LISTS_WITH_PERSISTENT;
        in = new JuteReader(record);
        in.readLong();
        for (int i = 0; i < lists; i++) {
            skip(readCount());
        }
        in.wrap(record, 0, record.length);
        seenZxid = in.readLong();
        findNext();
    }

    private int readCount() throws MalformedRecordException {
        int count = in.readCount(Integer.BYTES);
        if (count < 0) {
            throw new MalformedRecordException("null list of watches");
        }
        return count;
    }

    private void skip(int paths) throws MalformedRecordException {
        for (int i = 0; i < paths; i++) {
            if (in.skipBuffer() < 0) {
                throw new MalformedRecordException("null path");
            }
        }
    }

    private void findNext() throws MalformedRecordException {
        while (left == 0 && ++list < lists) {
            left = readCount();
        }
    }

    boolean hasNext() {
        return left > 0;
    }

    /** The record of the next piece. */
    byte[] next() {
        try {
            return cut();
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("a record has changed since it was scanned", e);
        }
    }

    private byte[] cut() throws MalformedRecordException {
        int paths = Math.min(left, PATHS_MAX);
        int start = in.position();
        skip(paths);
        JuteWriter piece = new JuteWriter().writeLong(seenZxid);
        for (int i = 0; i < lists; i++) {
            piece.writeInt(i == list ? paths : 0);
            if (i == list) {
                piece.writeRaw(in.buffer(), start, in.position() - start);
            }
        }
        left -= paths;
        findNext();
        return piece.toByteArray();
    }
}
