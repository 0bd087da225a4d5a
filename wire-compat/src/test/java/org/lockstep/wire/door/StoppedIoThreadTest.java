package org.lockstep.wire.door;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SelectStrategy;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StoppedIoThreadTest {
    @Test
    @SuppressWarnings("deprecation") // a handler with its own executor, as ClientConnection has
    void theMainLoopSurvivesASocketThatItsIoThreadClosedLast() throws Exception {
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        Thread.UncaughtExceptionHandler failed = (thread, failure) -> failures.add(failure);
        SelectStrategy idling = (selectNow, hasTasks) -> hasTasks ? selectNow.get() : SelectStrategy.SELECT;
        EventLoopGroup main = ClientDoor.newEventLoop("test-main", idling, failed);
        EventLoopGroup io = ClientDoor.newIoLoops("test-io", 1, failed);
        CompletableFuture<Void> ioStopped = new CompletableFuture<>();
        try {
            Channel socket = Epoll.isAvailable() ? new EpollSocketChannel() : new NioSocketChannel();
            io.register(socket).sync();
            socket.pipeline().addLast(new ChannelInboundHandlerAdapter());
            socket.pipeline().addLast(main.next(), new ChannelInboundHandlerAdapter());
            main.execute(ioStopped::join);
            socket.close().sync();
        } finally {
            io.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
            ioStopped.complete(null);
            main.submit(() -> {}).await();
            main.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
        }
        assertEquals(List.of(), failures);
    }
}
