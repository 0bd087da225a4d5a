package org.lockstep.ensemble.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Input.CarryOver;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.ensemble.core.member.PlantedBug;

/** One server: a process that runs the core, its disk, its clock, its clients' requests. */
final class SimNode {
    private static final int BATCH_MAX = 4;
    /** An observer's batch takes longer on its way. */
    private static final int OBSERVER_BATCH_MAX = 16;

    private final Simulation simulation;
    private final SimConfig config;
    private final int serverId;
    private SimDisk disk;
    private SimDisk backup;
    private long incarnations;
    private long disks;
    private MemberId self;
    private EnsembleMember core;
    private long process;
    private CarryOver carried = CarryOver.NONE;
    private Input.LowDisk lowDisk = new Input.LowDisk(false, false);
    private boolean dead;
    private boolean skipsCheckpoints;
    /** Whether it has clients outside the view, which it serves or holds. */
    private boolean servesOutside;
    private long clockOffset;
    private double slew;
    private long tickAt;
    private long ticks;
    private boolean hasTicked;
    private long startedAt;
    private long clock;
    private long pausedUntil;
    private long skipsFeedsUntil;
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
    private final DiskQueue queue;
    private History applied = History.EMPTY;
    /** Where the state stood at the start, if it had already begun a later view. */
    private History endOfView;
    private final ArrayDeque<Long> inbox = new ArrayDeque<>();
    private final List<Barrier> barriers = new ArrayList<>();
    private final ArrayDeque<byte[]> submitted = new ArrayDeque<>();
    private final SimFollowing following;
    private SimReads reads;
    private SimRoster roster = new SimRoster();

    private record Barrier(long viewId, long order, History at, long request) {}

    SimNode(Simulation simulation, SimConfig config, int serverId) {
        this.simulation = simulation;
        this.config = config;
        this.serverId = serverId;
        this.queue = new DiskQueue(simulation, config, this);
        this.following = new SimFollowing(simulation, this);
        newDisk();
    }

    private void newDisk() {
        disks++;
        disk = new SimDisk(new UUID(serverId, disks), config.policy().isLazy(), config.bug());
    }

    int serverId() {
        return serverId;
    }

    MemberId self() {
        return self;
    }

    SimDisk disk() {
        return disk;
    }

    boolean isUp() {
        return core != null;
    }

    History applied() {
        return applied;
    }

    ViewRecord view() {
        return core == null ? null : core.status().view();
    }

    ViewRecord decided() {
        return core.status().decided();
    }

    long pauseMillisBefore(long viewId) {
        return core.pauses().millisBefore(viewId);
    }

    /** Whether it serves clients, as a member or as an observer. */
    boolean serves() {
        return core != null && core.status().serves();
    }

    /** The process ends and never comes back. */
    void die() {
        kill(false);
        dead = true;
    }

    void stickDisk() {
        queue.stick();
    }

    void setFsyncNanos(long nanos) {
        queue.setFsyncNanos(nanos);
    }

    /** Holds for later processes too. */
    void setLowDisk(boolean leavesView, boolean stopsFollowing) {
        lowDisk = new Input.LowDisk(leavesView, stopsFollowing);
        input(process, mine -> mine.handle(lowDisk));
    }

    void setWarmingUp(boolean active) {
        input(process, mine -> mine.handle(new Input.WarmingUp(active)));
    }

    /** Why it has its role; empty while it is down. */
    String cause() {
        return core == null || !core.isRunning() ? "" : core.cause();
    }

    boolean hasSlowDisk() {
        return queue.isAlwaysSlow();
    }

    /** From now on its state on disk stays as it is, so it cannot reveal what a log has lost. */
    void skipCheckpoints() {
        skipsCheckpoints = true;
    }

    void hangFlushes() {
        queue.hangFlushes();
    }

