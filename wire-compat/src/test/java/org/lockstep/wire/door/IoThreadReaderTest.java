package org.lockstep.wire.door;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IoThreadReaderTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ReadSwitch readSwitch = new ReadSwitch(channel, new InputBudget(channel.eventLoop(), 1 << 30));
    private final IoThreadReader reader = new IoThreadReader(new FrameSplitter(1 << 20, channel.alloc()), readSwitch);

    @BeforeEach
    void addReader() {
        channel.pipeline().addLast(reader);
    }

    private static ByteBuf frame(int length, int arrivedBytes) {
        return Unpooled.buffer(Integer.BYTES + arrivedBytes).writeInt(length).writeZero(arrivedBytes);
    }

    private IoThreadReader.Read onlyRead() {
        assertEquals(1, channel.inboundMessages().size());
        return channel.readInbound();
    }

    @Test
    void onePassOverTheSocketIsOneMessage() {
        channel.writeInbound(frame(10, 10), frame(5000, 5000), frame(30, 5));

        FrameQueue frames = onlyRead().frames;
        FrameScratch scratch = new FrameScratch();
        assertEquals(10, frames.take(scratch).remaining());
        assertEquals(5000, frames.take(scratch).remaining());
        assertFalse(frames.hasFrame());
        assertEquals(Integer.BYTES + 5, frames.bytes());
    }

    @Test
    void anIncompleteFrameCountsAsInTransitUntilTheMainThreadKnowsOfIt() {
        channel.writeInbound(frame(1 << 20, ReadSwitch.MAX_BYTES_IN_TRANSIT));
        assertFalse(channel.config().isAutoRead());
        readSwitch.arrived(onlyRead().socketBytes);
        assertTrue(channel.config().isAutoRead());
    }

    @Test
    void eventsInTheMiddleOfAReadDoNotOvertakeItsFrames() {
        channel.pipeline().fireChannelRead(frame(10, 10));
        assertNull(channel.readInbound());
        channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        assertTrue(onlyRead().frames.hasFrame());

        channel.pipeline().fireChannelRead(frame(10, 10)).fireExceptionCaught(new IOException("reset"));
        assertTrue(onlyRead().frames.hasFrame());
        assertThrows(IOException.class, channel::checkException);

        channel.pipeline().fireChannelRead(frame(10, 10)).fireChannelInactive();
        assertTrue(onlyRead().frames.hasFrame());
    }

    @Test
    void aClosedConnectionReleasesItsIncompleteFrame() {
        ByteBuf input = frame(100_000, 50_000);
        channel.writeInbound(input);
        assertEquals(1, input.refCnt());
        channel.close();
        assertEquals(0, input.refCnt());
    }

    @Test
    void aClosingConnectionCollectsNothing() {
        ByteBuf first = frame(100_000, 20_000);
        ByteBuf second = Unpooled.buffer(20_000).writeZero(20_000);
        channel.writeInbound(first);
        reader.discardInput();
        channel.writeInbound(second);
        assertEquals(0, first.refCnt());
        assertEquals(0, second.refCnt());
    }
}
