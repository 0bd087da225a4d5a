package org.lockstep.server.sasl;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import org.lockstep.ensemble.tcp.UnprovenException;
import org.lockstep.fuzz.Target;

/**
 * What comes first at the port for the other servers where they prove by SASL who they are; and what is answered to a server that
 * proves itself, by whoever is there. Taken is what is let through to those who read a hello: it has proven nothing.
 */
public final class ProofTarget implements Target {
    private static final SaslAcceptor.DigestNames NAMES = new SaslAcceptor.DigestNames("protocol", "ensemble");
    private static final Map<String, String> USERS = Map.of("server", "secret");

    /** The end of the pipeline: hears why somebody is not believed. */
    private static final class Told extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (!(cause instanceof UnprovenException)) {
                throw new AssertionError(cause);
            }
        }
    }

    @Override
    public boolean take(byte[] input) throws Exception {
        JaasSection section = new JaasSection("QuorumLearner", new AppConfigurationEntry("module", LoginModuleControlFlag.REQUIRED,
                Map.of("username", "server", "password", "secret")));
        SaslProver prover = SaslProver.of(section, NAMES, "", new CanonicalHosts(false, Runnable::run));
        EmbeddedChannel dialer = new EmbeddedChannel(new DialerProof(prover, "host", Runnable::run), new Told());
        say(dialer, input);
        EmbeddedChannel arrival = new EmbeddedChannel(new ArrivalProof(SaslAcceptor.ofPasswords(USERS, NAMES), Runnable::run), new Told());
        boolean taken = say(arrival, input);
        if (arrival.attr(ArrivalProof.NAME).get() != null) {
            throw new AssertionError("it has proven a name without knowing what to prove it with");
        }
        return taken;
    }

    private static boolean say(EmbeddedChannel channel, byte[] input) {
        channel.writeInbound(Unpooled.wrappedBuffer(input));
        channel.runPendingTasks();
        boolean passed = !channel.inboundMessages().isEmpty();
        channel.finishAndReleaseAll();
        return passed;
    }
}
