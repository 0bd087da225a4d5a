package org.lockstep.replica;

import com.codahale.metrics.MetricRegistry;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.barriers.Barriers;
import org.lockstep.replica.catchup.CatchUpPacing;
import org.lockstep.replica.catchup.CatchUpReports;
import org.lockstep.replica.catchup.Notes;
import org.lockstep.replica.catchup.TransferHolds;
import org.lockstep.replica.checkpoint.Backlog;
import org.lockstep.replica.checkpoint.Checkpoints;
import org.lockstep.replica.checkpoint.LogFlushes;
import org.lockstep.replica.checkpoint.LogTrimmer;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.clock.SkewLog;
import org.lockstep.replica.digest.DigestCheck;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.FlushWatch;
import org.lockstep.replica.disk.LogRetention;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.fetch.DiskReaders;
import org.lockstep.replica.fetch.SlotFetches;
import org.lockstep.replica.intake.OwnBatches;
import org.lockstep.replica.intake.RequestIntake;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.loop.FailStop;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.replay.HeldRequest;
import org.lockstep.replica.replay.Replay;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.replica.settings.ReplicaSettings;
import org.lockstep.replica.space.Headroom;
import org.lockstep.replica.space.LowDiskPolicy;
import org.lockstep.replica.space.StateSizes;
import org.lockstep.replica.stats.ReplicaMetrics;
import org.lockstep.replica.view.CurrentView;
import org.lockstep.replica.view.Departure;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.replica.view.JoinWarmUp;
import org.lockstep.replica.view.ViewListener;
import org.lockstep.replica.view.WriteStall;
import org.lockstep.state.machine.StateMachine;

/**
 * This server's copy of the service: turns requests into slots, gives them to the core, and applies what the core delivers. One
 * server is an ensemble of one. This class only builds the parts, and hands each user the one that it needs.
 *
 * <p>A write passes {@link RequestIntake}, {@link LogEffects}, {@link ApplyEffects} and {@link Checkpoints}, in the turns of an
 * {@link Incarnation}. A part is given those that were built before it. The few calls in the other direction are at the end of this
 * file.
 *
 * <p><b>Threads.</b> Every method runs on the main event loop, which also owns the connections, so nothing is shared and
 * nothing is locked. The log thread ({@code LogThread}) and the checkpoint thread ({@code Checkpointer}) answer by tasks.
 */
public final class Replica {
    private final CurrentIncarnation current = new CurrentIncarnation();
    private final Notes notes = new Notes();
    private final MainLoop loop;
    private final StateMachine state;
    private final long checkpointMillis;
    private final EnsembleClock clock;
    private final FailStop fatal;
    private final Barriers barriers;
    private final ReplicaSettings settings;
    private final Applier applier;
    private final LogSide log;
    private final CurrentView view;
    private final LogTrimmer trimmer;
    private final Checkpoints checkpoints;
    private final DigestCheck digests;
    private final OrderCopies copies;
    private final RequestIntake requests;
    private final Replay replay;
    private final CatchUp catchUp;
    private final LowDiskPolicy lowDisk;
    private final JoinWarmUp warmUp;
    private final Incarnations incarnations;
    private final ReplicaStatus status;
    private final ReplicaShutdown shutdown;
    private boolean comparisonDue;

