package org.lockstep.wire.door;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SelectStrategy;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The listening sockets for clients. Plain connections are accepted on the main event loop, and may move to I/O loops
 * ({@link SocketSpreader}). Those that may speak TLS always live there, so that the main loop never encrypts, decrypts or shakes
 * hands. What is read there is handed over.
 */
public final class ClientDoor implements AutoCloseable {
    /** Netty's epoll listener accepts one socket per iteration, so a failed server's clients would expire in a busy loop's backlog. */
    private static final int ACCEPTS_AT_ONCE_MAX = 128;
    /** However many sockets are ready, what the log and the timers have for the event loop is done after so many. */
    private static final int SOCKETS_A_ROUND = 256;
    private static final int WRITE_LOW_BYTES = 256 * 1024;
    private static final int WRITE_HIGH_BYTES = 1024 * 1024;

    private final EventLoop loop;
    private final DoorOptions options;
    private final Refusals refusals;
    private final InputBudget budget;
    private final Supplier<ClientConnection> connections;
    /** With the address that each was asked for. */
    private final Map<Channel, InetSocketAddress> listeners = new LinkedHashMap<>();
    private final SurplusSockets surplus;
    private InheritedListeners inherited = new InheritedListeners();
    /** Null while all plain sockets live on the main event loop. */
    private volatile SocketSpreader plainSpreader;

    /** A door without a listener. Connections are served on {@code loop}. */
    public ClientDoor(EventLoop loop, DoorOptions options, Reception reception) {
        FrameScratch scratch = new FrameScratch();
        TimeSlices slices = new TimeSlices(loop);
        WordListings listings = new WordListings();
        this.loop = loop;
        this.options = options;
        this.surplus = new SurplusSockets(reception.refusals());
        this.refusals = reception.refusals();
        this.budget = reception.inputBudget();
        this.connections = () -> new ClientConnection(reception, options, scratch, slices, budget, listings);
    }

