package org.lockstep.server.sasl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.SelectStrategy;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.tcp.TcpOptions;
import org.lockstep.ensemble.tcp.TcpTransport;
import org.lockstep.server.config.PeerSaslConfig;
import org.lockstep.wire.door.ClientDoor;
import org.lockstep.wire.door.FreePorts;

/** The sender of a stream dials with SASL, still accepts connections without it, and cannot reach the receiver. */
@Timeout(600)
class CallbackSaslTest {
    private static final String RECEIVED = "received";
    private static final long PATIENCE_MILLIS = 120_000;

    private final EventLoopGroup group = ClientDoor.newEventLoop(
            "test", (selectNow, hasTasks) -> hasTasks ? selectNow.get() : SelectStrategy.SELECT, (thread, e) -> {});
    private final CompletableFuture<String> outcome = new CompletableFuture<>();

    @BeforeEach
    void givePasswords() {
        System.setProperty(JaasSection.FILE_PROPERTY, "never read");
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                Map<String, String> options = Map.of("user_server", "pw", "username", "server", "password", "pw");
                return new AppConfigurationEntry[] {
                    new AppConfigurationEntry("module", LoginModuleControlFlag.REQUIRED, options)
                };
            }
        });
    }

    @AfterEach
    void end() {
        Configuration.setConfiguration(null);
        System.clearProperty(JaasSection.FILE_PROPERTY);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void aReceiverThatAuthenticatesGetsTheStream() throws Exception {
        assertEquals(RECEIVED, stream(true));
    }

    @Test
    void aReceiverThatDoesNotAuthenticateGetsNothing() throws Exception {
        String failure = stream(false);
        assertTrue(failure.contains("it connects without the TLS or SASL that server 1 uses"), failure);
    }

    private String stream(boolean receiverAuthenticates) throws Exception {
        PeerAddress senderAddress = loopback(1);
        try (Server sender = new Server(senderAddress, loopback(2), true);
                Server receiver = new Server(loopback(2), senderAddress, receiverAuthenticates)) {
            receiver.connected.get();
            sender.connected.get();
            group.execute(() -> sender.tcp.openBulk(2, new byte[1], sender));
            return outcome.get();
        }
    }

    /** Each call gives another port. */
    private static PeerAddress loopback(int serverId) {
        return new PeerAddress(serverId, "127.0.0.1", FreePorts.next());
    }

    private final class Server implements TransportListener, BulkSender.Listener, AutoCloseable {
        final CompletableFuture<Void> connected = new CompletableFuture<>();
        final TcpTransport tcp;
        private final PeerSasl sasl;

        Server(PeerAddress self, PeerAddress other, boolean dialsWithSasl) throws Exception {
            sasl = new PeerSasl(new PeerSaslConfig(dialsWithSasl, false, "section", "section", "", false, 1));
            TcpOptions options = TcpOptions.of(self, List.of(other))
                    .withTimes(PATIENCE_MILLIS, PATIENCE_MILLIS, PATIENCE_MILLIS)
                    .withSecurity(sasl);
            MemberId member = new MemberId(self.serverId(), UUID.randomUUID(), 1);
            tcp = TcpTransport.open(group.next(), member, null, options, new Random(1), this);
        }

        @Override
        public void onConnection(int serverId, boolean up) {
            connected.complete(null);
        }

        @Override
        public BulkReceiver onBulk(MemberId from, byte[] head, BulkReceiver.Stream stream) {
            outcome.complete(RECEIVED);
            return null;
        }

        @Override
        public void onFailed(String why) {
            outcome.complete(why);
        }

        @Override
        public void onMessage(MemberId from, Message message) {}

        @Override
        public void onProcessGone(MemberId member) {}

        @Override
        public void onRoom() {}

        @Override
        public void onFinished() {}

        @Override
        public void close() {
            tcp.close();
            sasl.close();
        }
    }
}