    /**
     * @param lostWrites what was forgotten so far; kept up to date, and stored, from here on
     * @param end ends the process; should it return, this replica does nothing any more
     */
    public Replica(MainLoop loop, StateMachine state, MemberLog memberLog, CheckpointStore store,
            ReplicaResources resources, LostWrites lostWrites, ReplicaOptions options, MetricRegistry registry,
            FatalHandler end) {
        this.loop = loop;
        this.state = state;
        checkpointMillis = options.checkpointTimerMillis();
        clock = new EnsembleClock(loop::nanoTime, loop::timeMillis);
        fatal = new FailStop(loop, end, this::abandon);
        ReplicaMetrics metrics = new ReplicaMetrics(registry);

        // The log, and the state with what waits for it
        FlushWatch flushWatch = new FlushWatch(options.fsyncWarningMillis(), loop::nanoTime, registry);
        log = new LogSide(loop, memberLog, resources::openLog, options.policy().isLazy(), flushWatch, fatal);
        barriers = new Barriers(state.barrierPaths(), loop::nanoTime, millis -> loop.schedule(this::startPostponedBarrier, millis));
        settings = new ReplicaSettings(options.policy(), now -> barriers.use(now.fsyncPolicy(), now.barrierPaths()),
                current::scheduleTurn);
        OwnBatches own = new OwnBatches(loop, clock, metrics);
        applier = new Applier(state, lostWrites, () -> log.storeLosses(lostWrites), this::sampleDigest, own::applied,
                resources.deadlyRequests());
        FreshReads freshReads = new FreshReads(loop::nanoTime, options.localReads(), current, this::submitMarker,
                state::hangsOnSessions);
        view = new CurrentView(state, applier, barriers, freshReads, settings, options.zxidsPerView());

        // Checkpoints
        LogFlushes flushes = new LogFlushes(current, options);
        LogRetention retention = new LogRetention(options.logKeptBytes());
        trimmer = new LogTrimmer(current, log, store, retention, resources.isObserver());
        checkpoints = new Checkpoints(loop, current, state, store, applier, log, flushes, retention, trimmer, options,
                this::roomMade, fatal);
        Backlog backlog = checkpoints.backlog();
        digests = new DigestCheck(state, new DigestHost(current, view, settings, resources::otherServerIds, checkpoints, log, fatal),
                memberLog::record);
        copies = new OrderCopies(loop, clock, log, trimmer, state, applier, view);
        copies.resume(memberLog);

        // Intake
        CatchUpPacing pacing = new CatchUpPacing(loop, current::scheduleTurn);
        requests = new RequestIntake(current, resources::otherServerIds, own, backlog, pacing, view,
                applier, freshReads, barriers, notes, new DiskReaders(loop, "lockstep-fetch-read", fatal), fatal);
        requests.registerGauges(registry);

        // Catching up
        HeldRequest held = new HeldRequest(loop, resources.deadlyRequests(), log, applier, checkpoints, resources::otherServerIds,
                this::requestReleased);
        DiskReaders slotReaders = new DiskReaders(loop, "lockstep-fetch-slot", fatal);
        replay = new Replay(loop, log, state, applier, checkpoints, held, slotReaders, requests, this::startOver, metrics.stats, fatal);
        Function<EnsembleMember, TransferHolds> newHolds = core ->
                new TransferHolds(loop, core, trimmer::hold, pacing::appliedBytes, options.logKeptBytes(), store::extraLogBytesMax);
        StateSizes sizes = new StateSizes(state, applier::applied, settings);
        Headroom headroom = new Headroom(current, sizes);
        catchUp = new CatchUp(loop, current, resources, options, log, newHolds, checkpoints, held, pacing, headroom, notes, metrics);

        // The core's driver, and the executors of its effects
        SlotArrivals arrivals = new SlotArrivals(loop, view, own, freshReads, barriers, clock, metrics.stats);
        LogEffects logEffects = new LogEffects(current, arrivals, log, options.policy(), flushes, trimmer, checkpoints, view, own,
                requests::isQuiet);
        log.connect(logEffects, () -> backlog.isBehind() || replay.isUnderWay() || current.get().isBehind());
        Departure departure = new Departure(loop, () -> !current.get().isOver() && current.core().status().isChangingView());
        WriteStall stall = new WriteStall(current, view, settings, loop::nanoTime, log::blockedAt);
        lowDisk = new LowDiskPolicy(current, settings, stall::isReportedBy, this::submitMarker, loop::nanoTime, headroom, sizes, catchUp);
        warmUp = new JoinWarmUp(current, loop::nanoTime);
        SkewLog skewLog = new SkewLog();
        Incarnations.Factory factory = (owner, core, followed) -> {
            SlotDelivery delivery = new SlotDelivery(loop, current, applier, view, requests, own, barriers, checkpoints, held, catchUp,
                    clock, metrics);
            ApplyEffects applyEffects = new ApplyEffects(current, delivery, owner, applier, view, own, barriers, log, checkpoints,
                    replay, catchUp, departure);
            SlotFetches fetches = new SlotFetches(loop, state, slotReaders, current::scheduleTurn);
            Runnable afterTick = () -> {
                stall.tick(fetches.checkBehind());
                lowDisk.tick();
                warmUp.tick();
            };
            return new Incarnation(loop, core, followed, requests, logEffects, applyEffects, fetches, clock, skewLog,
                    () -> backlog.isBehind() || current.stableBytes() >= backlog.diskBudgetBytes() || held.isHolding(), afterTick, fatal);
        };
        incarnations = new Incarnations(loop, current, factory, resources, state, log, applier, view, checkpoints, replay, catchUp, fatal);

        status = new ReplicaStatus(current, view, stall, applier, own, arrivals, barriers, metrics.stats, flushWatch);
        shutdown = new ReplicaShutdown(loop, current, departure, log, applier, replay, checkpoints.checkpointer(), fatal);
        registry.gauge("clock.skew.ms", () -> clock::skewMillis);
        registry.gauge("state.digests_compared", () -> digests::matchedCount);
        registry.gauge("state.digest_mismatches", () -> digests::mismatchCount);
        registry.gauge("state.disputed", () -> () -> digests.isUnsettled() ? 1L : 0L);
    }

