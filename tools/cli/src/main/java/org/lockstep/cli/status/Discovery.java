package org.lockstep.cli.status;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.status.ServerList.Server;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerIds;
import org.lockstep.wire.IoErrors;

/**
 * Finds and checks all servers of an ensemble. Addresses and files are only where the search starts: the membership
 * comes from a running server, because a file may be out of date.
 */
@NullMarked
public final class Discovery {
    private static final String ADD_PORT = "end its server.N line with ;PORT, or give its address too";

    private final Probe probe;
    private final Consumer<String> warnings;
    /** The responses at the addresses where the search starts. */
    private final List<ServerStatus> seeds;
    /** By {@link Endpoint#key}, so that no timeout is waited for twice. */
    private final Map<String, CompletableFuture<ServerStatus>> probes = new ConcurrentHashMap<>();

    private Discovery(Connector connector, List<Endpoint> endpoints, boolean kindUnknown, Consumer<String> warnings) {
        this.probe = new Probe(connector);
        this.warnings = warnings;
        Set<String> keys = new HashSet<>();
        seeds = probe.statuses(
                endpoints.stream().filter(each -> keys.add(each.key())).toList(), kindUnknown);
        seeds.stream()
                .filter(seed -> !seed.responded())
                .forEach(seed -> probes.put(seed.reached().key(), CompletableFuture.completedFuture(seed)));
    }

