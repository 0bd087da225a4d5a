package org.lockstep.ensemble.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;

/**
 * Replaces the {@link Checker} once disks are restored. Votes are forgotten then, and the log may branch. But no server
 * may mix two branches or overwrite its own, and whichever serves after the restore must prevail.
 */
final class BranchChecker extends Checker {
    private final Simulation simulation;
    private final Set<ViewRecord> earlierViews;
    private final Map<ViewRecord, Long> bases = new HashMap<>();
    private final Map<Promiser, History> promised = new HashMap<>();
    private final Map<Ballot, List<History>> received = new HashMap<>();
    /** For each restart, the states of the voters whose promises its coordinator had before it proposed it. */
    private final Map<ViewRecord, List<History>> mustKeep = new HashMap<>();

    private final History beforeCopies;
    private final boolean isDurable;
    private History acknowledged = History.EMPTY;
    private boolean hasLostUnsynced;

    private record Promiser(MemberId process, Ballot ballot) {}

    /** @param beforeCopies what was acknowledged when the earliest of the restored copies was taken */
    BranchChecker(Simulation simulation, SimConfig config, History beforeCopies) {
        super(config, simulation.freshness());
        this.simulation = simulation;
        this.beforeCopies = beforeCopies;
        earlierViews = Set.copyOf(simulation.checker().decidedViews());
        isDurable = !config.policy().isLazy();
    }

    @Override
    void onPromise(MemberId from, Message.Promise promise) {
        promised.putIfAbsent(
                new Promiser(from, promise.ballot()),
                simulation.node(from.serverId()).applied().lastSlot());
    }

    @Override
    void onPromiseReceived(MemberId from, Message.Promise promise) {
        if (promise.accepted() != null) {
            mustKeep.putIfAbsent(promise.accepted(), List.of());
        }
        received.computeIfAbsent(promise.ballot(), first -> new ArrayList<>())
                .add(promised.getOrDefault(new Promiser(from, promise.ballot()), History.EMPTY));
    }

    @Override
    void onAccept(Message.Accept accept, long upNanos) {
        ViewRecord view = accept.value();
        if (isDurable && view.origin() != ViewRecord.Origin.SURVIVORS) {
            mustKeep.putIfAbsent(view, List.copyOf(received.getOrDefault(accept.ballot(), List.of())));
        }
        require(
                !view.isRestore() || view.voters().stream().noneMatch(voter -> isAbsentWithMore(voter, view)),
                "view %d gives up writes without the report of a voter that has more",
                view.viewId());
    }

    private boolean isAbsentWithMore(Voter voter, ViewRecord view) {
        SimNode node = simulation.node(voter.serverId());
        ViewRecord installed = node.disk().installed();
        return installed != null
                && installed.viewId() > view.baseViewId()
                && installed.viewId() < view.viewId()
                && !node.disk().recover().damaged()
                && !installed.lineage().differsAt(installed.viewId(), view.lineage())
                && !hasReportedAndLosesNothing(node.disk(), view);
    }

    /** A voter can repair its log after it has reported, and then install a later view in which it has no writes. */
    private static boolean hasReportedAndLosesNothing(SimDisk disk, ViewRecord view) {
        History at = disk.sequence(disk.recover().last());
        for (; at.position().viewId() >= view.baseViewId(); at = at.before) {
            if (at.slot != null
                    && (at.position().viewId() > view.baseViewId()
                            || !view.trim().covers(Order.of(at.position())))) {
                return false;
            }
        }
        return disk.hasPromised() && disk.recover().acceptor().viewId() == view.viewId();
    }

    @Override
    void onAccepted(MemberId from, Message.Accepted message) {}

    @Override
    void onDecided(ViewRecord view, Simulation running) {
        hasLostUnsynced |= !isDurable && !view.keepsEverything() && acknowledged.count > 0;
    }

    @Override
    void onInstalled(int serverId, ViewRecord view, History base) {
        for (History state : mustKeep.getOrDefault(view, List.of())) {
            require(
                    state.isPrefixOf(base),
                    "view %d drops %s, although the promise came before the proposal",
                    view.viewId(),
                    state.position());
        }
        require(
                bases.computeIfAbsent(view, first -> base.hash) == base.hash,
                "server %d mixes two histories in view %d",
                serverId,
                view.viewId());
    }

    @Override
    void onStateFollowed(MemberId member, History state, History next) {
        onStateReplaced(member, state, next);
    }

    @Override
    void onDelivered(MemberId member, long viewId, History history) {
        if (history.view != null) {
            onInstalled(member.serverId(), history.view, history);
        }
    }

    @Override
    void onStateReplaced(MemberId member, History state, History next) {
        require(
                !isDurable || state.isPrefixOf(next) || next.isPrefixOf(state),
                "server %d overwrites the data of another history at %s",
                member.serverId(),
                state.position());
    }

    @Override
    void onOutvoted(int serverId) {
        require(
                hasLostUnsynced
                        || acknowledged.count == 0
                        || !acknowledged.isPrefixOf(simulation.node(serverId).applied()),
                "server %d gives up its data, which is that of the serving history",
                serverId);
    }

    @Override
    void onAcknowledged(long viewId, History at) {
        super.onAcknowledged(viewId, at);
        History start = at;
        while (start.view == null) {
            start = start.before;
        }
        if (!earlierViews.contains(start.view) && !at.isPrefixOf(acknowledged)) {
            requireKept(at);
            acknowledged = at;
        }
    }

    /** {@code order} is the state of a server that serves. */
    private void requireKept(History order) {
        require(
                hasLostUnsynced || acknowledged.isPrefixOf(order),
                "writes that were acknowledged after the restore are lost at %s",
                order.position());
        require(!isDurable || beforeCopies.isPrefixOf(order), "writes from before the earliest copy are lost");
    }
}
