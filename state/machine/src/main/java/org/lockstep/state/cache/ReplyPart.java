package org.lockstep.state.cache;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.Turn;
import org.lockstep.wire.JuteWriter;

/** One stretch of a {@code StreamedReply}. It is measured first, then written, both in time slices. */
@NullMarked
public interface ReplyPart {
    /** Returns true once {@link #length} is known; not to be called again then. */
    boolean measure(Turn turn);

    long length();

    /** Appends to {@code out} until that holds about {@code bytesMax}. Returns true at the end of this part. */
    boolean write(JuteWriter out, int bytesMax, Turn turn);

    /** The heap that this part keeps alive. */
    long costBytes();

    /** Releases what the part holds. It is not used afterwards. */
    default void close() {}

    /** A range of an array that nobody changes. */
    final class Bytes implements ReplyPart {
        private final byte[] bytes;
        private final int start;
        private final int end;
        private int position;

        public Bytes(byte[] bytes, int start, int end) {
            this.bytes = bytes;
            this.start = start;
            this.end = end;
            this.position = start;
        }

        @Override
        public boolean measure(Turn turn) {
            return true;
        }

        @Override
        public long length() {
            return end - start;
        }

        @Override
        public boolean write(JuteWriter out, int bytesMax, Turn turn) {
            int count = Math.min(end - position, Math.max(0, bytesMax - out.length()));
            out.writeRaw(bytes, position, count);
            position += count;
            return position == end;
        }

        @Override
        public long costBytes() {
            return length();
        }
    }
}
