package org.lockstep.node.membership;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ForeignServer;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Obstacles;
import org.lockstep.node.host.PeerNetwork;
import org.lockstep.replica.Replica;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.config.EnsembleConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back an ensemble that has only ever had one voter, while zoo.cfg lists others. Those may have run alone too,
 * and then each would acknowledge writes that the others never see. The ensemble adopts no list:
 *
 * <ul>
 *   <li>until every listed voter has connected, or has had {@code bootstrap.wait} to do so;
 *   <li>from when a listed voter answers as another ensemble, until it connects as one of this. It then takes no
 *       clients either.
 * </ul>
 *
 * <p>{@link IdenticalCopies} end such a conflict by themselves. Followers of the one voter apply the same rules,
 * because they forward writes. On the main event loop.
 */
@NullMarked
public final class GrowthGuard {
    private static final Logger LOG = LoggerFactory.getLogger(GrowthGuard.class);
    /** Identical copies conflict for a moment too, which is no error. */
    private static final long CONFLICT_LOG_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Replica replica;
    private final LongSupplier nanoTime;
    private final EnsembleConfig configured;
    private final List<Integer> listedIds;
    private final PeerNetwork network;
    private final int formerId;
    private final IdenticalCopies copies;
    private boolean waitBegan;
    private long waitBeganNanos;
    private @Nullable RoleReport refusal;
    private long conflictBeganNanos;
    private boolean conflictLogged;

    /** @param formerId see {@link StandaloneGrowth#formerId} */
    public GrowthGuard(
            Replica replica, LongSupplier nanoTime, EnsembleConfig configured, PeerNetwork network, int formerId) {
        this.replica = replica;
        this.nanoTime = nanoTime;
        this.configured = configured;
        this.listedIds = configured.standalone() ? List.of() : configured.voterIds();
        this.network = network;
        this.formerId = formerId;
        this.copies = new IdenticalCopies(replica, network, configured, formerId);
    }

    /** False once a membership change has been ordered, and after a recovery, which records its own list. */
    public boolean isGrowing() {
        ViewRecord decided = replica.status().decided();
        return decided != null
                && decided.rosterVersion() == 0
                && decided.voters().size() == 1
                && replica.state().membership().version() == 0
                && listedIds.stream()
                        .anyMatch(id -> id != decided.voters().get(0).serverId());
    }

    private int onlyVoterId() {
        return Objects.requireNonNull(replica.status().decided())
                .voters()
                .get(0)
                .serverId();
    }

    /** The ensemble for which this server is to give up its data; null for none. No slot may be half applied. */
    public @Nullable UUID ensembleToJoin() {
        return foreignIds().isEmpty() ? null : copies.ensembleToJoin(onlyVoterId());
    }

    /** Why this server may not take clients in the view that has begun; null if it may. */
    public @Nullable RoleReport refusal() {
        if (isGrowing() && onlyVoterId() == configured.myId()) {
            copies.announce();
        }
        List<Integer> foreignIds = foreignIds();
        if (foreignIds.isEmpty()) {
            refusal = null;
        } else {
            refuseFor(copies.areIdentical(foreignIds) ? copyOf(foreignIds) : conflictWith(foreignIds));
        }
        return refusal;
    }

    private void refuseFor(RoleReport conflict) {
        if (!Objects.equals(conflict, refusal)) {
            conflictBeganNanos = nanoTime.getAsLong();
            conflictLogged = false;
        } else if (!conflictLogged && nanoTime.getAsLong() - conflictBeganNanos >= CONFLICT_LOG_DELAY_NANOS) {
            conflictLogged = true;
            LOG.error("{}", conflict.sentences("Server " + configured.myId()));
        }
        refusal = conflict;
    }

    private RoleReport copyOf(List<Integer> foreignIds) {
        int keeperId = copies.keeperId();
        return new RoleReport(
                "waiting",
                "it has the same data as " + Obstacles.servers(foreignIds)
                        + ", and such copies join the ensemble of server " + keeperId,
                keeperId == configured.myId() ? "" : "Start server " + keeperId + " with this list.",
                false);
    }

    private RoleReport conflictWith(List<Integer> foreignIds) {
        ViewRecord decided = Objects.requireNonNull(replica.status().decided());
        return new RoleReport(
                "waiting",
                "its data is that of ensemble " + decided.ensembleId() + ", which began with one server, but "
                        + Obstacles.servers(foreignIds) + " answered as another ensemble",
                "Choose the ensemble whose data you want; the log has each id. Stop the servers of the others, run"
                        + " zkServer.sh recover --join ID on each, and start them (docs/tasks/join-standalone-servers.md)."
                        + " If a server.N line is wrong, correct it instead.",
                false);
    }

    /** Why the configured list may not be adopted yet; null if it may. */
    @Nullable
    String adoptionObstacle() {
        List<Integer> foreignIds = foreignIds();
        if (!foreignIds.isEmpty() && !isKeeperOf(foreignIds)) {
            return Obstacles.servers(foreignIds) + " answered as another ensemble";
        }
        if (mayBeCopy()
                && configured.server(formerId) != null
                && !replica.status().hears(formerId)) {
            return "this data comes from server " + formerId + ", which must first be running with this list";
        }
        return isWaiting() ? "the other listed voters have bootstrap.wait to connect first" : null;
    }

    /** Such copies serve nobody and can only join this server, so one that has stopped must not block a majority. */
    private boolean isKeeperOf(List<Integer> foreignIds) {
        return copies.keeperId() == configured.myId() && copies.areIdentical(foreignIds);
    }

    private List<Integer> foreignIds() {
        return isGrowing()
                ? network.foreignServers().stream()
                        .map(ForeignServer::serverId)
                        .filter(listedIds::contains)
                        .toList()
                : List.of();
    }

    /** A standalone server's data under another id may be a copy of one that serves. */
    private boolean mayBeCopy() {
        ViewRecord decided = replica.status().decided();
        return formerId != StandaloneGrowth.NONE
                && listedIds.size() > 1
                && decided != null
                && decided.rosterVersion() == 0;
    }

    /** The wait begins when it first matters, because an empty server may have run for long before it follows. */
    private boolean isWaiting() {
        if (!isGrowing()) {
            return false;
        }
        if (!waitBegan) {
            waitBegan = true;
            waitBeganNanos = nanoTime.getAsLong();
        }
        long waitNanos = TimeUnit.MILLISECONDS.toNanos(configured.bootstrapWaitMillis());
        return nanoTime.getAsLong() - waitBeganNanos < waitNanos
                && !listedIds.stream().allMatch(replica.status()::hears);
    }
}
