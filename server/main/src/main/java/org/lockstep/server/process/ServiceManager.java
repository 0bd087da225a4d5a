package org.lockstep.server.process;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the manager of services that started this process how far it is: systemd, for units with {@code Type=notify}, and whoever
 * else sets {@code NOTIFY_SOCKET} (sd_notify(3)). Without that variable it says nothing. Nobody's start or end fails for it.
 */
public final class ServiceManager {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);
    private static final String SOCKET = System.getenv("NOTIFY_SOCKET");

    private ServiceManager() {}

    /** Clients can connect; {@code status} is the line that {@code systemctl status} shows. */
    public static void ready(String status) {
        tell("READY=1\nSTATUS=" + status);
    }

    /** Another process of this service takes over, so the end of the present one is not the end of the service. */
    public static void setMainProcess(long pid) {
        tell("MAINPID=" + pid);
    }

    public static void stopping() {
        tell("STOPPING=1\nSTATUS=stopping");
    }

    /** The stop needs longer than usual. zkServer.sh grants the same. */
    public static void extendStop() {
        tell("EXTEND_TIMEOUT_USEC=" + TimeUnit.MINUTES.toMicros(10));
    }

    private static void tell(String state) {
        if (SOCKET == null || SOCKET.isEmpty()) {
            return;
        }
        if (!Epoll.isAvailable()) {
            LOG.warn("Cannot notify the service manager at {} of \"{}\": Netty's epoll cannot be loaded", SOCKET, state);
            return;
        }
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            send(loop, state);
        } catch (Exception e) { // Netty throws whatever went wrong, declared or not
            LOG.warn("Cannot notify the service manager at {} of \"{}\": {}",
                    SOCKET, state.lines().findFirst().orElse(""), e.toString());
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    private static void send(EventLoopGroup loop, String state) {
        // A leading @ stands for the zero byte of an abstract name.
        DomainSocketAddress address = new DomainSocketAddress(SOCKET.startsWith("@") ? "\0" + SOCKET.substring(1) : SOCKET);
        Channel channel = new Bootstrap().group(loop).channel(EpollDomainDatagramChannel.class)
                .handler(new ChannelInboundHandlerAdapter()).connect(address).syncUninterruptibly().channel();
        channel.writeAndFlush(Unpooled.copiedBuffer(state, StandardCharsets.UTF_8)).syncUninterruptibly();
        channel.close();
    }
}