    /** {@code listener} hears of views from now on; one at a time. To be set before {@link #start}. */
    public void setViewListener(ViewListener listener) {
        view.setListener(listener);
    }

    /** While {@code value} holds no log is kept for servers that are away: they copy a state instead. */
    public void setRoomIsScarce(BooleanSupplier value) {
        trimmer.setRoomIsScarce(value);
    }

    /** While {@code value} says that the disk of any server is low, this server limits its writes in flight. */
    public void setAnyDiskIsLow(BooleanSupplier value) {
        checkpoints.backlog().setAnyDiskIsLow(value);
    }

    /** What this process does before it first joins a running view. To be set before {@link #start}. */
    public void setJoinRehearsal(JoinWarmUp.Rehearsal rehearsal) {
        warmUp.setRehearsal(rehearsal);
    }

    /** Starts threads, timers and the first incarnation, which found {@code found} on its disk. Not on the main event loop. */
    public void start(Recovered found) {
        log.start();
        incarnations.start(found, this::startTimers);
    }

    /** For the front end. */
    public RequestOrder requests() {
        return requests;
    }

    /** For tools and probes. */
    public ReplicaStatus status() {
        return status;
    }

    /** What this server and the others are configured for, and what is in force. */
    public ReplicaSettings configuration() {
        return settings;
    }

    /** What this server does when its disk is nearly full. */
    public LowDiskPolicy lowDisk() {
        return lowDisk;
    }

    /** Messages to other servers outside the log. */
    public Notes notes() {
        return notes;
    }

    public ReplicaShutdown shutdown() {
        return shutdown;
    }

    /** The state as far as it is applied here. */
    public StateMachine state() {
        return state;
    }

    /** The time that all servers give to znodes. */
    public EnsembleClock clock() {
        return clock;
    }

    /** Compares this server's state with the others'. */
    public DigestCheck digests() {
        return digests;
    }

    /** For those who keep a copy of the order outside the ensemble. */
    public OrderCopies copies() {
        return copies;
    }

    /** Begins a checkpoint now, unless one is under way. */
    public void checkpoint() {
        checkpoints.request();
    }

    /** What has thrown {@code cause} may have left anything half done: this replica, and with it the process, is at its end. */
    public void fail(String what, Throwable cause) {
        fatal.onFatal(what, cause);
    }

    // ---- timers

    private void startTimers() {
        loop.repeat(fatal.guard("checkpoint timer", checkpoints::tick), checkpointMillis);
        loop.repeat(fatal.guard("digest timer", this::compareDigests), DigestCheck.INTERVAL_MILLIS);
        loop.repeat(fatal.guard("catch-up timer", () -> catchUp.tick(view.role().servesClients())), CatchUpReports.INTERVAL_MILLIS);
    }

    private void compareDigests() {
        if (!comparisonDue) {
            comparisonDue = true;
            applier.whenWhole(() -> {
                comparisonDue = false;
                if (current.isRunning()) {
                    digests.tick(applier.applied());
                }
            });
        }
    }

    private void startPostponedBarrier() {
        barriers.postponedFsyncStarts();
        if (current.isRunning()) {
            current.get().barrier(applier.applied());
            current.scheduleTurn();
        }
    }

    // ---- calls to parts that are built later than the caller

    private void sampleDigest(Position slot, long timeMillis) {
        digests.onSlotApplied(slot, timeMillis);
    }

    /** Runs {@code then} once this server has applied all that is ordered by now; never, if it is cut off. */
    public void submitMarker(Runnable then) {
        requests.submitMarker(then);
    }

    private void roomMade() {
        replay.goOn();
        requests.roomMade();
    }

    /** The slot that {@link HeldRequest} held back may be applied. */
    private void requestReleased() {
        replay.goOn();
        current.scheduleTurn();
    }

    private void startOver() {
        incarnations.startOver();
    }

    private void abandon() {
        incarnations.abandon();
    }
}