    /** Starts from client ports or admin ports, each {@code HOST:PORT}. */
    public static StatusReport fromAddresses(Connector connector, List<String> addresses, Consumer<String> warnings)
            throws ConfigException {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String address : addresses) {
            endpoints.add(Endpoint.parse(address.replaceFirst("^https?://([^/]*)/?$", "$1")));
        }
        Discovery discovery =
                new Discovery(connector, endpoints, connector.tls().isExpected(), warnings);
        return discovery.warnOfUnchecked(
                discovery.membership().map(discovery::check).orElseGet(() -> discovery.seedsOnly(false)));
    }

    /** Starts from the servers that a configuration lists, or from the one that it describes. */
    public static StatusReport fromFile(Connector connector, Properties settings, Consumer<String> warnings)
            throws ConfigException {
        Endpoint own = ServerList.ownPort(settings, false);
        ServerList file = ServerList.of(settings, own);
        Discovery discovery = new Discovery(connector, clientPorts(file, own, false), false, warnings);
        return discovery.warnOfUnchecked(discovery.checkAgainst(file));
    }

    /** The addresses at which {@link #fromFile} starts. With {@code tls}, ports for TLS come before plaintext ones. */
    public static List<String> clientAddresses(Properties settings, boolean tls) throws ConfigException {
        Endpoint own = ServerList.ownPort(settings, tls);
        ServerList file = ServerList.of(settings, own);
        return clientPorts(file, own, tls).stream()
                .map(Endpoint::address)
                .distinct()
                .toList();
    }

    private static List<Endpoint> clientPorts(ServerList file, @Nullable Endpoint own, boolean tls)
            throws ConfigException {
        List<Endpoint> endpoints = file.servers().isEmpty()
                ? Stream.ofNullable(own).toList()
                : file.servers().stream()
                        .flatMap(server -> server.endpoints().stream()
                                .sorted(Comparator.comparing(each -> tls && !each.tls()))
                                .limit(1))
                        .toList();
        if (endpoints.isEmpty()) {
            throw new ConfigException("the configuration has no client port; set clientPort, or give HOST:PORT");
        }
        return endpoints;
    }

    private StatusReport checkAgainst(ServerList file) {
        Optional<ServerList> inForce = membership();
        if (inForce.isEmpty()) {
            return file.servers().isEmpty() ? seedsOnly(true) : check(withViewMembers(file));
        }
        if (!file.servers().isEmpty() && file.voters() != inForce.get().voters()) {
            warnings.accept("the configuration lists " + file.voters() + " voters, but the ensemble has "
                    + inForce.get().voters() + "; update its server.N lines");
        }
        return check(inForce.get().completedFrom(file));
    }

    /** Asks voters first, because the others may lag. Empty if no server of an ensemble gives the list. */
    private Optional<ServerList> membership() {
        List<ServerStatus> sources = seeds.stream()
                .filter(ServerStatus::isInEnsemble)
                .sorted(Comparator.comparing(seed -> !seed.isServingVoter()))
                .toList();
        String failure = "";
        for (ServerStatus source : sources) {
            Endpoint endpoint = source.reached();
            try {
                ServerList list = ServerList.of(probe.membership(endpoint), endpoint);
                if (!list.servers().isEmpty()) {
                    return Optional.of(list);
                }
                failure = endpoint.address() + ": it reports no server.N lines";
            } catch (IOException e) {
                failure = endpoint.address() + ": " + IoErrors.reason(e);
            } catch (ConfigException e) {
                failure = endpoint.address() + ": " + e.getMessage();
            }
        }
        if (!failure.isEmpty()) {
            warnings.accept("cannot get the membership from " + failure
                    + "; add conf to 4lw.commands.whitelist, or use a zoo.cfg that lists every server");
        }
        return Optional.empty();
    }

    /** Without a list, only standalone servers are known to be all there is. */
    private StatusReport seedsOnly(boolean configuredAlone) {
        boolean complete = configuredAlone
                ? seeds.stream().noneMatch(ServerStatus::isInEnsemble)
                : seeds.stream().allMatch(ServerStatus::isStandalone);
        return new StatusReport(seeds, seeds.size(), 0, complete);
    }

    /** Adds the voters that are in the view, but that an outdated file lacks. */
    private ServerList withViewMembers(ServerList file) {
        List<Server> servers = new ArrayList<>(file.servers());
        seeds.stream()
                .flatMap(ServerStatus::votersInView)
                .distinct()
                .filter(id -> file.servers().stream().noneMatch(server -> ServerIds.internal(server.id()) == id))
                .forEach(id -> servers.add(new Server(id, true, List.of(), null)));
        return new ServerList(servers, file.minView());
    }

    private StatusReport check(ServerList list) {
        List<CompletableFuture<ServerStatus>> pending = list.servers().stream()
                .map(server -> Probe.inBackground(() -> find(list, server).as(server.id(), server.voter())))
                .toList();
        List<ServerStatus> found = pending.stream().map(CompletableFuture::join).toList();
        List<ServerStatus> all = Stream.concat(seeds.stream(), found.stream()).toList();
        List<ServerStatus> rows = new ArrayList<>();
        for (int i = 0; i < found.size(); i++) {
            ServerStatus status = found.get(i);
            rows.add(status.responded() ? status : judge(list.servers().get(i), status, all));
        }
        return new StatusReport(withOtherSeeds(rows), list.voters(), list.minView(), true);
    }

    /** The first response that can be this server's. A seed that has named itself needs no address in the list. */
    private ServerStatus find(ServerList list, Server server) {
        Optional<Integer> id = Optional.of(ServerIds.internal(server.id()));
        Stream<Endpoint> named =
                seeds.stream().filter(seed -> seed.ownId().equals(id)).map(ServerStatus::reached);
        ServerStatus first = null;
        for (Endpoint endpoint :
                Stream.concat(named, list.unambiguous(server).stream()).toList()) {
            ServerStatus status = probe(endpoint);
            boolean another = status.ownId().isPresent() && !status.ownId().equals(id)
                    || status.isStandalone() && list.servers().size() > 1;
            if (another) {
                status = new ServerStatus(endpoint, "")
                        .unchecked("another server, or a standalone one, responds at " + endpoint.address());
            } else if (status.responded()) {
                return status;
            }
            first = first == null ? status : first;
        }
        return first != null
                ? first
                : new ServerStatus(null, "").unchecked("its client address is not known; " + ADD_PORT);
    }

    /** A seed that has responded is asked again, so that all rows show the same moment. */
    private ServerStatus probe(Endpoint endpoint) {
        Endpoint known = seeds.stream()
                .map(ServerStatus::reached)
                .filter(seed -> seed.address().equals(endpoint.address()))
                .findFirst()
                .orElse(endpoint);
        return probes.computeIfAbsent(endpoint.key(), key -> probe.status(known, false))
                .join();
    }

    /** Decides whether a server that did not respond is down, or only out of this machine's reach. */
    private static ServerStatus judge(Server server, ServerStatus silent, List<ServerStatus> all) {
        boolean guessed = server.stated().isEmpty();
        String doubt = !silent.doubt().isEmpty()
                ? silent.doubt()
                : guessed
                        ? "nothing responds at " + silent.address() + ", where the port is a guess; " + ADD_PORT
                        : "the other servers are in contact with it, but nothing responds at " + silent.address();
        ServerStatus witness = witness(all);
        if (witness != null) {
            return silent.unchecked(witness.isInContactWith(ServerIds.internal(server.id())) ? doubt : "");
        }
        return guessed && all.stream().anyMatch(ServerStatus::isServing) ? silent.unchecked(doubt) : silent;
    }

    /** A member of the newest view. Only members hear from every server, and ZooKeeper's report no view. */
    private static @Nullable ServerStatus witness(List<ServerStatus> all) {
        return all.stream()
                .filter(ServerStatus::isViewMember)
                .max(Comparator.comparingLong(ServerStatus::viewId))
                .orElse(null);
    }

    /** Seeds that match no line are usually other names of listed servers, but may be the ones that were not found. */
    private List<ServerStatus> withOtherSeeds(List<ServerStatus> rows) {
        List<ServerStatus> all = Stream.concat(
                        rows.stream(),
                        seeds.stream().filter(seed -> rows.stream().noneMatch(seed::hasAddressOf)))
                .toList();
        if (StatusReport.isSplit(all)) {
            return all;
        }
        List<ServerStatus> others = seeds.stream()
                .filter(seed -> seed.ownId().isEmpty())
                .filter(seed -> rows.stream().noneMatch(seed::hasAddressOf))
                .toList();
        List<ServerStatus> located =
                rows.stream().filter(row -> row.endpoint() != null).toList();
        if (seeds.size() == rows.size() && located.size() + others.size() == rows.size()) {
            return Stream.concat(located.stream(), others.stream()).toList();
        }
        if (rows.stream().anyMatch(ServerStatus::isUnchecked)) {
            return Stream.concat(rows.stream(), others.stream()).toList();
        }
        others.stream()
                .filter(seed -> !seed.isInEnsemble())
                .forEach(seed -> warnings.accept(seed.address() + " (" + seed.mode() + ") is not in the membership"));
        return rows;
    }

    private StatusReport warnOfUnchecked(StatusReport report) {
        report.doubts().forEach(warnings);
        return report;
    }
}