    void start() {
        if (core != null || dead) {
            return;
        }
        incarnations++;
        process++;
        self = new MemberId(serverId, disk.diskId, incarnations);
        EnsembleOptions options = simulation.settings().options(serverId);
        disk.configure(options.policy());
        core = new EnsembleMember(self, options, disk.recover());
        simulation.settings().configure(serverId, core);
        core.handle(carried);
        core.handle(disk.describe());
        core.handle(lowDisk);
        if (config.endNanos() != 0 && config.seed() % 13 == 0) {
            core.handle(new Input.SteadyHeartbeat());
        }
        if (config.changesVoters() && disks > 1) {
            // Its configuration may be outdated. A server remembers its ensemble outside the disk (FoundingGuard).
            core.handle(new Input.HoldFirstView(true));
        }
        if (core.status().decided() != null) {
            simulation.checker().onDecided(core.status().decided(), simulation); // who was alone has told nobody
        }
        applied = disk.state().lastSlot();
        endOfView = disk.state() == applied ? null : applied;
        adoptRoster();
        reads = new SimReads(simulation, this, config.bug());
        simulation.trace(serverId, "starts", self.incarnation());
        simulation.network().started(serverId);
        clock = readClock();
        startedAt = clock - carried.waitedNanos();
        carried = CarryOver.NONE;
        tickAt = Long.MAX_VALUE;
        hasTicked = false;
        scheduleTick(1);
    }

    /** The newest of the order that the state has. */
    private void adoptRoster() {
        roster = config.changesVoters() ? SimRoster.at(applied) : roster;
        if (roster.newest() != null) {
            core.handle(new Input.Adopt(roster.newest()));
        }
    }

    /** Like a server, this ticks the core only when it asks for that. */
    private void scheduleTick(long nanos) {
        long at = simulation.now() + nanos;
        long mine = process;
        if (at < tickAt) {
            tickAt = at;
            simulation.after(nanos, () -> tick(mine, at));
        }
    }

    private void tick(long ofProcess, long at) {
        if (ofProcess != process || at != tickAt) {
            return;
        }
        whenAwake(() -> {
            tickAt = Long.MAX_VALUE;
            if (!hasTicked || readClock() >= core.nextTickAt()) {
                hasTicked = true;
                ticks++;
                core.tick(readClock());
            }
            perform();
        });
    }

    /** How often the processes of this server have ticked. */
    long ticks() {
        return ticks;
    }

    private void advance() {
        clock = Math.max(clock, readClock());
        core.advance(readClock());
    }

    /** Runs now, or when the pause is over; not at all once the process is dead. */
    private void whenAwake(Runnable action) {
        if (core == null) {
            return;
        }
        if (simulation.now() < pausedUntil) {
            deferred.add(action);
            return;
        }
        advance();
        action.run();
    }

    void pause(long nanos) {
        if (core == null || simulation.now() < pausedUntil) {
            return;
        }
        pausedUntil = simulation.now() + nanos;
        long mine = process;
        simulation.after(nanos, () -> runDeferred(mine));
    }

    private void runDeferred(long ofProcess) {
        while (ofProcess == process && core != null && !deferred.isEmpty()) {
            advance();
            deferred.poll().run();
        }
    }

    void freeze() {
        pausedUntil = Long.MAX_VALUE;
    }

    void thaw() {
        pausedUntil = 0;
        runDeferred(process);
    }

    boolean isStaging() {
        return queue.staging().findAny().isPresent();
    }

    void jumpClock(long nanos) {
        clockOffset += nanos;
    }

    /** From now on the clock gains this share of the time that passes, or loses it if that is negative. */
    void slewClock(double share) {
        long before = readClock();
        slew = share;
        clockOffset += before - readClock();
    }

    private long readClock() {
        return simulation.now() + (long) (simulation.now() * slew) + clockOffset;
    }

    void slowDown(int factor) {
        queue.slowDown(factor);
    }

    /** The process ends at once; what its disk was doing is done or not. */
    void kill(boolean powerLoss) {
        if (core != null) {
            simulation.trace(serverId, powerLoss ? "loses power" : "is killed", self.incarnation());
            core = null;
            process++;
            simulation.network().died(serverId);
            queue.crash(disk);
        }
        deferred.clear();
        if (reads != null) {
            reads.drop();
        }
        pausedUntil = 0;
        servesOutside = false;
        applied = History.EMPTY;
        dropClients();
        if (powerLoss) {
            disk.losePower(simulation.random());
        }
    }

