package org.lockstep.replica;

import com.codahale.metrics.MetricRegistry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.catchup.BaseTransfers;
import org.lockstep.replica.catchup.FollowedCopy;
import org.lockstep.replica.catchup.Notes;
import org.lockstep.replica.catchup.StateTransfers;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.clock.SkewLog;
import org.lockstep.replica.digest.DigestCheck;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.FlushWatch;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.loop.FailStop;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Identities;
import org.lockstep.state.Membership;
import org.lockstep.state.StateMachine;
import org.lockstep.state.Turn;
import org.lockstep.wire.MemoryShare;
import org.lockstep.wire.OpCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's copy of the service: turns requests into slots, gives them to the core, and applies what the core delivers. One
 * server is an ensemble of one.
 *
 * <p><b>Threads.</b> Every method runs on the main event loop, which also owns the connections, so nothing is shared and
 * nothing is locked. The log thread ({@code LogThread}) and the checkpoint thread ({@code Checkpointer}) answer by tasks.
 *
 * <p><b>Batching</b> is by opportunity: requests gather while the event loop goes round its sockets and become one slot at the
 * end of the round, or later, when too many own slots are under way; the log thread takes all slots that came during its last
 * commit into the next one. There is no timer.
 */
public final class Replica implements RequestOrder, Incarnation.Host, LogSide.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
    private static final long OUTSTANDING_BYTES_MAX = 64L << 20;

    private final MainLoop loop;
    private final EnsembleClock clock;
    private final SkewLog skewLog = new SkewLog();
    private final StateMachine state;
    private final ReplicaOptions options;
    private final FailStop fatal;
    private final ReplicaMetrics metrics;
    private final LogSide log;
    private final FlushWatch flushWatch;
    private final Applier applier;
    private final OwnBatches own;
    private final Barriers barriers;
    private final LoneRequests lone = new LoneRequests();
    private final DigestCheck digests;
    private final Medium medium;
    private final HeldRequest held;
    private final Replay replay;
    private final ReplicaResources resources;
    private final LostWrites lostWrites;
    private final FreshReads freshReads;
    private final OrderCopies copies;

    private final CurrentView view;
    private final long outstandingBytesMax;
    private final Notes notes = new Notes();
    private final Departure departure;
    private final ReplicaSettings settings;
    private final ArrayDeque<Runnable> awaitingWhole = new ArrayDeque<>();
    private Incarnation incarnation;
    private FollowedCopy followed;
    private Membership membership;
    private ViewRecord roleSeenIn;
    private boolean delivering;
    private boolean stopping;
    private boolean comparisonDue;
    private boolean awaitsCheckpoint;
    private long deliveryNanos;
    private long deliveryMillis;
    private Runnable beforeDelivery = () -> {};
    private Runnable afterDelivery = () -> {};
    private Runnable roomMade = () -> {};
    private BooleanSupplier quiet = () -> false;

    /**
     * @param applied where {@code state} stands in the order
     * @param lostWrites what was forgotten so far; kept up to date, and stored, from here on
     * @param end ends the process; should it return, this replica does nothing any more
     */
    public Replica(MainLoop loop, StateMachine state, MemberLog log, CheckpointStore store, Position applied,
            ReplicaResources resources, LostWrites lostWrites, ReplicaOptions options, MetricRegistry registry,
            FatalHandler end) {
        this.loop = loop;
        this.clock = new EnsembleClock(loop::nanoTime, loop::timeMillis);
        this.state = state;
        this.resources = resources;
        this.lostWrites = lostWrites;
        this.options = options;
        this.barriers = new Barriers(state.barrierPaths(), loop::nanoTime,
                millis -> loop.schedule(this::startPostponedBarrier, millis));
        this.settings = new ReplicaSettings(options.policy(), now -> barriers.use(now.fsyncPolicy(), now.barrierPaths()));
        this.outstandingBytesMax = Math.min(OUTSTANDING_BYTES_MAX, MemoryShare.SUBMITTED_WRITES.ofHeap(options.heapBytes()));
        this.fatal = new FailStop(loop, end, this::abandon);
        this.metrics = new ReplicaMetrics(registry);
        this.departure = new Departure(loop, () -> !incarnation.isOver() && incarnation.core().isChangingView());
        this.digests = new DigestCheck(state, new DigestHost(this, resources, () -> incarnation.core().self().serverId()));
        this.own = new OwnBatches(loop, clock, metrics);
        this.membership = state.membership();
        this.applier = new Applier(state, applied, lostWrites, this::keepLostWrites, digests::onSlotApplied, own::applied,
                resources.deadlyRequests());
        registry.gauge("clock.skew.ms", () -> clock::skewMillis);
        registry.gauge("state.digests_compared", () -> digests::matchedCount);
        registry.gauge("state.digest_mismatches", () -> digests::mismatchCount);
        registry.gauge("state.disputed", () -> () -> digests.isUnsettled() ? 1L : 0L);
        this.flushWatch = new FlushWatch(options.fsyncWarningMillis(), registry);
        this.log = new LogSide(loop, log, resources::openLog, options.policy().isLazy(), this, flushWatch, fatal);
        this.freshReads = new FreshReads(loop::nanoTime, options.localReads(), now -> incarnation.core().mayRead(now) && !incarnation.isInTransition(),
                this::orderMarker, state::hangsOnSessions);
        this.view = new CurrentView(state, applier, barriers, lostWrites, this.log, freshReads, options.zxidsPerView());
        this.medium = new Medium(loop, state, store, this.log, options, resources.isObserver(), () -> followed.isAhead(),
                () -> view.hasUnkeptLosses() || applier.isInSlot(), this::roomMade, fatal);
        this.copies = new OrderCopies(loop, clock, this.log, medium, state, applier::applied, view::record, view::servesOutside);
        copies.resume(log);
        this.held = new HeldRequest(loop, resources.deadlyRequests(), this.log, applier, medium, resources::otherServerIds,
                this::goOn);
        this.replay = new Replay(loop, this.log, state, applier, medium, held,
                new JoiningClients(own, view, () -> beforeDelivery.run(), this::answerClients), this::startOver, metrics.stats,
                fatal);
        this.log.holdBackWhile(() -> medium.isBehind() || replay.isUnderWay() || incarnation.isBehind());
    }

    /** Starts threads, timers and the first incarnation, which found {@code found} on its disk. Not on the main event loop. */
    public void start(Recovered found) {
        log.start();
        Incarnation first = newIncarnation(found);
        Transport connections = resources.connect(first.core(), first);
        loop.execute(fatal.guard("start", () -> {
            loop.repeat(fatal.guard("checkpoint timer", this::checkpoint), options.checkpointMillis());
            loop.repeat(fatal.guard("digest timer", this::compareDigests), DigestCheck.INTERVAL_MILLIS);
            begin(first, connections);
        }));
    }

    private void keepLostWrites() {
        view.keepLostWrites();
    }

    private Incarnation newIncarnation(Recovered found) {
        Position applied = applier.applied();
        incarnation = new Incarnation(loop, resources.begin(found.withApplied(applied)), clock, skewLog, this, fatal);
        settings.setCore(incarnation.core());
        settings.enter(found.decided());
        useInstalled(found.installed());
        followed = new FollowedCopy(log, medium::durableState, applied, this::checkpoint, outstandingBytesMax);
        medium.setIncarnation(incarnation, null);
        replay.end();
        own.nameOrigin(incarnation.core().self().incarnation());
        return incarnation;
    }

    private void useInstalled(ViewRecord installed) {
        log.setLazy(ViewRecord.policyOf(installed, options.policy()).isLazy());
        medium.setInstalled(installed);
    }

    private void begin(Incarnation begun, Transport connections) {
        StateTransfers states = new StateTransfers(loop, resources, medium::hold, lostWrites, this::startOver, stream -> {
            begun.core().stateNotFetched(stream);
            begun.scheduleTurn();
        });
        begun.start(connections, new BaseTransfers(loop, begun.core(), log, followed, fatal, options.slotBytesMax(),
                options.policy(), states, held, notes, metrics.logSyncs, metrics.stateSyncs, begun::scheduleTurn));
    }

    // ---- for those who serve clients

    /** {@code listener} hears of views from now on; one at a time. To be set before {@link #start}. */
    public void setViewListener(ViewListener listener) {
        view.setListener(listener);
    }

    /** {@code listener} is told what other servers {@link #tell} this one, with their ids. To be set before {@link #start}. */
    public void setNoteListener(BiConsumer<Integer, byte[]> listener) {
        notes.setListener(listener);
    }

    /** Tells another server something for people who watch over it. It may be lost; at most {@value Notes#BYTES_MAX} bytes. */
    public void tell(int serverId, byte[] note) {
        notes.send(serverId, note);
    }

    @Override
    public void sendSessionReport(int serverId, byte[] report) {
        notes.sendSessionReport(serverId, report);
    }

    @Override
    public void setSessionReportListener(Consumer<byte[]> listener) {
        notes.setSessionReportListener(listener);
    }

    /** Sets what this server's configuration asks for. To be called before {@link #start}, and again when it changes. */
    public void configure(SharedSettings wanted, ServerSettings.Activation activation) {
        settings.configure(wanted, activation);
    }

    /** Sets an entry of the {@link ServerSettings#details} that the other servers receive. */
    public void announce(String key, String value) {
        settings.announce(key, value);
    }

    /** What the configuration of a server, or of this one, asks for; null if it is unreachable or an older release. */
    public ServerSettings announced(int serverId) {
        return incarnation.core().settingsOf(serverId);
    }

    /** The settings in force for the requests that are applied now; at feature level 1, this server's own. */
    public SharedSettings settings() {
        return settings.inForce();
    }

    /** While {@code value} holds no log is kept for servers that are away: they copy a state instead. */
    public void setRoomIsScarce(BooleanSupplier value) {
        medium.setRoomIsScarce(value);
    }

    /** While {@code value} says that the disk of any server is low, this server limits its writes in flight. On the main event loop. */
    public void setAnyDiskIsLow(BooleanSupplier value) {
        medium.setAnyDiskIsLow(value);
    }

    @Override
    public void setQuiet(BooleanSupplier isQuiet) {
        quiet = isQuiet;
    }

    @Override
    public void setRoomMade(Runnable task) {
        roomMade = task;
    }

    /** While slots are held back nothing is delivered, after which the next flush and checkpoint would else begin. */
    private void roomMade() {
        if (!stopping) {
            medium.workOff(applier.applied());
        }
        if (!stopping && !incarnation.isOver() && followed.isBehind()) {
            followed.flush();
        }
        if (awaitsCheckpoint) {
            incarnation.scheduleTurn();
        }
        replay.goOn();
        roomMade.run();
    }

    /** What was held may be applied. */
    private void goOn() {
        replay.goOn();
        incarnation.scheduleTurn();
    }

    @Override
    public void setAroundDelivery(Runnable before, Runnable after) {
        beforeDelivery = before;
        afterDelivery = after;
    }

    @Override
    public StateMachine state() {
        return state;
    }

    @Override
    public long expiryTimeMillis() {
        return clock.earliestMillis();
    }

    /** The time that all servers give to znodes. */
    public EnsembleClock clock() {
        return clock;
    }

    /** The view this server is a live member of, as far as it has begun here; null without one. */
    public ViewRecord view() {
        return view.record();
    }

    /** The place of the order at which the state stands. */
    public Position applied() {
        return applier.applied();
    }

    /** To be looked at from outside the event loop. */
    public FlushWatch flushWatch() {
        return flushWatch;
    }

    public ReplicaStats stats() {
        return metrics.stats;
    }

    /** Compares this server's state with the others'. */
    public DigestCheck digests() {
        return digests;
    }

    /** For those who keep a copy of the order outside the ensemble. */
    public OrderCopies copies() {
        return copies;
    }

    /** Whether this server was heard of late; always true for the own one. */
    public boolean hears(int serverId) {
        return incarnation.core().hears(serverId);
    }

    /** The newest view that is known to be decided, whether this server lives in it or not; null for none. */
    public ViewRecord decided() {
        return incarnation.core().decided();
    }

    /** What this server knows of the others. */
    public Standing standing() {
        return incarnation.core().standing();
    }

    /** {@inheritDoc} Too many are under way, or the medium cannot keep up, whose backlog would fill the heap. */
    @Override
    public boolean isFull() {
        return own.outstandingCount() >= options.outstandingMax() || isShortOfMemory();
    }

    @Override
    public boolean isShortOfMemory() {
        return own.outstandingBytes() >= outstandingBytesMax || medium.isBehind()
                || medium.isOverDiskBudget(own.outstandingCount(), own.outstandingBytes());
    }

    /** Ordered requests of this server taken in and not yet applied. */
    public int outstandingCount() {
        return own.outstandingCount();
    }

    /** Whether the requests of others come one at a time, so that a client waits for this server with each. */
    public boolean hasLoneRequests() {
        return lone.areComing(loop.nanoTime());
    }

    @Override
    public void submit(Pending pending, int opcode, long sessionId, int attach, int cxid, byte[] ids, byte[] body, int offset,
            int length) {
        try {
            medium.submitted(opcode == OpCode.MULTI ? length : 0, own.outstandingBytes());
            own.add(pending, opcode, sessionId, attach, cxid, ids, body, offset, length);
        } catch (Throwable e) {
            fatal.onFatal("adding a request to its batch failed", e); // half of it must not get into the order
        }
        incarnation.scheduleTurn();
    }

    @Override
    public void keepTogether(int count, int bytes) {
        own.makeRoom((long) count * BatchWriter.COMMAND_BYTES + bytes);
    }

    private void orderMarker(Runnable then) {
        submit(reply -> then.run(), OpCode.MARKER, 0, 0, 0, Identities.NONE.encoded(), new byte[0], 0, 0);
    }

    @Override
    public AppliedRequest appliedRequest() {
        return applier;
    }

    @Override
    public void afterOwnWrites(Pending read) {
        if (!own.addRead(read)) {
            read.onPlace(null);
        }
    }

    @Override
    public void whenWhole(Runnable task) {
        if (applier.isInSlot()) {
            awaitingWhole.add(task);
        } else {
            task.run();
        }
    }

    private void serveAwaitingWhole() {
        while (!awaitingWhole.isEmpty() && !applier.isInSlot()) {
            awaitingWhole.poll().run();
        }
    }

    @Override
    public FreshReads freshReads() {
        return freshReads;
    }

    @Override
    public boolean awaitFlush(Runnable released) {
        if (!settings().fsyncPolicy().syncFlushes()) {
            return false;
        }
        barriers.add(applier.applied(), released);
        return true;
    }

    @Override
    public void awaitBarrier(Runnable released) {
        barriers.add(applier.applied(), released);
    }

    /** The acknowledged writes that a power loss of all servers could lose now. */
    public Exposure exposure() {
        return barriers.exposure();
    }

    // ---- the core's turn

    @Override
    public void offer() {
        freshReads.look();
        if (incarnation.isInTransition() || incarnation.isLive() && view.record() == null) {
            return; // earlier batches may have to be sent again first, or their clients are about to be dropped
        }
        EnsembleMember core = incarnation.core();
        while (own.hasNext() && core.mayTakeMore() && !view.zxidsAreUsedUp(own.inFlightCount(), core)) {
            core.submit(own.takeNext());
        }
    }

    @Override
    public boolean isReadyFor(Effect effect) {
        if (effect instanceof Effect.Deliver deliver) {
            awaitsCheckpoint = !applier.isInSlot() && medium.mustCheckpointFirst();
            return applier.isInSlot() || !held.holds(deliver.slot()) && !awaitsCheckpoint;
        }
        if (!(effect instanceof Effect.BeginView begin && begin.fromDisk())) {
            return true;
        }
        if (!begin.keepsClients() || !view.servesOutside()) {
            own.drop();
            view.endServingOutside();
        }
        return replay.isDone(begin.view(), incarnation::scheduleTurn);
    }

    @Override
    public void perform(Effect effect) {
        if (effect instanceof Effect.BeginView begin) {
            if (begin.fromDisk()) {
                own.beginMembership();
            }
            own.setMayStandBy(begin.keepsClients() && begin.view().voters().size() > 1);
            settings.enter(begin.view());
            view.begin(begin.view(), incarnation.core().self());
            medium.setIncarnation(incarnation, begin.view());
            followed.drop();
        } else if (effect instanceof Effect.Standby standby) {
            standBy(standby.view());
        } else if (effect instanceof Effect.FollowView follow) {
            settings.enter(follow.view());
            follow(follow.view());
        } else if (effect instanceof Effect.StandsIn standsIn) {
            settings.enter(standsIn.view());
            view.standsIn(standsIn.view(), incarnation.core().self(), resources.isObserver());
        } else if (effect instanceof Effect.FetchState) {
            own.drop(); // what of it is in the state to be copied, nobody can tell
        } else if (effect instanceof Effect.FlushedEverywhere everywhere) {
            barriers.release(Position.of(everywhere.viewId(), everywhere.upTo()));
        } else if (effect instanceof Effect.CutOff cut) {
            view.cutOff(cut.value(), resources.isObserver());
        } else {
            throw new IllegalArgumentException("unexpected effect for the replica: " + effect);
        }
    }

    private void standBy(ViewRecord next) {
        Position at = applier.applied();
        own.nameOrigin(incarnation.core().self().incarnation());
        medium.setIncarnation(incarnation, null);
        log.execute(MemberLog::flushAll, () -> medium.flushed(at)); // a checkpoint may be waiting for that
        followed.beginAt(at);
        view.standBy(next, incarnation.core().self());
        departure.left();
    }

    private void answerClients() {
        freshReads.look();
        afterDelivery.run();
    }

    @Override
    public void rests() {
        freshReads.servedBehind();
    }

    @Override
    public void turnDone() {
        long applied = loop.nanoTime();
        if (delivering) {
            delivering = false;
            metrics.stats.deliveryEnded();
            metrics.apply.update(applied - deliveryNanos, TimeUnit.NANOSECONDS);
        }
        serveAwaitingWhole();
        answerClients();
        metrics.reply.update(loop.nanoTime() - applied, TimeUnit.NANOSECONDS);
        if (!stopping) {
            log.takeHeldBack();
            medium.workOff(applier.applied());
            lookAtMembership();
        }
        view.zxidsAreUsedUp(own.inFlightCount(), incarnation.core());
        followed.flush();
        if (own.hasNext()) {
            incarnation.scheduleTurn(); // it may have waited for what is applied now
        }
    }

    @Override
    public boolean deliver(Slot slot, boolean isOwn, Turn turn) {
        if (!delivering) {
            delivering = true;
            beforeDelivery.run();
            deliveryNanos = loop.nanoTime();
            deliveryMillis = clock.timeMillis();
        }
        if (!applier.isInSlot()) {
            applier.begin(slot, isOwn ? own.delivered(slot) : null);
            clock.onStamp(BatchReader.timeMillisOf(slot.payload()), deliveryMillis);
        }
        boolean whole = applier.goOn(turn);
        own.interrupted(applier.ownSlot());
        if (whole) {
            metrics.stats.applied(slot.payload(), isOwn, view.record() != null, deliveryMillis);
            delivered(slot);
        } else {
            applier.outputLeaves();
        }
        return whole;
    }

    private void startPostponedBarrier() {
        barriers.postponedFsyncStarts();
        if (!stopping && !incarnation.isOver()) {
            incarnation.barrier(applier.applied());
            incarnation.scheduleTurn();
        }
    }

    private void delivered(Slot slot) {
        freshReads.applied(slot.position());
        if (barriers.isDue(applier.sawSync())) {
            incarnation.barrier(slot.position());
        }
        medium.applied(slot.payload().length);
        if (view.record() == null) {
            barriers.followed(slot);
        }
        if (view.record() == null && !resources.isObserver()) {
            followed.add(slot);
        }
    }

    /** Requests, of clients or read from the log, may have changed who belongs to the ensemble. */
    private void lookAtMembership() {
        Membership now = state.membership();
        ViewRecord decided = incarnation.core().decided();
        boolean changed = now.version() != membership.version();
        if (applier.isInSlot() || !changed && decided == roleSeenIn) {
            return;
        }
        membership = now;
        roleSeenIn = decided;
        if (changed) {
            incarnation.core().adopt(resources.adopt(now));
        }
        if (!incarnation.isLive() && resources.hasOtherRole(decided)) {
            changeRole();
        }
    }

    private void follow(ViewRecord next) {
        view.follow(next, incarnation.core().self(), resources.isObserver());
        if (!resources.isObserver()) {
            followed.add(next);
        }
    }

    /** The state of another server has come, and stands at {@code at}: everything begins again with it. */
    private void startOver(Position at, LostWrites before) {
        int exclusions = incarnation.core().exclusions();
        LOG.info("Received the state of another server, as of {}: reinitializing with it", at);
        leaveForGood();
        lostWrites.addAll(before);
        byte[] lost = lostWrites.encode();
        log.execute(held -> {
            held.putRecord(LostWrites.RECORD, lost);
            held.beginCopy(at);
            resources.startOver(exclusions);
        });
    }

    /** As a restart does, which finds out what of this server's disk is of use. */
    private void startOver() {
        int exclusions = incarnation.core().exclusions();
        leaveForGood();
        log.execute(held -> resources.startOver(exclusions));
    }

    /** An observer's state goes on without its log: that is to know from where on, or it looks like an older copy when it is used again. */
    private void changeRole() {
        LOG.info("This server's role has changed between voter and observer: reinitializing in the new role");
        int exclusions = incarnation.core().exclusions();
        Position stands = medium.durableState();
        leaveForGood();
        log.execute(held -> {
            FollowedCopy.goOn(held, stands);
            resources.startOver(exclusions);
        });
    }

    private void leaveForGood() {
        incarnation.end();
        replay.end();
        view.leave();
    }

    // ---- the log

    @Override
    public boolean secure(List<Effect> slots) {
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = ((Effect.Secure) slots.get(i)).slot();
            if (!own.sent(slot)) {
                long nowMillis = clock.timeMillis();
                metrics.stats.received(slot.payload(), nowMillis);
                clock.onStamp(BatchReader.timeMillisOf(slot.payload()), nowMillis); // its client may write here before it is applied
            }
        }
        freshReads.received(slots);
        barriers.received(slots, view.record() == null ? 0 : view.record().viewId());
        lone.noteArrived(slots, view.rank(), loop.nanoTime());
        // Where nobody is to be served while a write is flushed, two changes of thread would only cost a third of a flush. Peers
        // are to be served always: without a word for as long as a disk may stand still, this server would be given up.
        return log.secure(slots, view.isAlone() && quiet.getAsBoolean());
    }

    @Override
    public void told(Row row) {
        freshReads.told(row);
    }

    @Override
    public boolean takesFeeds() {
        return !incarnation.isBehind() && !medium.isBehind() && !followed.isBehind() && !held.isHolding();
    }

    @Override
    public void addToLog(List<Effect> effects) {
        for (int i = 0; i < effects.size(); i++) {
            if (effects.get(i) instanceof Effect.Flush flush) {
                medium.flushAsked(Position.of(flush.viewId(), flush.upTo()), incarnation.stableBytes());
            }
        }
        log.add(effects);
    }

    @Override
    public void onSecured(List<Effect> slots) {
        incarnation.secured(slots);
    }

    @Override
    public void onLogDone(List<Effect> effects) {
        incarnation.logDone(effects);
        medium.logMoved();
        incarnation.turn();
    }

    @Override
    public void logDone(Effect effect) {
        if (effect instanceof Effect.Secure secure) {
            if (secure.slot().position().rank() == view.rank()) {
                own.secured(secure.slot().position());
            }
        } else if (effect instanceof Effect.Flush flush) {
            medium.flushed(Position.of(flush.viewId(), flush.upTo()));
        } else if (effect instanceof Effect.Install install) {
            medium.flushed(CurrentView.endOf(install.view().viewId() - 1));
            useInstalled(install.view());
            followed.installed();
        }
    }

    /** Begins to bring the state on the medium to where it stands now, unless that is being done. It is also done now and then. */
    public void checkpoint() {
        if (applier.isInSlot()) {
            whenWhole(this::checkpoint);
        } else if (!stopping) { // timers run on until the event loop ends, which is after the threads they need
            medium.checkpoint(applier.applied());
        }
    }

    private void compareDigests() {
        if (!comparisonDue) {
            comparisonDue = true;
            whenWhole(() -> {
                comparisonDue = false;
                if (!stopping && !incarnation.isOver()) {
                    digests.tick(applier.applied());
                }
            });
        }
    }

    // ---- the end

    @Override
    public void excluded(Effect.Excluded effect) {
        LOG.warn("Removed from view {}: disconnecting clients and rejoining", effect.view().viewId());
        medium.setIncarnation(incarnation, null);
        dropClients();
        if (resources.hasOtherRole(effect.view())) {
            changeRole();
            return;
        }
        log.reopen(found -> log.execute(held -> {
            held.flushAll();
            loop.execute(fatal.guard("new incarnation", () -> checkpointThenBegin(found, effect.exclusions())));
        }));
    }

    private void dropClients() {
        own.drop();
        barriers.drop();
        delivering = false;
        view.leave();
    }

    /** What has thrown {@code cause} may have left anything half done: this replica, and with it the process, is at its end. */
    public void fail(String what, Throwable cause) {
        fatal.onFatal(what, cause);
    }

    private void abandon() {
        stopping = true;
        if (incarnation != null) {
            incarnation.end();
            replay.end();
            dropClients();
        }
    }

    /** What comes from others is kept beside the log from where the state on the medium stands: that must be here. */
    private void checkpointThenBegin(Recovered found, int exclusions) {
        if (!stopping) {
            medium.bringTo(applier.applied(), () -> {
                if (!stopping) {
                    Incarnation begun = newIncarnation(found);
                    begun.core().setExclusions(exclusions);
                    begin(begun, resources.connect(begun.core(), begun));
                }
            });
        }
    }

    /**
     * Leaves the view before a planned stop, if the view can do without this server. Requests in flight are then completed through
     * another member. {@code done} runs once: when this server has left, cannot leave, or has waited for too long.
     */
    public void leave(Runnable done) {
        departure.begin(!incarnation.isOver() && incarnation.core().leave(), done);
        incarnation.scheduleTurn();
    }

    /**
     * Ends the replica: what was submitted is secured and, as far as the others let it, applied; a last checkpoint is written,
     * the threads end. Called from outside the event loop, after the door has closed.
     */
    public void stop() throws InterruptedException {
        onLoop(() -> {
            incarnation.turnToTheEnd();
            log.stopGathering();
            stopping = true;
        });
        log.settle();
        onLoop(() -> {
            incarnation.turnToTheEnd();
            incarnation.end();
            replay.end();
            log.dropHeldBack();
            medium.end();
        });
        // As the stable prefix: a restart that has lost its tails keeps no more, and the state must not be ahead of it.
        Position end = applier.applied();
        log.execute(held -> held.flush(end.viewId(), end.index() < 0 ? Order.NONE : Order.of(end.index(), end.rank())));
        boolean logIsWhole = log.close();
        medium.stop();
        if (logIsWhole && !fatal.hasFailed() && !applier.isInSlot()) { // else the state could get ahead of it, or hold half a slot
            onLoop(() -> medium.writeLast(applier.applied()));
        }
    }

    /** Runs {@code task}, behind what has come to the event loop before, and waits. */
    private void onLoop(Runnable task) {
        loop.runAndWait(fatal.guard("shutdown", task));
    }
}
