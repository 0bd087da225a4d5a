package org.lockstep.replica;

import com.codahale.metrics.MetricRegistry;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.catchup.CatchUpPacing;
import org.lockstep.replica.catchup.CatchUpReports;
import org.lockstep.replica.catchup.FollowedCopy;
import org.lockstep.replica.catchup.Notes;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.digest.DigestCheck;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.FlushWatch;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.loop.FailStop;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.MemoryShare;

/** Builds the parts of one replica, and lets them find each other. It has no state or behavior of its own. */
@NullMarked
final class ReplicaParts {
    private static final long OUTSTANDING_BYTES_MAX = 64L << 20;

    // These come first, because the others call back into them. Their constructors only keep the reference.
    final RequestIntake requests = new RequestIntake(this);
    final LogEffects logEffects = new LogEffects(this);
    final ApplyEffects applyEffects = new ApplyEffects(this);
    final Incarnations incarnations = new Incarnations(this);
    final BackgroundWork background = new BackgroundWork(this);
    final ReplicaStatus status = new ReplicaStatus(this);
    final WriteStall stall = new WriteStall(this);
    final ReplicaShutdown shutdown = new ReplicaShutdown(this);

    final MainLoop loop;
    final StateMachine state;
    final ReplicaResources resources;
    final LostWrites lostWrites;
    final ReplicaOptions options;
    final long outstandingBytesMax;
    final EnsembleClock clock;
    final FailStop fatal;
    final ReplicaMetrics metrics;
    final Notes notes = new Notes();
    final LoneRequests lone = new LoneRequests();
    final AppliedRole role = new AppliedRole();
    final Departure departure;
    final Barriers barriers;
    final ReplicaSettings settings;
    final DigestCheck digests;
    final OwnBatches own;
    final Applier applier;
    final FlushWatch flushWatch;
    final LogSide log;
    final FreshReads freshReads;
    final CurrentView view;
    final Medium medium;
    final OrderCopies copies;
    final HeldRequest held;
    final Replay replay;
    final CatchUpPacing pacing;
    final CatchUpReports catchUpReports;

    ReplicaParts(
            MainLoop loop,
            StateMachine state,
            MemberLog memberLog,
            CheckpointStore store,
            Position applied,
            ReplicaResources resources,
            LostWrites lostWrites,
            ReplicaOptions options,
            MetricRegistry registry,
            FatalHandler end) {
        this.loop = loop;
        this.state = state;
        this.resources = resources;
        this.lostWrites = lostWrites;
        this.options = options;
        outstandingBytesMax = Math.min(OUTSTANDING_BYTES_MAX, MemoryShare.SUBMITTED_WRITES.ofHeap(options.heapBytes()));
        clock = new EnsembleClock(loop::nanoTime, loop::timeMillis);
        fatal = new FailStop(loop, end, shutdown::abandon);
        metrics = new ReplicaMetrics(registry);
        departure = new Departure(
                loop, () -> !incarnation().isOver() && core().status().isChangingView());
        barriers = new Barriers(
                state.barrierPaths(),
                loop::nanoTime,
                millis -> loop.schedule(background::startPostponedBarrier, millis));
        settings = new ReplicaSettings(options.policy(), now -> barriers.use(now.fsyncPolicy(), now.barrierPaths()));
        digests = new DigestCheck(state, new DigestHost(this));
        registry.gauge("clock.skew.ms", () -> clock::skewMillis);
        registry.gauge("state.digests_compared", () -> digests::matchedCount);
        registry.gauge("state.digest_mismatches", () -> digests::mismatchCount);
        registry.gauge("state.disputed", () -> () -> digests.isUnsettled() ? 1L : 0L);
        own = new OwnBatches(loop, clock, metrics);
        applier = new Applier(
                state,
                applied,
                lostWrites,
                this::keepLostWrites,
                digests::onSlotApplied,
                own::applied,
                resources.deadlyRequests());
        flushWatch = new FlushWatch(options.fsyncWarningMillis(), registry);
        log = new LogSide(
                loop, memberLog, resources::openLog, options.policy().isLazy(), logEffects, flushWatch, fatal);
        freshReads = new FreshReads(
                loop::nanoTime,
                options.localReads(),
                now -> core().mayRead(now) && !incarnation().isInTransition(),
                requests::submitMarker,
                state::hangsOnSessions);
        view = new CurrentView(state, applier, barriers, lostWrites, log, freshReads, role, options.zxidsPerView());
        medium = new Medium(
                loop,
                state,
                store,
                log,
                options,
                resources.isObserver(),
                () -> followed().isAhead(),
                () -> view.hasUnkeptLosses() || applier.isInSlot(),
                background::roomMade,
                fatal);
        copies = new OrderCopies(
                loop,
                clock,
                log,
                medium,
                state,
                applier::applied,
                view::record,
                () -> role.get().readsBehindMarker());
        copies.resume(memberLog);
        held = new HeldRequest(
                loop,
                resources.deadlyRequests(),
                log,
                applier,
                medium,
                resources::otherServerIds,
                background::requestReleased);
        replay = new Replay(
                loop,
                log,
                state,
                applier,
                medium,
                held,
                new JoiningClients(own, role, requests::beforeDelivery, requests::afterDelivery),
                incarnations::startOver,
                metrics.stats,
                fatal);
        pacing = new CatchUpPacing(loop, () -> incarnation().scheduleTurn());
        catchUpReports = new CatchUpReports(notes, loop::nanoTime);
        notes.setCatchUpListener(pacing::onReport);
        log.holdBackWhile(
                () -> medium.isBehind() || replay.isUnderWay() || incarnation().isBehind());
    }

    private void keepLostWrites() {
        view.keepLostWrites();
    }

    Incarnation incarnation() {
        return incarnations.current();
    }

    EnsembleMember core() {
        return incarnation().core();
    }

    FollowedCopy followed() {
        return incarnation().followed();
    }
}
