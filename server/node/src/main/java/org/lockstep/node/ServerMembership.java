package org.lockstep.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.ensemble.core.member.LoneStart;
import org.lockstep.node.host.MembershipFiles;
import org.lockstep.node.host.NodeOptions;
import org.lockstep.node.host.OwnerRecord;
import org.lockstep.node.host.PeerNetwork;
import org.lockstep.node.host.Platform;
import org.lockstep.node.host.Storage;
import org.lockstep.node.membership.StandaloneGrowth;
import org.lockstep.node.membership.TrustedAddresses;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.MembersFile.Members;
import org.lockstep.server.config.ServerList;
import org.lockstep.state.membership.Membership;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which servers belong to the ensemble, and this server's role among them. The list in zoo.cfg counts until the
 * replicated state has one. Used during the start, and then on the main event loop.
 */
@NullMarked
final class ServerMembership {
    private static final Logger LOG = LoggerFactory.getLogger(ServerMembership.class);

    private final NodeOptions config;
    private final EnsembleConfig configured;
    private final Platform platform;
    private final PeerNetwork network;
    private final MembershipFiles files;
    private final Consumer<EnsembleConfig> changed;
    private final OwnerRecord owner;
    private final TrustedAddresses trusted;
    private EnsembleConfig ensemble;
    private EnsembleOptions options;
    private @Nullable Roster newest;
    private long versionInForce;
    private @Nullable ViewRecord decided;
    private boolean follows;
    private boolean alone;
    /** This server belongs to an ensemble that found it, although its zoo.cfg lists no other server. */
    private boolean joined;

    private @Nullable FoundingGuard guard;
    private boolean mayOnlyJoin;

    /**
     * @param latest the configured list, or a later one from the previous opening
     * @param changed receives each new list
     */
    ServerMembership(
            NodeOptions config,
            EnsembleConfig latest,
            Platform platform,
            PeerNetwork network,
            MembershipFiles files,
            Consumer<EnsembleConfig> changed) {
        this.config = config;
        this.configured = config.configured();
        this.platform = platform;
        this.network = network;
        this.files = files;
        this.changed = changed;
        this.owner = platform.owner();
        this.trusted = new TrustedAddresses(configured);
        joined = hasJoined(configured, owner);
        use(latest);
    }

    private static boolean hasJoined(EnsembleConfig configured, OwnerRecord owner) {
        return configured.isAlone()
                && (!configured.standalone() || configured.bootstrapWaitMillis() > 0)
                && owner.hasJoined();
    }

    /** Whether the data is to be opened as that of one of several servers, which can repair it. */
    static boolean hasPeers(EnsembleConfig latest, EnsembleConfig configured, OwnerRecord owner) {
        return !latest.isAlone() || hasJoined(configured, owner);
    }

    boolean hasPeers() {
        return !ensemble.isAlone() || joined;
    }

    private void use(EnsembleConfig servers) {
        ensemble = servers;
        alone = !hasPeers();
        EnsembleOptions core = platform.coreOptions(servers);
        options = core.withObservers(servers.observerIds())
                .withLag(alone ? LagOptions.OFF : core.lag())
                .withMinViewOfOthers(configured.isMajorityView() ? 0 : configured.minView());
    }

    /** The ensemble as zoo.cfg lists it. */
    EnsembleConfig configured() {
        return configured;
    }

    EnsembleConfig ensemble() {
        return ensemble;
    }

    TrustedAddresses trusted() {
        return trusted;
    }

    PeerNetwork network() {
        return network;
    }

    EnsembleOptions options() {
        return options;
    }

    /** Whether no other server belongs to the ensemble, so that none will ever help. */
    boolean isAlone() {
        return alone;
    }

    /** Whether this server runs as an observer. */
    boolean follows() {
        return follows;
    }

    /** Whether another server can supply the state. The only voter has no source, because observers feed nobody. */
    boolean othersHaveState() {
        return !alone && (ensemble.isAlone() || !options.voterIds().equals(List.of(ensemble.myId())));
    }

    /**
     * Takes the list from the state, if it has one, and chooses the role. Called once, before the first incarnation.
     *
     * @param known the newest view that is known to be decided
     */
    void restore(Membership membership, @Nullable ViewRecord known) {
        if (joined && ensemble.standalone()) {
            use(configured.with(configured.servers(), configured.version()));
            changed.accept(ensemble);
        }
        trusted.consider(known);
        if (membership.version() > 0) {
            adopt(membership);
        }
        follows = isToFollow(known);
    }

