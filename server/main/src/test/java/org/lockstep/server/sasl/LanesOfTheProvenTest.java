package org.lockstep.server.sasl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SelectStrategy;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.tcp.PeerSecurity;
import org.lockstep.ensemble.tcp.SideListener;
import org.lockstep.ensemble.tcp.TcpOptions;
import org.lockstep.ensemble.tcp.TcpTransport;
import org.lockstep.server.config.PeerSaslConfig;
import org.lockstep.wire.door.ClientDoor;
import org.lockstep.wire.door.FreePorts;

/**
 * RDMA hears of a peer, and trades addresses and keys of memory with it, only as the {@link SideListener} of the TCP transport.
 * Here something stands in its place that needs no device.
 */
class LanesOfTheProvenTest {
    private static final int PATIENCE_SECONDS = 120;

    private final EventLoopGroup group = ClientDoor.newEventLoop("test",
            (selectNow, hasTasks) -> hasTasks ? selectNow.get() : SelectStrategy.SELECT, (thread, e) -> { });
    private final PeerAddress first = new PeerAddress(1, "127.0.0.1", FreePorts.next());
    private final PeerAddress second = new PeerAddress(2, "127.0.0.1", FreePorts.next());

    /** Each section's name is its password. */
    @BeforeEach
    void givePasswords() {
        System.setProperty(JaasSection.FILE_PROPERTY, "never read");
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return new AppConfigurationEntry[] {new AppConfigurationEntry("module", LoginModuleControlFlag.REQUIRED,
                        Map.of("user_server", name, "username", "server", "password", name))};
            }
        });
    }

    @AfterEach
    void end() {
        Configuration.setConfiguration(null);
        System.clearProperty(JaasSection.FILE_PROPERTY);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /** @param tries whether the stranger shows a wrong password, or none */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStrangerIsOfferedNoLaneAndItsOfferIsNotHeard(boolean tries) throws Exception {
        try (Server server = new Server(first, second, "right", true)) {
            try (Server stranger = new Server(second, first, "wrong", tries)) {
                assertTrue(stranger.dialEnded.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "its dial stands");
                assertTrue(stranger.arrivalEnded.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "the dial to it stands");
                assertEquals(List.of(), List.copyOf(stranger.heard));
                assertEquals(List.of(), List.copyOf(server.heard));
            }
            try (Server member = new Server(second, first, "right", true)) {
                for (Server each : List.of(server, member)) {
                    assertEquals("up", each.heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
                    assertEquals("offer", each.heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
                }
            }
        }
    }

    /** Makes an offer to whoever is connected, as RDMA does; and notes when connections end that SASL has guarded. */
    private final class Server implements SideListener, PeerSecurity, AutoCloseable {
        final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        final CountDownLatch dialEnded = new CountDownLatch(1);
        final CountDownLatch arrivalEnded = new CountDownLatch(1);
        private final PeerSasl sasl;
        private TcpTransport tcp;

        Server(PeerAddress self, PeerAddress other, String password, boolean proves) throws Exception {
            sasl = new PeerSasl(new PeerSaslConfig(proves, proves, password, password, "", false, 1));
            TcpOptions options = TcpOptions.of(self, List.of(other)).withTimes(60_000, 60_000, 1000);
            TcpTransport.open(group.next(), new MemberId(self.serverId(), UUID.randomUUID(), 1), null,
                    options.withSecurity(PeerSecurity.of(this, sasl)), new Random(1), this, opened -> tcp = opened);
        }

        @Override
        public void onConnection(int serverId, boolean up) {
            heard.add(up ? "up" : "down");
            tcp.sendSide(serverId, new byte[1]);
            tcp.flush();
        }

        @Override
        public void onSide(MemberId from, byte[] content) {
            heard.add("offer");
        }

        @Override
        public void onMessage(MemberId from, Message message) {}

        @Override
        public void onProcessGone(MemberId member) {}

        @Override
        public BulkReceiver onBulk(MemberId from, byte[] head, BulkReceiver.Stream stream) {
            return null;
        }

        @Override
        public void guardArrival(Channel channel) {
            channel.closeFuture().addListener(closed -> arrivalEnded.countDown());
        }

        @Override
        public void guardDial(Channel channel, PeerAddress peer) {
            channel.closeFuture().addListener(closed -> dialEnded.countDown());
        }

        @Override
        public String doubt(Channel channel, PeerAddress claimed) {
            return null;
        }

        @Override
        public boolean joinsFrames() {
            return false;
        }

        @Override
        public void close() {
            tcp.close();
            sasl.close();
        }
    }
}
