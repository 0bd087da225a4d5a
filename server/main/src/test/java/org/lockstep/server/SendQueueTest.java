package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.lockstep.wire.door.ClientDoor;

@EnabledOnOs(OS.LINUX)
class SendQueueTest {
    private static final int BYTES = 32 << 20;

    @Test
    void itCountsWhatThePeerHasNotTaken() throws Exception {
        EventLoopGroup io = ClientDoor.newIoLoops("test-io", 1, (thread, failure) -> {});
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel sender = new Bootstrap()
                    .group(io)
                    .channel(EpollSocketChannel.class)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(listener.getLocalSocketAddress())
                    .sync()
                    .channel();
            try (Socket receiver = listener.accept()) {
                awaitEmpty(sender);
                sender.writeAndFlush(Unpooled.wrappedBuffer(new byte[BYTES]));
                io.submit(() -> {}).sync();
                assertTrue(SendQueue.bytes(sender) > 0);
                assertEquals(BYTES, receiver.getInputStream().readNBytes(BYTES).length);
                awaitEmpty(sender);
            }
        } finally {
            io.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
        }
    }

    private static void awaitEmpty(Channel sender) {
        assertTimeoutPreemptively(Duration.ofSeconds(60), () -> {
            while (SendQueue.bytes(sender) != 0) {
                Thread.sleep(1);
            }
        });
    }
}
