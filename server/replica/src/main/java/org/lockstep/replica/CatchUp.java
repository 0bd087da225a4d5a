package org.lockstep.replica;

import static java.util.Objects.requireNonNull;

import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.catchup.BaseTransfers;
import org.lockstep.replica.catchup.CatchUpPacing;
import org.lockstep.replica.catchup.CatchUpReports;
import org.lockstep.replica.catchup.FollowedCopy;
import org.lockstep.replica.catchup.LeftOutRequests;
import org.lockstep.replica.catchup.Notes;
import org.lockstep.replica.catchup.StateTransfers;
import org.lockstep.replica.catchup.TransferHolds;
import org.lockstep.replica.checkpoint.Checkpoints;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.loop.FailStop;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.replica.space.Headroom;
import org.lockstep.replica.space.SmallerStateCopy;
import org.lockstep.replica.stats.ReplicaMetrics;

/**
 * Catching up, on both sides: this server's while it is outside the view, and that of others from this server. Builds
 * each incarnation's transfers, and reports how fast the log and the state come in. On the main event loop.
 */
@NullMarked
final class CatchUp implements SmallerStateCopy.Transfers {
    private final MainLoop loop;
    private final CurrentIncarnation current;
    private final ReplicaResources resources;
    private final ReplicaOptions options;
    private final LogSide log;
    private final Function<EnsembleMember, TransferHolds> newHolds;
    private final Checkpoints checkpoints;
    private final LeftOutRequests held;
    private final CatchUpPacing pacing;
    private final Notes notes;
    private final ReplicaMetrics metrics;
    private final CatchUpReports reports;
    private final Headroom headroom;
    private @Nullable StateTransfers states;

    CatchUp(
            MainLoop loop,
            CurrentIncarnation current,
            ReplicaResources resources,
            ReplicaOptions options,
            LogSide log,
            Function<EnsembleMember, TransferHolds> newHolds,
            Checkpoints checkpoints,
            LeftOutRequests held,
            CatchUpPacing pacing,
            Headroom headroom,
            Notes notes,
            ReplicaMetrics metrics) {
        this.loop = loop;
        this.current = current;
        this.resources = resources;
        this.options = options;
        this.log = log;
        this.newHolds = newHolds;
        this.checkpoints = checkpoints;
        this.held = held;
        this.pacing = pacing;
        this.headroom = headroom;
        this.notes = notes;
        this.metrics = metrics;
        reports = new CatchUpReports(notes, loop::nanoTime);
        notes.setCatchUpListener(pacing::onReport);
    }

    /** A new incarnation begins with the state at {@code applied}. Returns where it stores what it follows. */
    FollowedCopy begin(Position applied) {
        reports.reset();
        return new FollowedCopy(
                log,
                headroom,
                checkpoints::durableState,
                applied,
                checkpoints::request,
                checkpoints.backlog().outstandingBytesMax());
    }

    BaseTransfers newTransfers(
            Incarnation incarnation,
            LostWrites lostWrites,
            BiConsumer<Position, LostWrites> taken,
            StateTransfers.OwnState own,
            FailStop fatal) {
        EnsembleMember core = incarnation.core();
        states = new StateTransfers(
                loop, resources, newHolds.apply(core), reports::tookIn, lostWrites, taken, own, stream -> {
                    core.handle(new Input.FetchFailed(stream));
                    incarnation.scheduleTurn();
                });
        return new BaseTransfers(
                loop,
                core,
                log,
                incarnation.followed(),
                fatal,
                options.slotBytesMax(),
                options.policy(),
                states,
                held,
                notes,
                metrics,
                incarnation::scheduleTurn);
    }

    @Override
    public void fetchState(int serverId) {
        requireNonNull(states).fetchToJoin(serverId);
    }

    @Override
    public void stopFetching() {
        current.get().network().execute(new Effect.StopFetching());
    }

    /** To be called every {@link CatchUpReports#INTERVAL_MILLIS}. */
    void tick(boolean servesClients) {
        pacing.tick();
        if (current.isRunning()) {
            current.catchUpProgress().tick(current.core().status().role(), states == null ? 0 : states.copyBytes());
            reports.tick(servesClients, current.core().status().isVoterFarBehind(), resources::otherServerIds);
        }
    }

    void applied(Slot slot, boolean inView) {
        pacing.applied(slot.payload().length);
        if (!inView) {
            current.catchUpProgress().onApplied();
            reports.tookIn(slot.payload().length);
            if (!resources.isObserver()) {
                current.followed().add(slot);
            }
        }
    }

    /** A view that this server is not in begins in the log that it follows. */
    void viewFollowed(ViewRecord view) {
        if (!resources.isObserver()) {
            current.followed().add(view);
        }
    }

    /** This server has begun a view, whose members have therefore caught up. */
    void viewBegan(ViewRecord view) {
        current.followed().drop();
        view.members().forEach(member -> pacing.onAdmitted(member.serverId()));
    }
}
