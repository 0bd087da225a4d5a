package org.lockstep.server.sasl;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.lockstep.ensemble.tcp.PeerSecurity;
import org.lockstep.wire.ClientText;

/** The end that was dialed. Whoever begins otherwise than with a proof is let through as one who has proven nothing. */
final class ArrivalProof extends ProofTalk {
    /** The name that was proven on a connection; null when none was. */
    static final AttributeKey<String> NAME = AttributeKey.valueOf(ArrivalProof.class, "name");

    private final SaslAcceptor acceptor;
    private boolean begun;
    private SaslServer talk;

    /** @param name what is proven, or null when more is to be said */
    private record Step(byte[] answer, String name) {}

    ArrivalProof(SaslAcceptor acceptor, Executor helpers) {
        super(helpers);
        this.acceptor = acceptor;
    }

    @Override
    boolean isBegun(ChannelHandlerContext ctx, ByteBuf in) {
        for (int i = 0; !begun && i < Math.min(Long.BYTES, in.readableBytes()); i++) {
            if (in.getByte(in.readerIndex() + i) != (byte) (PeerSecurity.PROOF_MAGIC >>> 56 - 8 * i)) {
                end(ctx);
                return false;
            }
        }
        if (!begun && in.readableBytes() >= Long.BYTES) {
            in.skipBytes(Long.BYTES);
            begun = true;
        }
        return begun;
    }

    @Override
    void onWord(ChannelHandlerContext ctx, int kind, byte[] content) {
        if (kind == MECHANISM) {
            String mechanism = new String(content, StandardCharsets.US_ASCII);
            if (!mechanism.equals(acceptor.mechanism())) {
                fail(ctx, "it authenticates with " + ClientText.shown(mechanism) + ", but this server uses " + acceptor.mechanism()
                        + ": check the JAAS files of both servers");
            }
        } else if (kind == TOKEN) {
            think(ctx, () -> evaluate(content), step -> {
                say(ctx, step.name() == null ? TOKEN : PROVEN, step.answer());
                if (step.name() != null) {
                    ctx.channel().attr(NAME).set(step.name());
                    end(ctx);
                }
            });
        } else {
            fail(ctx, stranger());
        }
    }

    private Step evaluate(byte[] token) throws SaslException {
        if (talk == null) {
            talk = acceptor.begin();
        }
        byte[] answer = talk.evaluateResponse(token);
        String name = talk.isComplete() ? talk.getAuthorizationID() : null;
        if (name != null) {
            talk.dispose();
        }
        return new Step(answer == null ? new byte[0] : answer, name);
    }

    @Override
    String stranger() {
        return "it sent unexpected data during SASL authentication";
    }

    @Override
    void onFailure(ChannelHandlerContext ctx) {
        say(ctx, REFUSED, new byte[0]);
    }
}
