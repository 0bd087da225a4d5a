package org.lockstep.cli.local;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.cli.status.Probe;
import org.lockstep.server.admin.RoleText;
import org.lockstep.server.config.ConfigOutline;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.Setting;

/** The voters whose peer ports cannot be reached from this machine: the usual reason why a server is not serving. */
@NullMarked
record MissingVoters(ConfigOutline config, List<EnsembleServer> servers) {
    private static final int TIMEOUT_MILLIS = 700;

    static MissingVoters find(ConfigOutline config) {
        List<EnsembleServer> others = config.voters().stream()
                .filter(voter -> config.self().filter(voter::equals).isEmpty())
                .toList();
        // In parallel and with one timeout, because a name lookup has none of its own.
        List<CompletableFuture<Boolean>> probes = others.stream()
                .map(voter -> Probe.inBackground(() -> isReachable(voter))
                        .completeOnTimeout(false, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                .toList();
        return new MissingVoters(
                config,
                IntStream.range(0, others.size())
                        .filter(i -> !probes.get(i).join())
                        .mapToObj(others::get)
                        .toList());
    }

    /** What the server itself says in its {@code reply} to srvr, and which addresses this machine cannot reach. */
    String explain(List<String> reply) {
        return RoleText.parse(String.join("\n", reply))
                .map(role -> role.sentences("The server is running, but it")
                        + (servers.isEmpty() ? "" : "\n" + unreachable()))
                .orElseGet(this::explain);
    }

    /** Tells the operator what a server that is not serving waits for. */
    String explain() {
        String start = "The server is running, but is not serving. ";
        if (config.voters().size() <= 1 && servers.isEmpty()) {
            return start + "Its log says what it waits for.";
        }
        if (servers.isEmpty()) {
            return start + "All voters are reachable, and it waits to join them. If this lasts, see its log.";
        }
        return start + unreachable();
    }

    private String unreachable() {
        int voters = config.voters().size();
        String names = servers.stream()
                .map(server -> "server." + server.configuredId() + " ("
                        + server.address().host() + ":" + server.address().quorumPort() + ")")
                .collect(Collectors.joining(", "));
        return "It waits for other voters, and cannot reach " + names + ".\nAn existing ensemble needs "
                + (voters / 2 + 1) + " of its " + voters + " voters. A new one needs "
                + config.number(Setting.BOOTSTRAP_EXPECT).orElse(voters) + " (bootstrap.expect).";
    }

    private static boolean isReachable(EnsembleServer server) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(
                    server.address().host(), server.address().quorumPort()));
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }
}
