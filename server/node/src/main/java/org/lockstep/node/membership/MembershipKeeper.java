package org.lockstep.node.membership;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.core.context.Obstacles;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.node.membership.ListSurvey.Verdict;
import org.lockstep.replica.Replica;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerList;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.membership.Membership;
import org.lockstep.state.membership.MembershipChange;
import org.lockstep.state.membership.MembershipChange.Kind;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders the membership requests that come from servers instead of clients: it records the configured lists, adopts an
 * edited one, rolls back a change whose voters are absent, and publishes a change that has come into force. On the
 * main event loop.
 */
@NullMarked
public final class MembershipKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipKeeper.class);
    /**
     * With reconfig on, ZooKeeper's first configuration has the zxid of its first leader; otherwise it has version 0.
     */
    private static final long INITIAL_VERSION = 1L << Integer.SIZE;
    /** New voters are dialed only once the change is ordered, so they need some time. */
    private static final long ABSENT_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Replica replica;
    private final LongSupplier nanoTime;
    private final MembershipReporter reporter;
    private final EnsembleConfig configured;
    private final ConfiguredList own;
    private final AnnouncedLists announced;
    private final TrustedAddresses trusted;
    private final GrowthGuard growth;
    private @Nullable Membership seen;
    private @Nullable Membership watched;
    private ListHistory history = ListHistory.EMPTY;
    private ConfiguredList current;
    /** Whether {@link #current} has untrusted addresses, because this server has moved or is a copy. */
    private boolean moved;

    private @Nullable EnsembleView view;
    private boolean requestInFlight;
    private long pendingVersion;
    private long absentSinceNanos;
    private String pendingList = "";

    public MembershipKeeper(
            Replica replica,
            LongSupplier nanoTime,
            MembershipReporter reporter,
            TrustedAddresses trusted,
            GrowthGuard growth) {
        this.trusted = trusted;
        this.replica = replica;
        this.nanoTime = nanoTime;
        this.reporter = reporter;
        this.growth = growth;
        configured = reporter.configured();
        own = ConfiguredList.of(configured);
        announced = new AnnouncedLists(replica, configured.myId(), own);
        current = own;
        refresh();
    }

    /** The published servers and version, with real hosts where this server's own file has a wildcard. */
    public EnsembleConfig current() {
        refresh();
        return configured.with(current.servers(), current.fileVersion());
    }

    /** {@code ensemble} with the published membership instead of one that may yet be rolled back. */
    public EnsembleConfig shownIn(EnsembleConfig ensemble) {
        refresh();
        return ensemble.standalone()
                ? ensemble
                : ensemble.with(trusted.localized(current.servers()), current.fileVersion());
    }

    /** Sentences on a voter's list that is not in force, and what it needs; empty if there is none. */
    public String pendingList() {
        return pendingList;
    }

    /**
     * Keeps clients out while the ensemble has one voter whose list names more, as when it grows or has been recovered.
     * Its operator counts on several copies of each write. Null if clients may come.
     *
     * <p>The list of a follower does not count while that of the voter is known: a new server lists itself before it is
     * added, and Kubernetes restarts the voter with the new list only after the new servers are ready.
     */
    public @Nullable RoleReport refusal() {
        ViewRecord decided = replica.status().decided();
        if (decided == null || decided.voters().size() > 1) {
            return null;
        }
        int voterId = decided.voters().getFirst().serverId();
        Map<Integer, ConfiguredList> lists = announced.collect(List.of(voterId));
        List<Integer> listedIds = lists.getOrDefault(voterId, own).voterIds();
        if (listedIds.size() <= 1 || hasShrunkSinceList(voterId, decided, lists)) {
            return null;
        }
        return new RoleReport(
                "waiting",
                "server " + voterId + " is the only voter so far, so a write would have one copy, although the voters "
                        + listedIds + " are listed",
                "Start the other voters. After a recovery, first run zkServer.sh recover --join on each. If they are"
                        + " running, see the log of server " + voterId + ".",
                false);
    }

    /** Whether a change has left this one voter on purpose, and its list has not been edited since. */
    private boolean hasShrunkSinceList(int voterId, ViewRecord decided, Map<Integer, ConfiguredList> lists) {
        Membership now = refresh();
        long version = decided.rosterVersion();
        boolean isBeingPublished = version > now.version() || version == now.version() && !now.isSettled();
        return version > 0 && (isBeingPublished || !survey(now, decided, lists).isEdited(voterId));
    }

    public void viewBegan(EnsembleView next) {
        view = next;
        check();
    }

    /** This server has left the view, and its request in flight will not be answered. */
    public void excluded() {
        view = null;
        requestInFlight = false;
    }

    /** Whether the membership has changed since the last call, or a change is in progress. */
    public boolean isChanging() {
        Membership before = watched;
        watched = replica.state().membership();
        return watched != before || !watched.isSettled();
    }

    /** Takes the next step, if one is due. */
    public void check() {
        try {
            step();
        } catch (RuntimeException e) { // a timer would drop it, and never run again
            replica.fail("checking the membership failed", e);
        }
    }

    private void step() {
        ViewRecord decided = replica.status().decided();
        refresh();
        if (moved) {
            trusted.considerPeers(
                    announced.collect(
                            current.servers().stream().map(EnsembleServer::id).toList()),
                    current);
        }
        Membership now = refresh();
        if (view == null
                || decided == null
                || requestInFlight
                || replica.state().isFollower()) {
            return;
        }
        if (now.isToPublish()) {
            submit(MembershipChange.publish(now.version()));
        } else if (now.isPending()) {
            watchPending(now, view.rank() == 0);
        } else if (decided.rosterVersion() <= now.version() && (!configured.standalone() || isRecorded(now))) {
            compareLists(now, decided, view.rank());
        }
    }

    /** A server that has only ever been standalone has nothing to record. */
    private static boolean isRecorded(Membership now) {
        return now.version() > 0 || now.configuredLists().length > 0;
    }

    /**
     * Follows the replicated state. Until the first change, clients are shown this server's own spelling of the list.
     */
    private Membership refresh() {
        Membership now = replica.state().membership();
        if (now == seen && !(moved && trusted.containsAll(current.servers()))) {
            return now;
        }
        seen = now;
        trusted.consider(now);
        history = ListHistory.decode(now.configuredLists());
        ConfiguredList initial = history.initial() == null ? own : history.initial();
        long initialVersion =
                initial.fileVersion() == 0 && reporter.reconfigEnabled() ? INITIAL_VERSION : initial.fileVersion();
        if (now.version() > 0) {
            long version = now.publishedVersion() == 0 ? initialVersion : now.publishedVersion();
            current = new ConfiguredList(ServerList.readOrdered(now.publishedText()), version);
        } else {
            ConfiguredList list = own.matches(initial) ? own.completedFrom(List.of(initial)) : initial;
            current = new ConfiguredList(list.servers(), initialVersion);
        }
        moved = !trusted.containsAll(current.servers());
        if (moved) {
            reporter.moved(current);
        }
        if (moved || !configured.standalone() || current.servers().size() > 1) {
            // Clients such as Curator connect to the servers that they read there.
            String shown = new ConfiguredList(trusted.localized(current.servers()), current.fileVersion()).text();
            replica.state().showMembership(shown.getBytes(StandardCharsets.UTF_8), current.fileVersion(), moved);
        }
        return now;
    }

    private void watchPending(Membership now, boolean inCharge) {
        long nanos = nanoTime.getAsLong();
        if (now.version() != pendingVersion || Arrays.equals(now.text(), now.inForce()) || hearsVoters(now)) {
            pendingVersion = now.version();
            absentSinceNanos = nanos;
        } else if (inCharge && nanos - absentSinceNanos > ABSENT_NANOS_MAX) {
            Events.warn(
                    LOG,
                    EventTag.MEMBERSHIP,
                    "Reconfig rolled back: no majority of the new voters responded within {} s. Start them, each with the"
                            + " current servers and itself in its configuration, and try again. A voter with a full disk"
                            + " does not count",
                    TimeUnit.NANOSECONDS.toSeconds(ABSENT_NANOS_MAX));
            submit(new MembershipChange(ErrorCode.OK, now.version(), now.text(), now.inForce(), Kind.RECONFIG));
        }
    }

    private boolean hearsVoters(Membership pending) {
        return hearsVoters(
                ServerList.voterIds(ServerList.readOrdered(pending.inForce())),
                ServerList.voterIds(ServerList.readOrdered(pending.text())));
    }

    /** A view needs a majority of the new voters, and one of them that votes already, to hand over the data. */
    private boolean hearsVoters(List<Integer> before, List<Integer> voters) {
        return voters.stream().filter(this::isAvailable).count() > voters.size() / 2
                && voters.stream().anyMatch(id -> before.contains(id) && isAvailable(id));
    }

    private boolean isAvailable(int serverId) {
        return replica.status().hears(serverId) && !replica.lowDisk().hasStopped(serverId);
    }

    private static List<Integer> voterIdsOf(ViewRecord decided) {
        return decided.voters().stream().map(Voter::serverId).toList();
    }

    private @Nullable ConfiguredList published(Membership now) {
        return now.version() == 0 ? null : new ConfiguredList(current.servers(), now.publishedVersion());
    }

    private ListSurvey survey(Membership now, ViewRecord decided, Map<Integer, ConfiguredList> lists) {
        return new ListSurvey(
                voterIdsOf(decided),
                decided.countedVoterIds(),
                lists,
                published(now),
                now.reconfigVersion(),
                history,
                moved);
    }

    private void compareLists(Membership now, ViewRecord decided, int rank) {
        List<Integer> voterIds = voterIdsOf(decided);
        Map<Integer, ConfiguredList> lists = announced.collect(voterIds);
        ConfiguredList published = published(now);
        ListSurvey survey = survey(now, decided, lists);
        pendingList = survey.pending()
                .filter(list -> published == null || !list.matches(published))
                .map(list -> describe(survey.judge(list), voterIds))
                .orElse("");
        if (now.publishedVersion() > 0) {
            reporter.inForce(current, moved || survey.isEdited(configured.myId()));
        }
        if (rank == 0 && !survey.history().equals(history)) {
            // The initial list is chosen once, so it waits for every member's.
            if (history.initial() != null
                    || now.version() > 0
                    || decided.members().stream().allMatch(member -> lists.containsKey(member.serverId()))) {
                submit(MembershipChange.recordLists(
                        now.configuredLists(), survey.history().encode()));
            }
        } else if (configured.standalone() || !survey.differs(own) || published != null && own.matches(published)) {
            reporter.listAgrees();
        } else {
            consider(survey, now, voterIds);
        }
    }

    /** Each server proposes only its own list, because it is connected to the servers in that list. */
    private void consider(ListSurvey survey, Membership now, List<Integer> voterIds) {
        Verdict verdict = survey.judge(own);
        String obstacle = obstacle(verdict, voterIds);
        if (verdict.obstacle() != null && survey.hasOwnAddresses(configured.myId())) {
            reporter.listAgrees();
        } else if (obstacle != null) {
            reporter.listNotAdopted(survey.published(), obstacle);
        } else if (survey.history().equals(history) && verdict.supporterIds().contains(configured.myId())) {
            LOG.info(
                    "Adopting the server list that the voters {} are configured with: {}",
                    verdict.supporterIds(),
                    verdict.list().describe());
            submit(new MembershipChange(
                    ErrorCode.OK, now.version(), bytes(survey.published()), bytes(verdict.list()), Kind.ADOPTION));
        }
    }

    private String describe(Verdict verdict, List<Integer> voterIds) {
        List<Integer> leaving = voterIds.stream()
                .filter(id -> !verdict.list().voterIds().contains(id))
                .toList();
        return "The server list of " + Obstacles.servers(verdict.supporterIds())
                + " differs from the membership, and is not in force: "
                + Objects.requireNonNullElse(
                        obstacle(verdict, voterIds), "enough voters have it. If this lasts, see their logs")
                + "."
                + (leaving.isEmpty()
                        ? ""
                        : " Do not retire " + Obstacles.servers(leaving) + " yet, or writes may stop.");
    }

    private @Nullable String obstacle(Verdict verdict, List<Integer> voterIds) {
        List<Integer> next = own.voterIds();
        // The remaining checks need connections to the servers in the list.
        if (verdict.obstacle() != null || !own.matches(verdict.list())) {
            return verdict.obstacle();
        }
        if (next.stream().noneMatch(voterIds::contains)) {
            return "none of the current voters would remain to hand over the data. Make the change in two steps";
        }
        if (!hearsVoters(voterIds, next)) {
            return "a majority of its voters must be running, and "
                    + next.stream().filter(id -> !isAvailable(id)).toList() + " cannot be reached"
                    + (next.stream().anyMatch(replica.lowDisk()::hasStopped) ? " or have a full disk" : "");
        }
        return growth.adoptionObstacle();
    }

    private static byte[] bytes(ConfiguredList list) {
        return ServerList.write(list.servers()).getBytes(StandardCharsets.UTF_8);
    }

    private void submit(MembershipChange change) {
        byte[] body = change.encode();
        requestInFlight = true;
        replica.requests()
                .submit(
                        reply -> {
                            requestInFlight = false;
                            if (reply.err == ErrorCode.OK) {
                                check();
                            }
                        },
                        OpCode.CHANGE_MEMBERSHIP,
                        0,
                        0,
                        0,
                        Identities.NONE.encoded(),
                        body,
                        0,
                        body.length);
    }
}
