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
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            List<CompletableFuture<Optional<Hello>>> answers = options.peers().stream()
                    .map(peer -> dial(group, options, peer))
                    .toList();
            return answers.stream()
                    .map(answer -> answer.join().map(ReleaseProbe::judge).orElse(Finding.NO_OBSTACLE))
                    .toList();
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

    private static CompletableFuture<Optional<Hello>> dial(EventLoopGroup group, TcpOptions options, PeerAddress peer) {
        MemberId self = new MemberId(options.self().serverId(), UUID.randomUUID(), 1);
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
        Answer answer = new Answer(2 * options.handshakeMillis());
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
                        answer.onLost("");
                    }
                });
        return answer.result;
    }

    private static final class Answer extends HelloReader {
        final CompletableFuture<Optional<Hello>> result = new CompletableFuture<>();

        Answer(long timeoutMillis) {
            super(timeoutMillis);
        }

        @Override
        void onHello(Channel channel, Hello hello) {
            result.complete(Optional.of(hello));
        }

        @Override
        void onBad(Channel channel, Refusal refusal, String what) {
            onLost(what);
        }

        @Override
        void onLost(String why) {
            result.complete(Optional.empty());
        }
    }
}
