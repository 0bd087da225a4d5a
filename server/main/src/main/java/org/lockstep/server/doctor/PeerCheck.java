package org.lockstep.server.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.tcp.LinkProbe;
import org.lockstep.ensemble.tcp.LoopbackListener;
import org.lockstep.server.UpgradeCheck;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.ClientText;

/** Whether the other servers of an ensemble can be reached from here, and can reach this one. */
final class PeerCheck {
    private static final int CONNECT_MILLIS_MAX = 1000;
    private static final int NEARBY_MILLIS = 5;
    private static final int ROUND_TRIP_SAMPLES = 3;

    private PeerCheck() {}

    static void run(ServerConfig config, Report report) throws ConfigException {
        loopbackListener(config.ensemble()).ifPresent(own -> report.warn("other servers", own.warning()));
        Map<Integer, Long> roundTripMillis = new TreeMap<>();
        for (EnsembleServer server : config.ensemble().servers()) {
            if (server.id() != config.ensemble().myId()) {
                look(server, report).ifPresent(millis -> roundTripMillis.put(server.id(), millis));
            }
        }
        List<PeerAddress> reached = config.ensemble().peers().stream()
                .filter(peer -> roundTripMillis.containsKey(peer.serverId())).toList();
        DistanceCheck.run(config.ensemble().myId(), config.ensemble().voterIds(), roundTripMillis, report);
        if (!reached.isEmpty()) {
            exchange(config, reached, report);
        }
    }

    /** Only warns, because a peer that is stopping, or is still Apache ZooKeeper, does not keep this server from starting. */
    private static void exchange(ServerConfig config, List<PeerAddress> peers, Report report) throws ConfigException {
        List<LinkProbe.Result> results = UpgradeCheck.probe(config, options -> LinkProbe.run(options.withPeers(peers)));
        for (int i = 0; i < peers.size(); i++) {
            String name = "server " + peers.get(i).serverId() + " at " + peers.get(i);
            String text = ClientText.inOneLine(results.get(i).text());
            if (results.get(i).works()) {
                report.ok("other servers", name + " is reachable: " + text);
            } else {
                report.warn("other servers", name + " accepts connections, but " + text);
            }
        }
    }

    static Optional<LoopbackListener> loopbackListener(EnsembleConfig ensemble) {
        if (ensemble.standalone() || ensemble.listenOnAllIps()) {
            return Optional.empty();
        }
        String host = ensemble.self().address().host();
        InetAddress own = resolve(host);
        return ensemble.peers().stream().flatMap(peer -> LoopbackListener.of(host, own, resolve(peer.host())).stream()).findFirst();
    }

    /** Null if the name does not resolve. */
    private static InetAddress resolve(String host) {
        return new InetSocketAddress(host, 0).getAddress();
    }

    /** Returns the round trip in milliseconds, if the server is reachable. */
    private static OptionalLong look(EnsembleServer server, Report report) {
        InetSocketAddress address = new InetSocketAddress(server.address().host(), server.address().quorumPort());
        String name = "server " + server.id() + " at " + server.address().host() + ":" + server.address().quorumPort();
        if (address.isUnresolved()) {
            report.warn("other servers", name + ": the host name does not resolve on this machine");
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(roundTripMillis(address));
        } catch (IOException e) {
            report.warn("other servers", name + " is not reachable (" + Report.reason(e) + ")");
            return OptionalLong.empty();
        }
    }

    /** Repeats a slow TCP handshake, so that a pause of this process does not pass for distance. */
    private static long roundTripMillis(InetSocketAddress address) throws IOException {
        long shortest = Long.MAX_VALUE;
        for (int sample = 0; sample < ROUND_TRIP_SAMPLES && shortest > NEARBY_MILLIS; sample++) {
            try (Socket socket = new Socket()) {
                long startNanos = System.nanoTime();
                socket.connect(address, CONNECT_MILLIS_MAX);
                shortest = Math.min(shortest, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            } catch (IOException e) {
                if (sample == 0) {
                    throw e;
                }
            }
        }
        return shortest;
    }
}
