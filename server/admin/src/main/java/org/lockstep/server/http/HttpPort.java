package org.lockstep.server.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.lockstep.wire.MemoryShare;

/**
 * HTTP for those who look at the server. One thread has the sockets and two make the answers: an answer may wait for the main event
 * loop, and another one must not wait for it. Probes for readiness have a thread of their own, and so have those of balancers, and listings. Backups are
 * made by one more, one after the other, that stands back behind all others of the process. All are daemons.
 */
final class HttpPort {
    private static final int REQUEST_BYTES_MAX = 64 << 10;
    /** Far above what monitors and browsers have open; below what would hurt the server's own clients. */
    private static final int CONNECTIONS_MAX = 200;

    private final EventLoopGroup sockets = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("lockstep-http", true),
            NioIoHandler.newFactory());
    private final ExecutorService answers = Executors.newFixedThreadPool(2, new DefaultThreadFactory("lockstep-admin", true));
    private final ExecutorService readiness =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("lockstep-ready", true));
    private final ExecutorService balancers =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("lockstep-balancer", true));
    private final ExecutorService listings =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("lockstep-listing", true));
    private final ExecutorService lookups = Executors.newFixedThreadPool(2, new DefaultThreadFactory("lockstep-lookup", true));
    /** Not at a low priority: on a busy machine, backups would time out. */
    private final ExecutorService downloads =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("lockstep-download", true));
    private final OpenConnections connections = new OpenConnections(CONNECTIONS_MAX,
            MemoryShare.ADMIN_OUTPUT.ofDirect(PlatformDependent.maxDirectMemory()));

    HttpPort() {
        // A Netty loop without any timer wakes every second.
        sockets.scheduleWithFixedDelay(() -> {}, 1, 1, TimeUnit.HOURS);
    }

    /**
     * Listens on one more address.
     *
     * @param isOnlyAddress whether these pages are served on no other address
     * @param tls adds TLS to a new connection; null where plain text is spoken
     * @param takesLarge whether what is posted to a URI may be larger than memory
     * @param pages answers what is asked for there, on a thread that may wait
     * @return the port, also when any free one was asked for
     * @throws IOException when the address cannot be had
     */
    int open(String host, boolean isOnlyAddress, int port, int idleTimeoutMillis, Consumer<Channel> tls,
            Predicate<String> takesLarge, Function<Query, Answer> pages) throws IOException {
        HttpExchange.Workers workers = new HttpExchange.Workers(answers, readiness, balancers, listings, lookups, downloads);
        ChannelFuture bound = new ServerBootstrap().group(sockets).channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(connections)
                                .addLast(new IdleStateHandler(0, 0, idleTimeoutMillis, TimeUnit.MILLISECONDS));
                        if (tls != null) {
                            tls.accept(channel);
                        }
                        channel.pipeline()
                                .addLast(new HttpServerCodec())
                                .addLast(new Upload.Handler(takesLarge))
                                .addLast(new HttpObjectAggregator(REQUEST_BYTES_MAX))
                                .addLast(new HttpExchange(pages, workers, connections, isOnlyAddress));
                    }
                }).bind(new InetSocketAddress(host, port)).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen on " + host + ":" + port + ": " + bound.cause().getMessage(), bound.cause());
        }
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }
}
