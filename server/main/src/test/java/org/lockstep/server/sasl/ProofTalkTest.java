package org.lockstep.server.sasl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.tcp.UnprovenException;

/** Both ends of a proof, and ends that only pretend. */
class ProofTalkTest {
    private static final SaslAcceptor.DigestNames NAMES = new SaslAcceptor.DigestNames("protocol", "ensemble");
    private static final String HELLO = "LOCKSTEP hello";

    private final Caught toldArrival = new Caught();
    private final Caught toldDialer = new Caught();
    private final EmbeddedChannel arrival = new EmbeddedChannel(
            new ArrivalProof(SaslAcceptor.ofPasswords(Map.of("server", "secret"), NAMES), Runnable::run), toldArrival);

    /** Where whoever reads the hello would be. */
    private static final class Caught extends ChannelInboundHandlerAdapter {
        private String message = "";

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            assertInstanceOf(UnprovenException.class, cause);
            message += cause.getMessage();
        }
    }

    private EmbeddedChannel dialer(String password) throws Exception {
        JaasSection section = new JaasSection("QuorumLearner", new AppConfigurationEntry("module", LoginModuleControlFlag.REQUIRED,
                Map.of("username", "server", "password", password)));
        SaslProver prover = SaslProver.of(section, NAMES, "", new CanonicalHosts(false, Runnable::run));
        EmbeddedChannel dialer = new EmbeddedChannel(new DialerProof(prover, "host", Runnable::run),
                toldDialer);
        dialer.writeOneOutbound(Unpooled.copiedBuffer(HELLO, StandardCharsets.US_ASCII));
        dialer.flushOutbound();
        return dialer;
    }

    /** Carries what each says to the other until both are silent. */
    private void talk(EmbeddedChannel dialer) {
        boolean moved = true;
        while (moved) {
            moved = false;
            dialer.runPendingTasks();
            for (ByteBuf word = dialer.readOutbound(); word != null; word = dialer.readOutbound()) {
                arrival.writeOneInbound(word);
                moved = true;
            }
            arrival.runPendingTasks();
            for (ByteBuf word = arrival.readOutbound(); word != null; word = arrival.readOutbound()) {
                dialer.writeOneInbound(word);
                moved = true;
            }
        }
    }

    private String heard() {
        ByteBuf bytes = arrival.readInbound();
        return bytes == null ? null : bytes.toString(StandardCharsets.US_ASCII);
    }

    @Test
    void whatWaitsIsSaidOnceBothAreProven() throws Exception {
        talk(dialer("secret"));
        assertEquals("server", arrival.attr(ArrivalProof.NAME).get());
        assertEquals(HELLO, heard());
        assertNull(arrival.pipeline().get(ArrivalProof.class));
    }

    @Test
    void anotherPasswordProvesNothing() throws Exception {
        talk(dialer("guess"));
        assertNull(arrival.attr(ArrivalProof.NAME).get());
        assertNull(heard());
        assertTrue(toldArrival.message.startsWith("SASL authentication failed"), toldArrival.message);
        assertTrue(toldDialer.message.startsWith("it rejected this server's SASL credentials"), toldDialer.message);
    }

    /** Who answers at a server's address and does not know the secret must not hear anything. */
    @Test
    void whoIsContentAtOnceIsNoServer() throws Exception {
        EmbeddedChannel dialer = dialer("secret");
        dialer.runPendingTasks();
        dialer.writeOneInbound(Unpooled.buffer().writeByte(ProofTalk.PROVEN).writeInt(0));
        dialer.runPendingTasks();
        assertTrue(toldDialer.message.startsWith("SASL authentication failed"), toldDialer.message);
        for (ByteBuf word = dialer.readOutbound(); word != null; word = dialer.readOutbound()) {
            assertFalse(word.toString(StandardCharsets.US_ASCII).contains(HELLO));
        }
    }

    @Test
    void whoSaysHelloAtOnceHasProvenNothing() {
        arrival.writeInbound(Unpooled.copiedBuffer(HELLO.substring(0, 3), StandardCharsets.US_ASCII));
        assertNull(heard());
        arrival.writeInbound(Unpooled.copiedBuffer(HELLO.substring(3), StandardCharsets.US_ASCII));
        assertEquals(HELLO, heard());
        assertNull(arrival.attr(ArrivalProof.NAME).get());
    }

    @Test
    void aTokenWithoutEndIsRefused() {
        arrival.writeInbound(Unpooled.copiedBuffer("LOCKSASL", StandardCharsets.US_ASCII));
        arrival.writeInbound(Unpooled.buffer().writeByte(ProofTalk.TOKEN).writeInt(1 << 30));
        assertTrue(toldArrival.message.startsWith("it sent unexpected data during SASL"), toldArrival.message);
    }
}
