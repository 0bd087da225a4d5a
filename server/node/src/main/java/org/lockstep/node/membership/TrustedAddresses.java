package org.lockstep.node.membership;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.PeerFilter;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerList;
import org.lockstep.state.membership.Membership;

/**
 * The peer addresses that this server may dial, listen on, write to files and show to clients.
 *
 * <p>A copied disk has the original's ids and server lists, so only zoo.cfg says where a server belongs. Its addresses
 * are trusted. A stored list is trusted once one of these holds:
 *
 * <ul>
 *   <li>It has another server at a trusted address, or it replaces a trusted list.
 *   <li>The ensemble has recorded that zoo.cfg was the same before that list, so the file is merely out of date.
 *   <li>Servers that belong to that list are connected: most voters, or one that zoo.cfg does not name.
 * </ul>
 *
 * <p>Used during the start, and then on the main event loop.
 */
@NullMarked
public final class TrustedAddresses implements PeerFilter {
    private final EnsembleConfig configured;
    private final Set<PeerAddress> trusted = new HashSet<>();
    private ListHistory history = ListHistory.EMPTY;
    private long publishedVersion;

    public TrustedAddresses(EnsembleConfig configured) {
        this.configured = configured;
        add(addressesOf(configured.servers()));
    }

    /** Trusts these addresses without any check. */
    public void add(List<PeerAddress> addresses) {
        addresses.forEach(address -> trusted.add(normalized(address)));
    }

    /** Considers the lists in the replicated state. */
    public void consider(Membership stored) {
        history = ListHistory.decode(stored.configuredLists());
        publishedVersion = stored.publishedVersion();
        if (stored.version() == 0) {
            ConfiguredList initial = history.initial();
            addIfLinked(initial == null ? List.of() : addressesOf(initial.servers()));
            return;
        }
        List<PeerAddress> published = parse(stored.publishedText());
        if (history.predates(configured.myId(), ConfiguredList.of(configured), publishedVersion)) {
            add(published);
        }
        addIfLinked(published);
        // A rollback is no successor: it can lead from a copy's own list back to the original's.
        if (stored.isPending() && stored.takenBack() == null && addIfLinked(parse(stored.inForce()))) {
            add(parse(stored.text()));
        }
        addIfLinked(parse(stored.text()));
    }

    /** Considers the list of a view, which can be newer than the state's. */
    public void consider(@Nullable ViewRecord view) {
        if (view != null && view.roster() != null) {
            addIfLinked(view.roster().addresses());
        }
    }

    /**
     * Considers {@code stored} again. A single voter that zoo.cfg names proves nothing: it may be a clone whose file
     * has not been edited yet.
     *
     * @param announced the configured lists of the connected servers, by id
     */
    void considerPeers(Map<Integer, ConfiguredList> announced, ConfiguredList stored) {
        List<Integer> witnesses = new ArrayList<>();
        announced.forEach((id, list) -> {
            boolean belongs = overlap(list, stored) || history.predates(id, list, publishedVersion);
            if (belongs && id != configured.myId()) {
                witnesses.add(id);
            }
        });
        List<Integer> voterIds = stored.voterIds();
        if (voterIds.stream().filter(witnesses::contains).count() > voterIds.size() / 2
                || witnesses.stream().anyMatch(id -> configured.server(id) == null)) {
            add(addressesOf(stored.servers()));
        }
    }

    private boolean addIfLinked(List<PeerAddress> list) {
        // A server's own line, such as 0.0.0.0 or localhost, may suit a copy too. It counts only if it is all there is.
        boolean ownLineCounts = list.size() == 1
                || configured.isAlone() && configuredLine(configured.myId()).noneMatch(ServerList::hasWildcardHost);
        boolean linked = list.stream()
                .filter(address -> address.serverId() != configured.myId() || ownLineCounts)
                .anyMatch(this::contains);
        if (linked) {
            add(list);
        }
        return linked;
    }

    public boolean containsAll(List<EnsembleServer> servers) {
        return addressesOf(servers).stream().allMatch(this::contains);
    }

    private boolean contains(PeerAddress address) {
        return trusted.contains(normalized(address));
    }

    /** A trusted list as it is. Of any other, the servers that zoo.cfg names, at the addresses that it gives them. */
    public List<EnsembleServer> localized(List<EnsembleServer> stored) {
        if (containsAll(stored)) {
            return stored;
        }
        return stored.stream()
                .flatMap(server -> configuredLine(server.id()).map(line -> ServerList.withRoleOf(line, server)))
                .toList();
    }

    @Override
    public List<PeerAddress> dialable(List<PeerAddress> listed) {
        return listed.stream()
                .flatMap(address -> contains(address)
                        ? Stream.of(address)
                        : configuredLine(address.serverId()).map(EnsembleServer::peerAddress))
                .toList();
    }

    private Stream<EnsembleServer> configuredLine(int serverId) {
        return Stream.ofNullable(configured.server(serverId))
                .filter(line -> !line.addresses().isEmpty());
    }

    /** Whether both lists have some server at the same address, which is not a wildcard. */
    static boolean overlap(ConfiguredList one, ConfiguredList other) {
        List<PeerAddress> addresses = addressesOf(other.servers());
        return one.servers().stream()
                .anyMatch(line ->
                        !ServerList.hasWildcardHost(line) && addresses.contains(normalized(line.peerAddress())));
    }

    private static List<PeerAddress> parse(byte[] list) {
        return list.length == 0 ? List.of() : addressesOf(ServerList.readOrdered(list));
    }

    private static List<PeerAddress> addressesOf(List<EnsembleServer> servers) {
        return servers.stream()
                .filter(server -> !server.addresses().isEmpty())
                .map(server -> normalized(server.peerAddress()))
                .toList();
    }

    private static PeerAddress normalized(PeerAddress address) {
        return new PeerAddress(address.serverId(), address.host().toLowerCase(Locale.ROOT), address.port());
    }
}