    /** The end of an orderly stop. */
    void stop() {
        ViewRecord decided = core == null ? null : core.status().decided();
        kill(false);
        if (decided != null && decided.memberOf(self) != null) {
            disk.markClosed(self);
        }
    }

    private void dropClients() {
        inbox.clear();
        barriers.clear();
        submitted.clear();
        simulation.clients().dropped(serverId);
    }

    void wipe() {
        kill(true);
        newDisk();
    }

    void cloneDiskOf(SimNode original) {
        kill(true);
        disk = original.disk.copy();
    }

    void planViewChange() {
        if (core != null) {
            input(process, mine -> mine.handle(new Input.PlanViewChange()));
        }
    }

    /** Like a server, this advances the clock only in the turn that follows the input. */
    void handle(Input input) {
        core.handle(input);
        whenAwake(this::perform);
    }

    void receive(MemberId from, Message message) {
        whenAwake(() -> {
            simulation.traceMessage(from.serverId(), serverId, message);
            if (message instanceof Message.Promise promise) {
                simulation.checker().onPromiseReceived(from, promise);
            }
            if (message instanceof Message.Feed feed && skipsFeed()) {
                core.handle(new Input.SkippedFeed(from, feed)); // as a server does that is behind with applying
            } else {
                core.message(from, message, readClock());
            }
            perform();
        });
    }

    private boolean skipsFeed() {
        return simulation.now() < skipsFeedsUntil
                || config.hasStandby() && simulation.now() < config.calmNanos() && simulation.random().nextInt(20) == 0;
    }

    void skipFeedsFor(long nanos) {
        skipsFeedsUntil = simulation.now() + nanos;
    }

    void connection(int peer, boolean up) {
        whenAwake(() -> {
            core.handle(new Input.Connection(peer, up));
            perform();
        });
    }

    void processGone(MemberId dead) {
        whenAwake(() -> {
            core.handle(new Input.ProcessGone(dead));
            perform();
        });
    }

    /** Something from outside that concerns the process {@code ofProcess}, if it still is there. */
    void input(long ofProcess, Consumer<EnsembleMember> input) {
        if (ofProcess == process) {
            whenAwake(() -> {
                input.accept(core);
                perform();
            });
        }
    }

    /** A joiner gets what follows its own position, or else copies the state. */
    private void stage(Message.Transfer transfer) {
        ViewRecord value = transfer.value();
        SimDisk.Content content = (SimDisk.Content) transfer.content();
        if (self.equals(value.source())) {
            content = copied(value);
        } else if (content.reachesBackTo(applied.position())) {
            content = new SimDisk.Content(applied.continuedBy(content.history()), content.from());
        } else {
            following.fetchToJoin(value.source().serverId(), process);
            return;
        }
        queue.add(new Effect.Stage(new Message.Transfer(transfer.ballot(), transfer.attempt(), value, content)), process);
    }

    /** The process begins again with a state that it has copied. */
    void startOver(History copied) {
        simulation.checker().onStateReplaced(self, applied, copied);
        carried = core.carryOver();
        kill(false);
        disk.replaceState(copied);
        simulation.after(SimConfig.MILLI, this::start);
    }

    long process() {
        return process;
    }

    boolean takesRequests() {
        return core != null && (core.status().view() != null || core.status().serves()) && simulation.now() >= pausedUntil;
    }

    /** Whether its clients' reads may be answered now. Asks for a lease if one is needed. */
    boolean mayRead() {
        if (core != null && core.wantLease(readClock())) {
            long mine = process;
            simulation.after(1, () -> input(mine, unchanged -> { }));
        }
        return core != null && core.mayRead(readClock());
    }

    /**
     * A client reads. What waits at a socket while the process stands still may be read before anything that its peers have sent.
     */
    void read(int path, Position floor) {
        if (core == null || core.status().view() == null) {
            return;
        }
        if (simulation.now() < pausedUntil) {
            deferred.addFirst(() -> reads.read(path, floor));
        } else {
            reads.read(path, floor);
        }
    }

    /** Whether a read waits since before {@code time}. */
    boolean readsWaitSince(long time) {
        return core != null && reads.waitSince(time);
    }

    void request(long request) {
        inbox.add(request);
        if (core != null && simulation.now() >= pausedUntil) {
            advance();
        }
        pump();
    }