    /** Takes a new list from the state, and returns it in the form that the core needs. */
    Roster adopt(Membership membership) {
        trusted.consider(membership);
        List<EnsembleServer> stored = ServerList.readOrdered(membership.text());
        Roster roster = configured.with(stored, membership.version()).roster(membership.version());
        EnsembleConfig next = configured.with(withOwnAddress(stored), membership.version());
        newest = roster;
        versionInForce = membership.isPending() ? versionInForce : membership.version();
        if (!next.self()
                .addresses()
                .isEmpty()) { // a server without a line cannot follow an ensemble that does not list it
            EnsembleServer before = ensemble.self();
            warnOfClientPort(next.self().clientPort());
            use(next);
            changed.accept(next);
            if (next.isListed() && !next.self().addresses().equals(before.addresses())) {
                network.move(next.self());
            }
        }
        return roster;
    }

    /** A copy on the original's machine must not take the original's port. */
    private List<EnsembleServer> withOwnAddress(List<EnsembleServer> stored) {
        if (trusted.containsAll(stored)) {
            return stored;
        }
        return stored.stream()
                .map(line -> line.id() == configured.myId() ? ServerList.withRoleOf(configured.self(), line) : line)
                .toList();
    }

    private void warnOfClientPort(int listed) {
        if (listed > 0 && config.clientPort() > 0 && listed != config.clientPort()) {
            LOG.warn(
                    "A reconfig lists client port {} for this server, but it listens on {}:"
                            + " change clientPort and restart it, or "
                            + "correct the server list",
                    listed,
                    config.clientPort());
        }
    }

    /** Whether this server runs as an observer but should vote by now, or the reverse. */
    boolean hasOtherRole(@Nullable ViewRecord known) {
        return isToFollow(known) != follows;
    }

    /** A voter of the last decided view stays one until the next view, which cannot be decided without it. */
    private boolean isToFollow(@Nullable ViewRecord known) {
        if (decided == null || known != null && known.viewId() > decided.viewId()) {
            decided = known;
        }
        return ensemble.isObserver()
                && (decided == null
                        || decided.rosterVersion() < versionInForce
                        || decided.voters().stream().noneMatch(voter -> voter.serverId() == ensemble.myId()));
    }

    /**
     * Refuses a start that can never reach a view, because this server is alone and its data needs others.
     *
     * @param applied the position of the state
     */
    void requireStart(Storage storage, MemberId self, Recovered found, Position applied) {
        alone &= !othersVote(found);
        if (!alone) {
            warnOfOtherVoters(found);
            return;
        }
        LoneStart.Obstacle obstacle =
                LoneStart.of(self, new StandaloneGrowth(self).renamed(found).withApplied(AppliedSlots.at(applied)));
        if (obstacle == null) {
            return;
        }
        if (obstacle.damage()) {
            throw StartRefusedException.damaged(storage.logFile() + " is damaged: " + obstacle.text()
                    + "; nothing was changed: restore the data directory from a backup, or run"
                    + " zkServer.sh recover to keep what is intact and accept the loss of the rest");
        }
        throw StartRefusedException.foreign("dataDir " + config.dataDir()
                + " cannot be used by a standalone server: " + obstacle.text()
                + "; list the server.N lines that it was used with, or use an"
                + " empty directory. To serve this data"
                + " without the other servers, stop them for good and run"
                + " zkServer.sh recover (docs/tasks/recovery.md)");
    }

    /**
     * Whether other servers have a vote and can be found. The list may already be without them: a reconfig can be in
     * the log before its view is decided, or be newer than the state.
     */
    private boolean othersVote(Recovered found) {
        ViewRecord last = found.decided();
        return last != null
                && last.majority() > 1
                && (configured.size() > 1 || last.rosterVersion() > 0 && !configured.standalone());
    }

    /** An operator who has edited the list may count on voters that the ensemble does not have. */
    private void warnOfOtherVoters(Recovered found) {
        List<Integer> voters = found.installed() == null
                ? options.voterIds()
                : found.installed().voters().stream().map(Voter::serverId).toList();
        if (newest == null && !voters.equals(options.voterIds())) {
            LOG.warn(
                    "The configuration lists the voters {}, but those of this ensemble are"
                            + " {}, and only they count when a view is "
                            + "decided. The ensemble adopts a list once a majority of its"
                            + " voters has been restarted with it",
                    options.voterIds(),
                    voters);
        }
    }

    /** Keeps a server without data from starting a new tree. One that has no ensemble to join is refused. */
    void forbidFounding() {
        String problem = "dataDir " + config.dataDir() + " holds no data, and db.autocreate=false";
        String remedy = "If the data is on a volume, mount it. To start with an empty tree, create the file "
                + config.dataDir().resolve("initialize");
        if (alone) {
            throw StartRefusedException.foreign(problem + ". " + remedy);
        }
        LOG.warn("{}: waiting to join an ensemble that has data. {}, and restart this server", problem, remedy);
        mayOnlyJoin = true;
    }