    /**
     * One thread for sockets and whatever else its owner runs on it: native epoll where present, NIO elsewhere.
     *
     * @param idling says what the thread does when it runs out of work; used with epoll only
     * @param failed hears, on the thread, of whatever a task has thrown, and of every error of the JVM
     */
    public static EventLoopGroup newEventLoop(String threadName, SelectStrategy idling, Thread.UncaughtExceptionHandler failed) {
        IoHandlerFactory io = Epoll.isAvailable() ? EpollIoHandler.newFactory(SOCKETS_A_ROUND, () -> idling) : NioIoHandler.newFactory();
        DefaultThreadFactory threads = new DefaultThreadFactory(threadName);
        return new MultiThreadIoEventLoopGroup(1, (ThreadFactory) task -> {
            Thread thread = threads.newThread(task);
            thread.setUncaughtExceptionHandler(failed);
            return thread;
        }, io) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... none) {
                return new StrictEventLoop(this, executor, handlers);
            }
        };
    }

    /** Loads the classes that sockets need, which takes a while: worth another thread while a server starts. */
    public static void load() {
        if (Epoll.isAvailable()) {
            EpollIoHandler.newFactory();
        }
        new ServerBootstrap().clone();
        PooledByteBufAllocator.DEFAULT.metric();
    }

    /** Threads for clients' sockets; {@code failed} as above. */
    public static EventLoopGroup newIoLoops(String threadName, int threads, Thread.UncaughtExceptionHandler failed) {
        DefaultThreadFactory factory = new DefaultThreadFactory(threadName);
        return new MultiThreadIoEventLoopGroup(threads, (ThreadFactory) task -> {
            Thread thread = factory.newThread(task);
            thread.setUncaughtExceptionHandler(failed);
            return thread;
        }, Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    /** Opens the door. Throws an {@link IOException} that names the address when it cannot be bound. */
    public static ClientDoor open(EventLoop loop, DoorOptions options, Reception reception) throws IOException {
        ClientDoor door = new ClientDoor(loop, options, reception);
        door.listen(options.bindAddress());
        return door;
    }

    /** Uses these listeners from now on, where their addresses are asked for. */
    public void inherit(InheritedListeners earlier) {
        inherited = earlier;
    }

    /** Takes clients at {@code address}; returns it with the port that was bound. */
    public InetSocketAddress listen(InetSocketAddress address) throws IOException {
        return listen(address, loop, null, connections::get);
    }

    /** As {@link #listen(InetSocketAddress)}; with many clients, most sockets live on {@code io}. */
    public InetSocketAddress listen(InetSocketAddress address, EventLoopGroup io) throws IOException {
        plainSpreader = new SocketSpreader(io, socketOptions(), connections);
        return listen(address, loop, plainSpreader, connections::get);
    }

    /**
     * Takes clients that speak TLS at {@code address}; returns it with the port that was bound.
     *
     * @param io where their sockets live, see {@link #newIoLoops}
     * @param handshakeTimeoutMillis who has not shaken hands by then is closed
     * @param plainToo clients that do not speak TLS may come, too
     */
    public InetSocketAddress listen(InetSocketAddress address, EventLoopGroup io, TlsTerms terms, int handshakeTimeoutMillis,
            boolean plainToo) throws IOException {
        TlsEntrance.Common common = new TlsEntrance.Common(loop, connections, terms,
                new HandshakeRoom(terms.handshakesMax(), refusals.tlsHandshakes()), handshakeTimeoutMillis, plainToo, refusals);
        return listen(address, io, null, () -> new TlsEntrance(common));
    }

    /**
     * Connects this process to itself as a plaintext client, whichever ports it has. The loopback listener for that admits no other
     * socket, and closes once it has accepted this one. Not on an event loop.
     */
    public java.net.Socket connectLocally() throws IOException {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        java.net.Socket own = new java.net.Socket();
        Channel listener = null;
        try {
            own.bind(anyPort);
            SocketAddress ownAddress = own.getLocalSocketAddress();
            ChannelFuture bound = bind(new ServerBootstrap().group(loop).childHandler(new ChannelInitializer<Channel>() {
                @Override
                protected void initChannel(Channel channel) {
                    if (!ownAddress.equals(channel.remoteAddress())) {
                        channel.close();
                        return;
                    }
                    channel.parent().close();
                    prepare(channel, connections.get());
                }
            }), anyPort);
            if (!bound.isSuccess()) {
                throw new IOException("cannot listen on the loopback address: " + bound.cause().getMessage(), bound.cause());
            }
            listener = bound.channel();
            own.connect(listener.localAddress());
            return own;
        } catch (IOException e) {
            if (listener != null) {
                listener.close();
            }
            own.close();
            throw e;
        }
    }

    private void prepare(Channel channel, ChannelHandler first) {
        channel.config().setOptions(socketOptions());
        ReadSizes.of(channel, budget); // a TLS socket is read before it has a ClientConnection
        channel.pipeline().addLast(first);
    }

    private Map<ChannelOption<?>, Object> socketOptions() {
        return Map.of(ChannelOption.TCP_NODELAY, true, ChannelOption.SO_KEEPALIVE, options.tcpKeepAlive(),
                ChannelOption.ALLOCATOR, ClientBuffers.POOL, ChannelOption.MESSAGE_SIZE_ESTIMATOR, BufferSizes.ESTIMATOR,
                ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(WRITE_LOW_BYTES, WRITE_HIGH_BYTES));
    }

    /** @param spreader null for none */
    private InetSocketAddress listen(InetSocketAddress address, EventLoopGroup group, SocketSpreader spreader,
            Supplier<ChannelHandler> first) throws IOException {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.RECVBUF_ALLOCATOR, new ServerChannelRecvByteBufAllocator()
                        .respectMaybeMoreData(false).maxMessagesPerRead(ACCEPTS_AT_ONCE_MAX))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        prepare(channel, first.get());
                    }
                });
        bootstrap.handler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel listener) {
                listener.pipeline().addLast(surplus);
                if (spreader != null) {
                    listener.pipeline().addLast(spreader);
                }
            }
        });
        if (options.backlog() > 0) {
            bootstrap.option(ChannelOption.SO_BACKLOG, options.backlog());
        }
        FileDescriptor listening = inherited.take(address);
        ChannelFuture bound = listening == null ? bind(bootstrap, address) : register(bootstrap, listening);
        if (!bound.isSuccess()) {
            close();
            throw new IOException("cannot listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
        }
        listeners.put(bound.channel(), address);
        return (InetSocketAddress) bound.channel().localAddress();
    }

    private static ChannelFuture bind(ServerBootstrap bootstrap, InetSocketAddress address) {
        Class<? extends ServerSocketChannel> type =
                Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
        return bootstrap.channel(type).bind(address).awaitUninterruptibly();
    }

    private ChannelFuture register(ServerBootstrap bootstrap, FileDescriptor listening) throws IOException {
        new Socket(listening.intValue()).listen(options.backlog() > 0 ? options.backlog() : NetUtil.SOMAXCONN);
        ChannelFactory<EpollServerSocketChannel> factory = () -> new EpollServerSocketChannel(listening.intValue());
        ChannelFuture registered =
                bootstrap.channelFactory(factory).option(ChannelOption.AUTO_READ, false).register().awaitUninterruptibly();
        Channel listener = registered.channel();
        inherited.whenAccepting(() -> listener.eventLoop().execute(() -> listener.config().setAutoRead(true)));
        return registered;
    }

    /** Stops accepting, and gives up the listeners without closing them. Requires epoll. Not on an event loop. */
    public List<DetachedListener> detachListeners() {
        List<DetachedListener> detached = new ArrayList<>();
        listeners.forEach((listener, address) -> {
            listener.deregister().awaitUninterruptibly();
            detached.add(new DetachedListener(((EpollServerSocketChannel) listener).fd(), address));
        });
        listeners.clear();
        return detached;
    }

    /**
     * Serves the socket of an earlier process as if it had just been accepted. On the main event loop.
     *
     * @param onAdopted runs once the reception has accepted the connection, before any input is handled
     * @return completes when the socket is closed
     */
    public ChannelFuture adopt(DetachedSocket detached, Consumer<ClientConnection> onAdopted) {
        boolean hungUp = detached.hungUpFrom() != null;
        Channel socket = hungUp ? new AbsentClientChannel(detached.hungUpFrom()) : new EpollSocketChannel(detached.descriptor().intValue());
        if (!socket.isActive() || socket.remoteAddress() == null) { // the client has reset it
            socket.unsafe().closeForcibly();
            return new DefaultChannelPromise(socket, loop).setSuccess();
        }
        ClientConnection connection = connections.get();
        connection.setOnAdopted(onAdopted);
        socket.pipeline().addLast(new CarriedBytes(detached));
        SocketSpreader spreader = plainSpreader;
        if (hungUp || spreader == null || spreader.tryKeepOnMain(socket)) {
            socket.config().setOptions(socketOptions());
            socket.pipeline().addLast(connection);
            loop.register(socket).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        } else {
            spreader.moveToIoThread(socket, loop, connection);
        }
        return socket.closeFuture();
    }

    /** Where the first listener is; tells the port when 0 was asked for. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listeners.keySet().iterator().next().localAddress();
    }

    /** Stops accepting. Connections already made stay. */
    @Override
    public void close() {
        listeners.keySet().forEach(listener -> listener.close().awaitUninterruptibly());
    }
}
