package org.lockstep.ensemble.tcp;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.codec.ProtocolVersions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;

/**
 * Asks the running servers whether this release can work beside them, before it has opened its own data. It dials a
 * {@link Lifeline}, which every release answers without disturbing the connection that it may have with this server.
 */
@NullMarked
public final class ReleaseProbe {
    /** The oldest version that 0.9.0 accepts from feature level 7 on. Below that level, its hello names older ones. */
    private static final int OLDEST_AT_LEVEL_7 = 8;

    public enum Finding {
        /** It is down, does not answer, or can run beside this release. */
        NO_OBSTACLE,
        OLDER_RELEASE,
        LOWER_LEVEL
    }

    private ReleaseProbe() {}

    /** What each of the {@code options.peers()} turns out to be, in their order. Blocks until all have answered. */
    public static List<Finding> ask(TcpOptions options) {
        return dialAll(
                options,
                UUID.randomUUID(),
                (channel, hello) -> CompletableFuture.completedFuture(judge(hello)),
                why -> Finding.NO_OBSTACLE);
    }

    /** Greets all peers at once, as a process with this disk, and waits for what comes of each answer or failure. */
    static <T> List<T> dialAll(
            TcpOptions options,
            UUID diskId,
            BiFunction<Channel, Hello, CompletableFuture<T>> onAnswer,
            Function<String, T> onFailure) {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            List<CompletableFuture<T>> results = options.peers().stream()
                    .map(peer -> dial(group, options, peer, diskId, new Answer<>(options, onAnswer, onFailure)))
                    .toList();
            return results.stream().map(CompletableFuture::join).toList();
        } finally {
            group.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    private static Finding judge(Hello answer) {
        if (answer.kind() != Hello.Kind.WELCOME) {
            return answer.refusal() == Refusal.OTHER_VERSION ? Finding.OLDER_RELEASE : Finding.NO_OBSTACLE;
        }
        boolean isBlank = answer.ensembleId() == null;
        return !isBlank && answer.oldest() < OLDEST_AT_LEVEL_7 ? Finding.LOWER_LEVEL : Finding.NO_OBSTACLE;
    }

    private static <T> CompletableFuture<T> dial(
            EventLoopGroup group, TcpOptions options, PeerAddress peer, UUID diskId, Answer<T> answer) {
        MemberId self = new MemberId(options.self().serverId(), diskId, 1);
        Hello hello = new Hello(
                Hello.Kind.LIFELINE,
                self,
                peer.serverId(),
                null,
                null,
                null,
                ProtocolVersions.OLDEST,
                ProtocolVersions.NEWEST,
                options.self());
        new Bootstrap()
                .group(group)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) options.handshakeMillis())
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (options.security() != null) {
                            options.security().guardDial(channel, peer);
                        }
                        channel.pipeline().addLast(answer);
                    }
                })
                .connect(new InetSocketAddress(peer.host(), peer.port()))
                .addListener((ChannelFutureListener) connected -> {
                    if (connected.isSuccess()) {
                        connected.channel().writeAndFlush(Unpooled.wrappedBuffer(hello.encode()));
                    } else {
                        answer.onLost(Sockets.reason(connected.cause()));
                    }
                });
        return answer.result;
    }

    private static final class Answer<T> extends HelloReader {
        final CompletableFuture<T> result = new CompletableFuture<>();
        private final BiFunction<Channel, Hello, CompletableFuture<T>> onAnswer;
        private final Function<String, T> onFailure;

        Answer(
                TcpOptions options,
                BiFunction<Channel, Hello, CompletableFuture<T>> onAnswer,
                Function<String, T> onFailure) {
            super(2 * options.handshakeMillis());
            this.onAnswer = onAnswer;
            this.onFailure = onFailure;
        }

        @Override
        void onHello(Channel channel, Hello hello) {
            onAnswer.apply(channel, hello).thenAccept(result::complete);
        }

        @Override
        void onBad(Channel channel, Refusal refusal, String what) {
            onLost(what);
        }

        @Override
        void onLost(String why) {
            result.complete(onFailure.apply(why));
        }
    }
}