    /** Null unless this server has an empty disk and has not seen a view yet. */
    @Nullable
    FoundingGuard guard() {
        return guard;
    }

    /**
     * Takes note of a decided view.
     *
     * @return true if this server was alone and has just been found by its ensemble
     */
    boolean viewDecided(ViewRecord view, MemberId self) {
        boolean wasEmpty = guard != null;
        guard = null;
        platform.viewDecided();
        trusted.consider(view);
        List<Integer> voterIds = view.voters().stream().map(Voter::serverId).toList();
        files.remember(voterIds.equals(List.of(configured.myId())) ? null : membersOf(view, voterIds));
        boolean onlyVoter = voterIds.size() == 1 && view.listsDisk(self.serverId(), self.diskId());
        if (wasEmpty && alone && !onlyVoter) {
            LOG.warn(
                    "The configuration lists only this server, but it belongs to ensemble"
                            + " {} with the voters {}: joining that"
                            + " ensemble. Add their server.N lines to the configuration",
                    view.ensembleId(),
                    voterIds);
            setJoined(true);
            return true;
        }
        if ((onlyVoter || !configured.isAlone()) && owner.hasJoined()) {
            setJoined(false);
        }
        if (ensemble.standalone()) {
            network.close();
        }
        return false;
    }

    private Members membersOf(ViewRecord view, List<Integer> voterIds) {
        List<PeerAddress> known = new ArrayList<>(
                view.roster() == null
                        ? List.of()
                        : trusted.dialable(view.roster().addresses()));
        known.addAll(configured.roster(0).addresses());
        List<PeerAddress> addresses = voterIds.stream()
                .flatMap(id -> known.stream()
                        .filter(address -> address.serverId() == id)
                        .limit(1))
                .toList();
        return new Members(view.ensembleId(), voterIds, addresses);
    }

    private void setJoined(boolean value) {
        owner.setJoined(value);
        joined = value;
        alone = !hasPeers();
    }

    /** The identity of a new incarnation. */
    MemberId newSelf(Storage storage) {
        return new MemberId(ensemble.myId(), storage.diskId(), platform.newIncarnation());
    }

    /** Returns null for a standalone server, except while it has an empty disk and waits for an ensemble to connect. */
    @Nullable
    Transport connect(MemberId self, @Nullable UUID ensembleId, TransportListener listener) {
        if (ensemble.standalone() && guard == null) {
            return null;
        }
        boolean optional = ensemble.standalone() && guard != null && !guard.remembersOthers();
        PeerNetwork.Use use = new PeerNetwork.Use(ensemble, options.slotBytesMax(), optional, trusted);
        return network.connect(use, self, ensembleId, listener);
    }

    /** The core of a new incarnation, which knows every server that this one does. */
    EnsembleMember newCore(MemberId self, Recovered found) {
        trusted.consider(found.decided());
        trusted.consider(found.acceptor() == null ? null : found.acceptor().accepted());
        Set<Integer> observerIds = new TreeSet<>(options.observerIds());
        observerIds.remove(ensemble.myId());
        if (follows && !options.voterIds().contains(ensemble.myId())) {
            observerIds.add(ensemble.myId());
        }
        EnsembleMember core = new EnsembleMember(
                self, options.withObservers(List.copyOf(observerIds)), new StandaloneGrowth(self).renamed(found));
        if (!ensemble.standalone()) {
            core.handle(new Input.Adopt(configured.roster(0)));
        }
        if (newest != null) {
            core.handle(new Input.Adopt(newest));
        }
        guard = null;
        boolean isEmpty = found.decided() == null && found.applied().position().equals(Position.START);
        if (isEmpty && (configured.bootstrapWaitMillis() > 0 || mayOnlyJoin)) {
            guard = new FoundingGuard(configured, files, joined || mayOnlyJoin);
            guard.prepare(core, trusted);
        } else if (isEmpty && configured.standalone() && files.remembered() != null) {
            throw StartRefusedException.foreign("the data directory is empty, but this server belonged to an ensemble,"
                    + " and a standalone server with TLS or SASL between servers, or with bootstrap.wait=0, cannot"
                    + " look for it: add the other server.N lines, or delete " + files.rememberedIn()
                    + " to start with an empty tree");
        }
        return core;
    }

    /** All other servers, including observers and the voters of {@code view} that are about to leave. */
    Set<Integer> otherServerIds(@Nullable ViewRecord view) {
        Set<Integer> others = new TreeSet<>(options.voterIds());
        if (view != null) {
            view.voters().forEach(voter -> others.add(voter.serverId()));
        }
        others.addAll(ensemble.observerIds());
        others.remove(ensemble.myId());
        return others;
    }
}
