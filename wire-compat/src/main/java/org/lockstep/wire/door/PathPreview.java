package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.OpCode;

/**
 * Hashes the paths of pipelined reads before they are handled, for {@link Reception#prefetch}. The result is only a
 * hint, so it leaves all errors to the decoder. Not thread-safe.
 */
@NullMarked
final class PathPreview {
    static final int MAX_FRAMES = 32;
    private static final int MAX_PATH_BYTES = 256;
    /** A frame has its length, the xid, the opcode, and then the path with its length. */
    private static final int OPCODE_AT = 8;

    private static final int PATH_LENGTH_AT = 12;
    private static final int PATH_AT = 16;

    private final int[] hashes = new int[MAX_FRAMES];
    private final byte[] path = new byte[MAX_PATH_BYTES];
    private int count;

    /** Scans the next complete frames without consuming them, and returns how many those were. */
    int scan(ByteBuf input) {
        count = 0;
        int frames = 0;
        for (int at = input.readerIndex(); frames < MAX_FRAMES && input.writerIndex() - at >= Integer.BYTES; frames++) {
            int length = input.getInt(at);
            if (length < 0 || length > input.writerIndex() - at - Integer.BYTES) {
                break;
            }
            addPath(input, at, Integer.BYTES + length);
            at += Integer.BYTES + length;
        }
        return frames;
    }

    /** For an ASCII path, the hash is its {@link String#hashCode}. Valid until the next scan. */
    int[] hashes() {
        return hashes;
    }

    int count() {
        return count;
    }

    private void addPath(ByteBuf input, int at, int frameBytes) {
        if (frameBytes <= PATH_AT || !readsOneZnode(input.getInt(at + OPCODE_AT))) {
            return;
        }
        int length = input.getInt(at + PATH_LENGTH_AT);
        if (length > 0 && length <= Math.min(MAX_PATH_BYTES, frameBytes - PATH_AT)) {
            input.getBytes(at + PATH_AT, path, 0, length);
            int hash = 0;
            for (int i = 0; i < length; i++) {
                hash = 31 * hash + path[i];
            }
            hashes[count++] = hash;
        }
    }

    /** A write is applied only after its fsync, which is too late to profit. */
    private static boolean readsOneZnode(int opcode) {
        return opcode == OpCode.GET_DATA || opcode == OpCode.EXISTS;
    }
}
