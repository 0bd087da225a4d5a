package org.lockstep.ensemble.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.codec.ProtocolVersions;

/**
 * Sends a large message to each peer after an ordinary handshake, and compares the echo. The hello is that of a {@link
 * Lifeline} from a disk that no server has, so a peer that cannot echo still answers, and logs no error.
 */
@NullMarked
public final class LinkProbe extends SimpleChannelInboundHandler<ByteBuf> {
    private static final UUID NO_DISK = new UUID(0, 0);
    private static final int BYTES = 256 << 10;
    private static final String MESSAGE = "a message of " + (BYTES >> 10) + " KiB";
    private static final int HANDSHAKES = 5;

    /** @param text a clause about the peer */
    public record Result(boolean works, String text) {}

    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private final byte[] sent = new byte[BYTES];
    private int received;

    private LinkProbe() {
        new Random().nextBytes(sent);
    }

    /** The result for each of the {@code options.peers()}, in their order. Blocks until all are known. */
    public static List<Result> run(TcpOptions options) {
        return ReleaseProbe.dialAll(
                options,
                NO_DISK,
                (channel, hello) -> new LinkProbe().begin(channel, hello, HANDSHAKES * options.handshakeMillis()),
                why -> new Result(false, "the handshake failed: " + why));
    }

    private CompletableFuture<Result> begin(Channel channel, Hello answer, long limitMillis) {
        if (answer.kind() != Hello.Kind.WELCOME) {
            result.complete(new Result(false, "it refused this server: " + answer.text()));
        } else if (answer.newest() < ProtocolVersions.CHECKS_LINKS) {
            result.complete(new Result(true, "its release cannot return a large message, so none was sent"));
        } else {
            channel.pipeline().addLast(this).remove(HelloReader.class);
            channel.eventLoop()
                    .schedule(() -> fail("within " + limitMillis + " ms"), limitMillis, TimeUnit.MILLISECONDS);
            channel.writeAndFlush(Unpooled.wrappedBuffer(sent));
        }
        return result;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
        while (bytes.isReadable() && !result.isDone()) {
            if (bytes.readByte() != sent[received]) {
                result.complete(new Result(false, MESSAGE + " came back changed, at byte " + received));
            } else if (++received == BYTES) {
                result.complete(new Result(true, MESSAGE + " came back intact"));
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        fail("before the connection was closed");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable thrown) {
        fail("before the connection failed: " + Sockets.reason(thrown.getCause() == null ? thrown : thrown.getCause()));
    }

    private void fail(String when) {
        result.complete(new Result(false, "only " + received + " bytes of " + MESSAGE + " came back " + when));
    }

    static boolean isAskedBy(Hello hello) {
        return hello.kind() == Hello.Kind.LIFELINE && hello.member().diskId().equals(NO_DISK);
    }

    /** The peer's side: returns one message, and closes the connection after a minute. */
    static void echo(Channel channel, HelloReader reader) {
        channel.eventLoop().schedule(() -> channel.close(), 1, TimeUnit.MINUTES);
        channel.pipeline().replace(reader, "echo", new ChannelInboundHandlerAdapter() {
            private int leftBytes = BYTES;

            @Override
            public void channelRead(ChannelHandlerContext ctx, Object bytes) {
                leftBytes -= ((ByteBuf) bytes).readableBytes();
                ctx.writeAndFlush(bytes);
                if (leftBytes < 0) {
                    ctx.close();
                }
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable thrown) {
                ctx.close(); // the prober reports it
            }
        });
    }
}
