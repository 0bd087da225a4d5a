package org.lockstep.wire.door;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayDeque;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;

/**
 * The output of a {@link FrameSplitter}: complete frames that wait to be handled, and what follows them in the stream.
 * Frames are kept in runs. A run is a buffer of one or more complete frames, each with a valid length prefix. Not
 * thread-safe.
 */
@NullMarked
final class FrameQueue {
    /** A waiting run is copied if its buffer is more than this many times as large. */
    private static final int OVERHEAD_MAX = 4;
    /** Copying from a buffer of this size would save next to nothing. */
    private static final int TINY_BYTES = 256;

    private @Nullable ByteBuf firstRun;
    /** Created on demand, because a queue rarely holds more than one run. */
    private @Nullable ArrayDeque<ByteBuf> laterRuns;

    private int completeBytes;
    private int incompleteBytes;
    private int incompleteFrameBytes;
    private long incompleteMemoryBytes;
    private OptionalInt invalidLength = OptionalInt.empty();
    private int invalidOpcode;

    /** Takes ownership of {@code run}. */
    void add(ByteBuf run) {
        completeBytes += run.readableBytes();
        if (firstRun == null) {
            firstRun = run;
            return;
        }
        if (laterRuns == null) {
            laterRuns = new ArrayDeque<>();
        }
        laterRuns.add(run);
    }

    /** Takes over the contents of {@code later}, which continues the same stream and must not be used again. */
    void addAll(FrameQueue later) {
        for (ByteBuf run; (run = later.pollRun()) != null; ) {
            add(run);
        }
        setIncomplete(later.incompleteBytes, later.incompleteFrameBytes, later.incompleteMemoryBytes);
        if (later.invalidLength.isPresent()) {
            setInvalidLength(later.invalidLength.getAsInt(), later.invalidOpcode);
        }
    }

    /** Records how much of the frame after the complete ones has arrived, how large it will be, and its memory. */
    void setIncomplete(int arrivedBytes, int frameBytes, long memoryBytes) {
        incompleteBytes = arrivedBytes;
        incompleteFrameBytes = frameBytes;
        incompleteMemoryBytes = memoryBytes;
    }

    /** The size that the incomplete frame will have, including its length prefix; 0 until that prefix has arrived. */
    int incompleteFrameBytes() {
        return incompleteFrameBytes;
    }

    /** Records that the complete frames are followed by a length prefix that is out of range. */
    void setInvalidLength(int length, int opcode) {
        invalidLength = OptionalInt.of(length);
        invalidOpcode = opcode;
    }

    int invalidOpcode() {
        return invalidOpcode;
    }

    OptionalInt invalidLength() {
        return invalidLength;
    }

    boolean hasFrame() {
        return completeBytes > 0;
    }

    /** The bytes that have arrived and are not handled yet, including those of an incomplete frame. */
    int bytes() {
        return completeBytes + incompleteBytes;
    }

    /** The memory that those {@link #bytes} keep alive. */
    long memoryBytes() {
        long total = incompleteMemoryBytes + (firstRun == null ? 0 : BufferSizes.retainedBy(firstRun));
        if (laterRuns != null && !laterRuns.isEmpty()) {
            for (ByteBuf run : laterRuns) {
                total += BufferSizes.retainedBy(run);
            }
        }
        return total;
    }

    boolean isEmpty() {
        return bytes() == 0 && invalidLength.isEmpty();
    }

    /** The run that begins with the next frame, for looking ahead. Requires {@link #hasFrame}. */
    ByteBuf peek() {
        releaseHandled();
        return requireNonNull(firstRun);
    }

    /**
     * Removes the next frame and returns a reader of its contents. Requires {@link #hasFrame}. The reader and its array
     * are valid until the next call that peeks, takes or releases, or the next use of {@code scratch}.
     */
    JuteReader take(FrameScratch scratch) {
        ByteBuf run = peek();
        int length = run.readInt();
        completeBytes -= Integer.BYTES + length;
        if (run.hasArray()) {
            int offset = run.arrayOffset() + run.readerIndex();
            run.skipBytes(length);
            return scratch.reader(run.array(), offset, length);
        }
        byte[] frame = scratch.ofLength(length);
        run.readBytes(frame, 0, length);
        return scratch.reader(frame, 0, length);
    }

    /** Releases the first run if all of its frames have been taken. */
    void releaseHandled() {
        if (firstRun != null && !firstRun.isReadable()) {
            requireNonNull(pollRun()).release();
        }
    }

    /** Copies the runs that keep a mostly unused buffer alive, because they may have to wait for long. */
    void compact() {
        releaseHandled();
        if (firstRun != null) {
            firstRun = compacted(firstRun);
        }
        if (laterRuns != null) {
            for (int left = laterRuns.size(); left > 0; left--) {
                laterRuns.add(compacted(laterRuns.remove()));
            }
        }
    }

    private static ByteBuf compacted(ByteBuf run) {
        int bufferBytes = (run.unwrap() == null ? run : run.unwrap()).capacity();
        if (bufferBytes <= TINY_BYTES || run.readableBytes() >= bufferBytes / OVERHEAD_MAX) {
            return run;
        }
        ByteBuf copy = run.copy();
        run.release();
        return copy;
    }

    /** Copies the complete frames, with their length prefixes. */
    void copyTo(JuteWriter out) {
        if (firstRun != null) {
            copy(firstRun, out);
        }
        if (laterRuns != null) {
            laterRuns.forEach(run -> copy(run, out));
        }
    }

    /** Appends the readable bytes of {@code buffer}. */
    static void copy(ByteBuf buffer, JuteWriter out) {
        out.writeRaw(ByteBufUtil.getBytes(buffer), 0, buffer.readableBytes());
    }

    /** Drops and releases everything. */
    void clear() {
        for (ByteBuf run; (run = pollRun()) != null; ) {
            run.release();
        }
        completeBytes = 0;
        setIncomplete(0, 0, 0);
        invalidLength = OptionalInt.empty();
    }

    private @Nullable ByteBuf pollRun() {
        ByteBuf run = firstRun;
        firstRun = laterRuns == null ? null : laterRuns.poll();
        return run;
    }
}