    private void pump() {
        boolean any = false;
        while (core != null && !inbox.isEmpty() && core.mayTakeMore()) {
            List<Long> batch = new ArrayList<>();
            while (!inbox.isEmpty() && batch.size() < (core.status().view() == null ? OBSERVER_BATCH_MAX : BATCH_MAX)) {
                batch.add(inbox.poll());
            }
            byte[] payload = Payload.encode(batch);
            submitted.add(payload);
            core.submit(payload);
            any = true;
        }
        if (any) {
            performOnce();
        }
    }

    /** {@code durable}: the slot stands in the page cache. */
    void written(long ofProcess, Slot slot) {
        if (ofProcess == process) {
            disk.write(slot);
            whenAwake(() -> {
                core.secured(slot.position());
                perform();
            });
        }
    }

    /** An older copy of the disk takes its place; false when there is none. */
    boolean revertDisk() {
        if (backup == null || !backup.diskId.equals(disk.diskId)) {
            return false;
        }
        disk = backup.copy();
        return true;
    }

    /** The process ends, and the next one finds {@code copy} in place of its disk. */
    void restoreDisk(SimDisk copy) {
        kill(false);
        disk = copy;
        simulation.checker().forgets(disk.diskId);
    }

    /** What the disk has done in one go is reported to the process, if it is still the one that asked. */
    void diskDone(long ofProcess, List<Effect> effects) {
        if (ofProcess != process) {
            return;
        }
        if (effects.get(0) instanceof Effect.Install install) {
            simulation.checker().onDecided(install.view(), simulation); // who is alone tells nobody
            simulation.checker().onInstalled(serverId, install.view(), disk.base());
            if (!install.view().keepsEverything() && self.equals(install.view().source()) && !applied.isPrefixOf(disk.base())) {
                throw new SimulationFailure(self + " is the source of view " + install.view().viewId() + ", but has passed its cut");
            }
        }
        whenAwake(() -> {
            effects.forEach(this::report);
            perform();
        });
    }

    private void report(Effect effect) {
        if (effect instanceof Effect.Secure secure && disk.isLazy()) {
            core.secured(secure.slot().position());
        } else if (effect instanceof Effect.Store store) {
            queue.recordStored(store.recordNumber());
            core.logDone(store);
        } else if (effect instanceof Effect.Install install) {
            queue.recordStored(install.recordNumber());
            core.logDone(install);
        } else if (effect instanceof Effect.Log done) {
            core.logDone(done);
        } else if (effect instanceof Effect.Stage stage) {
            core.handle(new Input.Staged(stage.transfer()));
        }
    }

    private void perform() {
        performOnce();
        pump();
    }

    private void performOnce() {
        if (core == null) {
            return;
        }
        EnsembleMember mine = core;
        mine.endTurn();
        for (int i = 0; i < mine.effects().size() && core == mine; i++) {
            perform(mine.effects().get(i));
        }
        mine.effects().clear();
        reads.look();
        if (core == mine && hasTicked) {
            scheduleTick(Math.max(1, (long) ((mine.nextTickAt() - readClock()) / (1 + slew))));
        }
    }

