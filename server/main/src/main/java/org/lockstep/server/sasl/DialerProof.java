package org.lockstep.server.sasl;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import org.lockstep.ensemble.tcp.PeerSecurity;

/** The end that has dialed. It has to prove itself, and wants to be shown that the other end knows the secret, too. */
final class DialerProof extends ProofTalk {
    private final SaslProver prover;
    private final String host;
    private SaslProver.Proof proof;
    /** What others have to say waits until both ends are believed. */
    private PendingWriteQueue held;

    DialerProof(SaslProver prover, String host, Executor helpers) {
        super(helpers);
        this.prover = prover;
        this.host = host;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        held = new PendingWriteQueue(ctx);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        think(ctx, () -> {
            proof = prover.begin(host);
            return proof.begin();
        }, token -> {
            ctx.write(Unpooled.buffer(Long.BYTES).writeLong(PeerSecurity.PROOF_MAGIC));
            say(ctx, MECHANISM, prover.mechanism().getBytes(StandardCharsets.US_ASCII));
            say(ctx, TOKEN, token);
        });
        ctx.fireChannelActive();
    }

    @Override
    boolean isBegun(ChannelHandlerContext ctx, ByteBuf in) {
        return true;
    }

    @Override
    void onWord(ChannelHandlerContext ctx, int kind, byte[] content) {
        switch (kind) {
            case TOKEN -> think(ctx, () -> proof.answer(content), answer -> say(ctx, TOKEN, answer));
            case PROVEN -> think(ctx, () -> {
                proof.end(content);
                return null;
            }, nothing -> {
                end(ctx);
                held.removeAndWriteAll();
                ctx.flush();
            });
            case REFUSED -> fail(ctx, "it rejected this server's SASL credentials (" + prover.mechanism() + "); its log says why");
            default -> fail(ctx, stranger());
        }
    }

    @Override
    String stranger() {
        return "it does not accept SASL authentication: set quorum.auth.enableSasl=true there";
    }

    @Override
    void onFailure(ChannelHandlerContext ctx) {
        held.removeAndFailAll(new ClosedChannelException());
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        held.add(message, promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        held.removeAndFailAll(new ClosedChannelException());
        ctx.fireChannelInactive();
    }
}
