package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/** Frames within held output that may yet be taken out of it. What stands behind them moves up then. */
final class FramesInDoubt {
    /** In the order in which they stand there. */
    private final List<Frame> frames = new ArrayList<>(0);
    private int lastNumber;

    private static final class Frame {
        private final int number;
        private final int length;
        private int start;

        Frame(int number, int start, int length) {
            this.number = number;
            this.start = start;
            this.length = length;
        }
    }

    /** The last {@code length} bytes of {@code output} are in doubt; returns a number for them. */
    int add(ByteBuf output, int length) {
        frames.add(new Frame(++lastNumber, output.writerIndex() - length, length));
        return lastNumber;
    }

    /** How many bytes of {@code output} are settled: those before the first frame that is in doubt. */
    int settledBytes(ByteBuf output) {
        return (frames.isEmpty() ? output.writerIndex() : frames.get(0).start) - output.readerIndex();
    }

    /** Whether nothing stands before this frame, which must be in doubt. */
    boolean isAtStart(ByteBuf output, int number) {
        return frames.get(0).number == number && settledBytes(output) == 0;
    }

    /** Takes these bytes off the beginning of {@code output}, which has been read from nowhere else. */
    void cut(ByteBuf output, int bytes, ByteBuf target) {
        target.writeBytes(output, bytes);
        int before = output.readerIndex();
        output.discardReadBytes();
        frames.forEach(frame -> frame.start -= before);
    }

    void settle(ByteBuf output, int number, boolean stays) {
        int at = 0;
        while (frames.get(at).number != number) {
            at++;
        }
        Frame settled = frames.remove(at);
        if (!stays) {
            int end = settled.start + settled.length;
            ByteBuf behind = output.copy(end, output.writerIndex() - end);
            output.writerIndex(settled.start).writeBytes(behind);
            behind.release();
            frames.subList(at, frames.size()).forEach(frame -> frame.start -= settled.length);
        }
    }
}