    private void perform(Effect effect) {
        if (effect instanceof Effect.Send send) {
            queue.sendAfter(send);
        } else if (effect instanceof Effect.Deliver deliver) {
            deliver(deliver);
        } else if (effect instanceof Effect.OweRows owed) {
            oweRows(process, owed.delayNanos());
        } else if (effect instanceof Effect.BeginView begin) {
            beginView(begin);
        } else if (effect instanceof Effect.FlushedEverywhere flushed) {
            completeBarriers(flushed.viewId(), flushed.upTo());
        } else if (effect instanceof Effect.FollowView follow) {
            followView(follow.view());
        } else if (effect instanceof Effect.StandsIn standsIn) {
            checkStandsIn(standsIn.view());
        } else if (effect instanceof Effect.FetchState fetch) {
            submitted.clear();
            following.fetch(fetch, process);
        } else if (effect instanceof Effect.StopFetching) {
            following.end();
        } else if (effect instanceof Effect.ReadLog read) {
            following.read(read, process);
        } else if (effect instanceof Effect.ReadMissing read) {
            List<Slot> missing = disk.missing(read.lacking(), 1 + simulation.random().nextInt(5));
            long mine = process;
            simulation.after(SimConfig.MILLI,
                    () -> input(mine, member -> member.handle(new Input.MissingRead(read.serverId(), read.lacking(), missing))));
        } else if (effect instanceof Effect.SendTransfer transfer) {
            sendTransfer(transfer);
        } else if (effect instanceof Effect.Stage stage) {
            stage(stage.transfer());
        } else if (effect instanceof Effect.RoleChanged change) {
            changeRole(change);
        } else if (effect instanceof Effect.Peers) {
            simulation.trace(serverId, "knows others", 0); // whom a message does not concern drops it
        } else if (effect instanceof Effect.Note note) {
            simulation.traceNote(serverId, note.text());
        } else {
            if (effect instanceof Effect.Secure) {
                reads.received(effect);
            }
            boolean skipped = effect instanceof Effect.FlushAll && config.bug() == PlantedBug.SOURCE_NOT_FLUSHED
                    && core.status().view() == null;
            queue.add(skipped ? new Effect.Flush(-1, Order.NONE) : effect, process);
            if (skipped) {
                queue.addReport(effect, process);
            }
        }
        simulation.maybeCrash(this, effect);
    }

    private void oweRows(long ofProcess, long delayNanos) {
        simulation.after(delayNanos, () -> {
            if (ofProcess == process && core != null) {
                whenAwake(() -> {
                    core.handle(new Input.PayRows());
                    perform();
                });
            }
        });
    }

    /** A message leaves the process. */
    void sendNow(Effect.Send send) {
        if (send.message() instanceof Message.RowUpdate update) {
            reads.told(update.row());
            simulation.checker().onRow(self, update.row());
        } else if (send.message() instanceof Message.Promise promise) {
            simulation.checker().onPromise(self, promise);
        } else if (send.message() instanceof Message.Decided news) {
            simulation.checker().onDecided(news.view(), simulation);
        } else if (send.message() instanceof Message.Accept accept) {
            simulation.checker().onAccept(accept, clock - startedAt);
        } else if (send.message() instanceof Message.Accepted accepted) {
            simulation.checker().onAccepted(self, accepted);
        }
        if (simulation.settings().rollout().passes(serverId, send.serverId(), send.message())) {
            simulation.network().send(serverId, send.serverId(), send.message());
        }
    }

    private void changeRole(Effect.RoleChanged change) {
        Role role = change.role();
        simulation.traceNote(serverId, "is " + role.label() + ": " + change.cause());
        if (role instanceof Role.Excluded) {
            leave();
        } else if (role.losesClients()) {
            if (servesOutside) {
                simulation.clients().dropped(serverId);
            }
            servesOutside = false;
        } else if (change.leavesView()) {
            servesOutside = true;
            simulation.clients().cutOff(serverId, false);
            reads.drop(); // they go through the log now, which the replica's simulator checks
        } else if (role.servesClients() != change.previous().servesClients()) {
            servesOutside |= role.servesClients() && !role.isInView();
            if (!change.joinsView()) {
                reads.drop();
            }
            simulation.clients().cutOff(serverId, !role.servesClients());
        }
    }

    private void leave() {
        carried = core.carryOver();
        if (core.isOutvoted()) {
            simulation.checker().onOutvoted(serverId);
            wipe();
        }
        kill(false);
        simulation.after(SimConfig.MILLI, this::start);
    }

    private void deliver(Effect.Deliver deliver) {
        Slot slot = deliver.slot();
        checkOwn(deliver);
        History next = applied.append(slot);
        requireOpenView(next);
        apply(next);
        disk.noteApplied(next);
        reads.applied(slot);
        if (config.changesVoters() && roster.apply(slot)) {
            core.handle(new Input.Adopt(roster.newest()));
        }
        Position position = slot.position();
        simulation.trace(serverId, "delivers", History.mix(position.viewId() << 40, Order.of(position.index(), position.rank())));
        long order = Order.of(position.index(), position.rank());
        for (long request : Payload.decode(slot.payload())) {
            if (Payload.isBarrier(request)) {
                barriers.add(new Barrier(position.viewId(), order, applied, request));
                core.handle(new Input.Barrier(position.viewId(), order));
            } else if (simulation.clients().acknowledge(serverId, request)) {
                simulation.freshness().tell(Freshness.pathOf(request), position);
                simulation.checker().onAcknowledged(position.viewId(), applied);
            }
        }
    }

