package org.lockstep.wire.door;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;

class FrameSplitterTest {
    private static final int FRAME_BYTES_MAX = 1 << 20;
    private static final int READ_BYTES = 64 << 10;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final FrameSplitter splitter = new FrameSplitter(FRAME_BYTES_MAX, allocator);
    private final FrameQueue frames = new FrameQueue();
    private final FrameScratch scratch = new FrameScratch();

    @AfterEach
    void closingReleasesEveryBuffer() {
        splitter.close();
        frames.clear();
        assertEquals(0, usedMemory());
    }

    private long usedMemory() {
        return allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
    }

    private void read(byte[] stream, int offset, int length) {
        splitter.split(allocator.directBuffer(READ_BYTES).writeBytes(stream, offset, length), frames);
    }

    private byte[] take() {
        JuteReader frame = frames.take(scratch);
        return Arrays.copyOfRange(frame.buffer(), frame.position(), frame.position() + frame.remaining());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void framesAndByteCountsDoNotDependOnTheReads(int seed) {
        Random random = new Random(seed);
        int[] scales = {3, 200, 20_000, 200_000};
        List<byte[]> sent = new ArrayList<>();
        JuteWriter stream = new JuteWriter();
        for (int i = 0; i < 100; i++) {
            byte[] frame = new byte[random.nextInt(scales[random.nextInt(scales.length)])];
            random.nextBytes(frame);
            sent.add(frame);
            stream.writeBuffer(frame);
        }
        int taken = 0;
        int takenBytes = 0;
        for (int at = 0; at < stream.length(); ) {
            int count = Math.min(random.nextInt(scales[random.nextInt(scales.length)]), stream.length() - at);
            ByteBuf input = random.nextBoolean() ? allocator.heapBuffer(count) : allocator.directBuffer(count);
            splitter.split(input.writeBytes(stream.array(), at, count), frames);
            at += count;
            while (frames.hasFrame() && (at == stream.length() || random.nextInt(4) > 0)) {
                takenBytes += Integer.BYTES + sent.get(taken).length;
                assertArrayEquals(sent.get(taken++), take());
            }
            assertEquals(at - takenBytes, frames.bytes());
        }
        assertEquals(sent.size(), taken);
        frames.releaseHandled();
        assertEquals(0, usedMemory());
    }

    @Test
    void aReadOfCompleteFramesIsPassedOnAsItIs() {
        ByteBuf input = allocator.directBuffer().writeInt(1).writeByte(7).writeInt(0);
        splitter.split(input, frames);
        assertSame(input, frames.peek());
    }

    @Test
    void aLargeFrameStaysInTheBuffersThatItWasReadInto() {
        int reads = 8;
        byte[] body = new byte[reads * READ_BYTES - Integer.BYTES];
        new Random(1).nextBytes(body);
        byte[] stream = new JuteWriter().writeBuffer(body).toByteArray();
        List<ByteBuf> inputs = new ArrayList<>();
        for (int i = 0; i < reads; i++) {
            inputs.add(allocator.directBuffer(READ_BYTES).writeBytes(stream, i * READ_BYTES, READ_BYTES));
            splitter.split(inputs.get(i), frames);
            assertEquals((i + 1) * READ_BYTES + Integer.BYTES, usedMemory());
        }
        inputs.forEach(input -> assertEquals(1, input.refCnt()));
        assertArrayEquals(body, take());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 3000, 20_000})
    void memoryFollowsTheBytesThatHaveArrivedAndNotTheClaimedLength(int readBytes) {
        byte[] stream = new JuteWriter().writeBuffer(new byte[FRAME_BYTES_MAX]).toByteArray();
        for (int i = 1; i <= Math.min(300, FRAME_BYTES_MAX / readBytes); i++) {
            read(stream, (i - 1) * readBytes, readBytes);
            assertEquals(i * readBytes, frames.bytes());
            assertTrue(usedMemory() <= 64 + 4L * frames.bytes(), usedMemory() + " for " + frames.bytes());
        }
        assertFalse(frames.hasFrame());
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 3000, 17_000, 170_000})
    void waitingFramesAreChargedForTheBuffersThatTheyKeep(int frameBytes) {
        byte[] stream = new JuteWriter()
                .writeBuffer(new byte[frameBytes - Integer.BYTES])
                .toByteArray();
        int readBytes = Math.min(frameBytes, 17_000);
        for (int reads = 1; reads <= 25; reads++) {
            read(stream, (reads - 1) * readBytes % frameBytes, readBytes);
            frames.compact();
            long objectBytes = frames.memoryBytes() - usedMemory();
            assertTrue(objectBytes >= 100 * reads && objectBytes <= 400 * reads, objectBytes + " after " + reads);
        }
        frames.clear();
        assertEquals(0, frames.memoryBytes());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MIN_VALUE, FRAME_BYTES_MAX + 1, Integer.MAX_VALUE})
    void anInvalidLengthEndsTheStream(int length) {
        byte[] stream = new JuteWriter()
                .writeBuffer(new byte[] {7})
                .writeInt(length)
                .writeBuffer(new byte[] {8})
                .toByteArray();
        read(stream, 0, 7);
        assertEquals(OptionalInt.empty(), frames.invalidLength());
        read(stream, 7, stream.length - 7);
        read(stream, 0, 5);

        assertArrayEquals(new byte[] {7}, take());
        assertFalse(frames.hasFrame());
        assertFalse(frames.isEmpty());
        assertEquals(OptionalInt.of(length), frames.invalidLength());
    }
}
