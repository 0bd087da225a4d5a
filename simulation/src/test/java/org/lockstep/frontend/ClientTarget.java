package org.lockstep.frontend;

import com.codahale.metrics.MetricRegistry;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.frontend.audit.AuditLog;
import org.lockstep.frontend.config.AuthRules;
import org.lockstep.frontend.config.ClientLimits;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.config.SessionPasswords;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.fuzz.Target;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.server.sasl.GuessedPasswords;
import org.lockstep.state.HeapShare;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.wire.door.DoorOptions;
import org.lockstep.wire.door.Doors;
import org.lockstep.wire.door.Reception;
import org.lockstep.wire.door.WordAnswer;

/**
 * Everything that a client can send, from its first byte on, to a whole server without disk and without others. Taken is what ends
 * with the connection open and with a session. The super user's password is {@code super:secret}.
 */
public final class ClientTarget implements Target {
    private static final int FRAME_BYTES_MAX = 1 << 20;
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2181);
    private static final MemberId SELF = new MemberId(1, new UUID(0, 1), 1);
    private static final AuditLog AUDIT = new AuditLog();

    private final FrontendOptions options;
    private Throwable failure;

    public ClientTarget() {
        byte[] proof = "super:secret".getBytes(StandardCharsets.UTF_8);
        options = new FrontendOptions(1, 100, 200, 2000, 0, 0, 60_000, true, "SHA1", DigestAuth.idOf(proof, "SHA1"), false,
                new ClientLimits(64, 1000, new HeapShare(1 << 20, 1 << 20), new HeapShare(1 << 20, 1 << 20)).withEventReplay(true, false), AuthRules.NONE,
                1000, 1, SessionPasswords.ZOOKEEPERS, ThrottleConfig.OFF, 500);
    }

    /** With the address that the log has to show. */
    private static final class Socketless extends EmbeddedChannel {
        @Override
        protected SocketAddress remoteAddress0() {
            return isActive() ? ADDRESS : null;
        }
    }

    @Override
    public boolean take(byte[] input) throws Exception {
        failure = null;
        Socketless channel = new Socketless();
        EventLoop loop = channel.eventLoop();
        LoneOrder order = new LoneOrder(loop);
        Frontend frontend = new Frontend(loop, order, options, LostWrites.decode(null), new MetricRegistry(),
                new FrontendClock(() -> 1_000_000_000L), 24 << 20, 6 << 20);
        frontend.setAudit(AUDIT);
        frontend.offerSasl(() -> GuessedPasswords.begin(() -> failure = new AssertionError("a name is proven without its password")),
                loop, loop);
        frontend.setAdminWords(word -> word.equals("ruok") ? new WordAnswer.Text("imok") : null);
        frontend.viewBegan(new EnsembleView(1, SELF, List.of(SELF)));
        channel.pipeline().addLast(Doors.connection(loop, new DoorOptions(ADDRESS, -1, FRAME_BYTES_MAX, false), watched(frontend)));
        channel.pipeline().fireChannelActive();
        int piece = 1 + input.length / (1 + (Arrays.hashCode(input) & 7)); // some come in one piece, others in up to eight
        for (int at = 0; at < input.length && channel.isActive(); at += piece) {
            channel.writeInbound(Unpooled.wrappedBuffer(Arrays.copyOfRange(input, at, Math.min(input.length, at + piece))));
            channel.runPendingTasks();
        }
        boolean taken = channel.isActive() && order.state().sessionCount() > 0;
        channel.finishAndReleaseAll();
        frontend.close();
        if (failure != null) {
            throw new AssertionError(failure);
        }
        return taken;
    }

    /** The door closes a connection whose requests fail within; here that is a fault. */
    private Reception watched(Frontend frontend) {
        return (Reception) Proxy.newProxyInstance(Reception.class.getClassLoader(), new Class<?>[] {Reception.class},
                (proxy, method, arguments) -> {
                    try {
                        return method.invoke(frontend.reception(), arguments);
                    } catch (InvocationTargetException e) {
                        failure = e.getCause();
                        throw e.getCause();
                    }
                });
    }
}