    /** A state that has begun a later view would give the slot a zxid of that view. */
    private void requireOpenView(History next) {
        if (applied == endOfView && next.count > applied.count && next.at(applied.count + 1).slot != null) {
            throw new SimulationFailure(self + " mixes two histories: it applies more of a view that it had ended at " + applied.position());
        }
    }

    /** What was submitted here comes back as its own, in order, and nothing else does. */
    private void checkOwn(Effect.Deliver deliver) {
        boolean isNext = !submitted.isEmpty() && Arrays.equals(submitted.peek(), deliver.slot().payload());
        if (isNext != deliver.own()) {
            throw new SimulationFailure(self + " delivers " + deliver.slot().position() + (isNext ? " and does not know it as"
                    : " as") + " its own");
        }
        if (isNext) {
            submitted.poll();
        }
    }

    private void apply(History next) {
        ViewRecord decided = core.status().decided();
        applied = next.appliedIn(decided == null ? 0 : decided.viewId());
        simulation.checker().onDelivered(self, next.position().viewId(), next);
        if (simulation.random().nextInt(20) == 0 && !skipsCheckpoints) {
            checkpoint();
        }
    }

    /** Now and then the state is written, and what the log has before it forgotten. */
    private void checkpoint() {
        if (config.trouble().faults().contains(Fault.LYING_DISK) && (backup == null || simulation.random().nextInt(8) == 0)) {
            backup = disk.copy();
        }
        if (core.status().view() == null) {
            if (!queue.isStoring() && core.effects().list().stream().noneMatch(Effect.Store.class::isInstance)) {
                disk.replaceState(applied);
            }
        } else {
            disk.checkpoint(applied);
            if (disk.isLazy() && applied.slot != null && config.endNanos() != 0 && config.seed() % 3 == 0) {
                core.handle(new Input.RequestFlush(applied.position().viewId(), Order.of(applied.position())));
            }
            if (simulation.random().nextInt(3) == 0) {
                disk.forgetLogBelow(notNeededBelow());
            }
        }
    }

    private void checkStandsIn(ViewRecord view) {
        if (applied.position().viewId() != view.viewId()) {
            throw new SimulationFailure(self + " is at " + applied.position() + ", not in view " + view.viewId());
        }
    }

    /**
     * The log is kept for members whose medium is behind; and for followers, and behind a state that is being copied, as far as
     * there is room: while faults last there is not always any.
     */
    private int notNeededBelow() {
        History at = disk.state();
        while (at.position().compareTo(core.flushedByMembers()) > 0) {
            at = at.before;
        }
        if (simulation.now() < config.calmNanos() && simulation.random().nextInt(3) == 0) {
            return at.count;
        }
        boolean hasRoom = config.hasStandby() || config.endNanos() == 0;
        if (hasRoom && core.status().view().members().size() < core.status().view().voters().size()) {
            return 0; // for the voters that are away
        }
        Position needed = core.neededByFollowers();
        while (needed != null && at.position().compareTo(needed) > 0) {
            at = at.before;
        }
        return Math.min(at.count, following.held());
    }

    /** Somebody copies this server's state as it was checkpointed last, and will ask for what follows. */
    History giveState() {
        following.hold(disk.state().lastSlot().count);
        return disk.state();
    }

    private void followView(ViewRecord view) {
        simulation.trace(serverId, "follows view", view.viewId());
        roster.apply(view);
        apply(applied.append(view));
        completeBarriers(view.viewId(), Order.NONE);
    }

    private void completeBarriers(long viewId, long upTo) {
        while (!barriers.isEmpty() && (barriers.get(0).viewId() < viewId || barriers.get(0).order() <= upTo)) {
            Barrier barrier = barriers.remove(0);
            if (simulation.clients().acknowledge(serverId, barrier.request())) {
                simulation.checker().onAcknowledged(barrier.viewId(), barrier.at());
                simulation.checker().onBarrier(barrier.viewId(), barrier.at());
            }
        }
    }

    private void beginView(Effect.BeginView begin) {
        simulation.trace(serverId, "begins view", begin.view().viewId());
        simulation.settings().checkMember(serverId, begin.view());
        if (begin.fromDisk() && disk.base().at(applied.position()) == null) {
            leave(); // the state does not fit the log, and will be replaced
            return;
        }
        if (begin.fromDisk()) {
            simulation.checker().onStateFollowed(self, applied, disk.base());
            simulation.checker().onInstalled(serverId, begin.view(), applied.continuedBy(disk.base()));
            requireOpenView(disk.base());
            if (servesOutside) {
                keepClients(begin.view().viewId());
            } else {
                dropClients();
            }
            servesOutside = false;
            applied = disk.base();
            adoptRoster();
            reads.viewBegan(begin.view(), applied);
            return;
        }
        applied = applied.append(begin.view());
        roster.apply(begin.view());
        reads.viewBegan(begin.view(), applied);
        if (applied.hash != disk.base().hash) {
            throw new SimulationFailure(self + " begins view " + begin.view().viewId() + " with " + applied.count
                    + " slots applied, its log has " + disk.base().count);
        }
        completeBarriers(begin.view().viewId(), Order.NONE);
    }

    /** Answers what was submitted outside the view and is in its base, and submits the rest again. */
    private void keepClients(long viewId) {
        completeBarriers(viewId, Order.NONE);
        ArrayDeque<History> unapplied = new ArrayDeque<>();
        for (History at = disk.base(); at.count > applied.count; at = at.before) {
            unapplied.addFirst(at);
        }
        for (History at : unapplied) {
            if (at.slot != null && Arrays.equals(submitted.peek(), at.slot.payload())) {
                for (long request : Payload.decode(submitted.poll())) {
                    if (simulation.clients().acknowledge(serverId, request)) {
                        simulation.freshness().tell(Freshness.pathOf(request), at.position());
                        simulation.checker().onAcknowledged(at.position().viewId(), at);
                    }
                }
            }
        }
        submitted.forEach(core::submit);
    }

    boolean hasSpare() {
        return core != null && core.standing().hasSpare();
    }

    Map<Integer, StandbyReason> standbys() {
        return core.standing().standbys();
    }

    /** What this process has applied or staged outside the view, up to {@code cut}. The copy reaches back to the last checkpoint. */
    private SimDisk.Content copied(ViewRecord value) {
        Trim cut = value.trim();
        History at = !value.isRestore() && disk.stagedCut().position().compareTo(applied.position()) > 0 ? disk.stagedCut() : applied;
        while (at.slot != null && !cut.covers(Order.of(at.position()))) {
            at = at.before;
        }
        return new SimDisk.Content(at, Math.min(at.count, disk.state().lastSlot().count));
    }

    private void sendTransfer(Effect.SendTransfer transfer) {
        Message.TransferRequest request = transfer.request();
        Trim cut = request.value().trim();
        if (config.bug() == PlantedBug.TRANSFERS_DELIVERED_PART && view() != null) {
            cut = Trim.upTo(applied.slot == null ? Order.NONE : Order.of(applied.position()), cut.ranks());
        }
        SimDisk.Content content = transfer.fromCopy() ? copied(request.value()) : new SimDisk.Content(disk.sequence(cut), disk.logFrom());
        sendNow(new Effect.Send(request.joinerId(),
                new Message.Transfer(request.ballot(), request.attempt(), request.value(), content), 0));
    }

    /** For messages about what went wrong. */
    @Override
    public String toString() {
        AcceptorRecord record = disk.recover().acceptor();
        return "server " + serverId + (core == null ? " down" : " up as " + self.incarnation()) + ", view "
                + (view() == null ? "none" : view().viewId()) + ", decided "
                + (core == null || core.status().decided() == null ? "none" : core.status().decided().viewId()) + ", installed "
                + (disk.installed() == null ? "none" : disk.installed().viewId()) + ", promised "
                + (record == null ? "none" : record.viewId() + " " + record.promised()) + ", applied " + applied.count;
    }
}
