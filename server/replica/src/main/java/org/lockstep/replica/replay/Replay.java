package org.lockstep.replica.replay;

import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.checkpoint.Backlog;
import org.lockstep.replica.checkpoint.Checkpoints;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.fetch.FetchQueue;
import org.lockstep.replica.fetch.SlotFetches;
import org.lockstep.replica.intake.RequestIntake;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.stats.ReplicaStats;
import org.lockstep.state.BatchReader;
import org.lockstep.state.machine.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the state up to the base of a view that begins from the disk. The log thread reads a part at a time, the main event loop
 * applies it: so peers are served meanwhile however slow the disk is, and when the heap would fill the state goes to the medium
 * first.
 *
 * <p>On the main event loop.
 */
public final class Replay {
    private static final Logger LOG = LoggerFactory.getLogger(Replay.class);
    private static final int PART_BYTES = 1 << 20;
    /** A delete takes about 32 bytes of the log, and can make a checkpoint copy 8 KiB. */
    private static final int DISK_BYTES_PER_LOG_BYTE = 256;
    /** Memory is checked this often while recursive removals fill the share of changes. */
    private static final int REMOVAL_STEPS = 4;

    private final MainLoop loop;
    private final LogSide log;
    private final StateMachine state;
    private final Applier applier;
    private final Checkpoints checkpoints;
    private final Backlog backlog;
    private final HeldRequest held;
    private final FetchQueue.Readers readers;
    private final RequestIntake clients;
    private final Runnable stateForgotten;
    private final FatalHandler fatal;
    private final ReplicaStats stats;
    private final RemovalScan removals;
    private long startNanos;
    private long requestCount;
    private int slotCount;
    private LogRange waiting;
    /** For the slots of {@link #base}. */
    private SlotFetches fetches;
    private ViewRecord base;
    private Position readUpTo;
    private boolean reading;
    private Runnable done;

    /** @param stateForgotten runs when the state holds what the base lacks, after a restart that lost a tail */
    public Replay(MainLoop loop, LogSide log, StateMachine state, Applier applier, Checkpoints checkpoints, HeldRequest held,
            FetchQueue.Readers readers, RequestIntake clients, Runnable stateForgotten, ReplicaStats stats, FatalHandler fatal) {
        this.stats = stats;
        this.clients = clients;
        this.readers = readers;
        this.loop = loop;
        this.stateForgotten = stateForgotten;
        this.log = log;
        this.state = state;
        this.removals = new RemovalScan(session -> state.ephemeralsOf(session).size());
        this.applier = applier;
        this.checkpoints = checkpoints;
        this.backlog = checkpoints.backlog();
        this.held = held;
        this.fatal = fatal;
    }

    public boolean isUnderWay() {
        return done != null;
    }

    /** Whether everything before {@code view}, which is installed, is applied; if not, it will be, and {@code then} runs. */
    public boolean isDone(ViewRecord view, Runnable then) {
        if (base != view) {
            base = view;
            fetches = new SlotFetches(loop, state, readers, this::goOn);
            startNanos = loop.nanoTime();
            requestCount = 0;
            readUpTo = applier.applied();
            done = then;
            goOn();
        }
        return done == null;
    }

    /** This incarnation is over. */
    public void end() {
        base = null;
        done = null;
        waiting = null;
        if (fetches != null) {
            fetches.close();
        }
    }

    /** Reads the next part if there is room for it; to be called when there may be. */
    public void goOn() {
        if (done == null || reading || backlog.isBehind()) {
            return;
        }
        reading = true;
        if (waiting != null) {
            LogRange part = waiting;
            waiting = null;
            onRead(part);
            return;
        }
        Position after = readUpTo;
        long viewId = base.viewId();
        int ranks = base.members().size();
        boolean isAlone = base.voters().size() == 1;
        int partBytes = (int) Math.min(PART_BYTES, backlog.diskBudgetBytes() / DISK_BYTES_PER_LOG_BYTE);
        log.execute(opened -> {
            boolean reaches = opened.reachesBackTo(after);
            if (!reaches && isAlone) {
                throw new LogDamagedException("the state is at " + after + ", which is not a position in the log; restore a backup, "
                        + "or run zkServer.sh recover to keep what is intact");
            }
            LogRange part = reaches ? opened.read(after, viewId, Trim.nothing(ranks), partBytes) : null;
            loop.execute(() -> fetchAndApply(part));
        });
    }

    private void fetchAndApply(LogRange part) {
        if (done != null && part != null) {
            part.slots().forEach(fetches::add);
        }
        onRead(part);
    }

    private void onRead(LogRange part) {
        reading = false;
        if (done == null) {
            return;
        }
        if (part == null) {
            LOG.warn("The state is at {}, which is not part of the history of view {}: the state will be replaced",
                    readUpTo, base.viewId());
            stateForgotten.run();
            return;
        }
        if (!fetches.isIdle()) {
            waiting = part;
            return;
        }
        boolean mayRemove = state.options().keeperExtensions() || !part.views().isEmpty() || backlog.ephemeralsMayFillHeap();
        int step = mayRemove ? removals.slotsPerStep(part.slots(), backlog.changedBytesMax() / REMOVAL_STEPS) : part.slots().size();
        int free = 0;
        while (free < step && !held.holds(part.slots().get(free))) {
            free++;
        }
        try {
            if (free < part.slots().size()) {
                // The others may hold what comes before: they are to hear that this server has got past it.
                LogRange first = part.first(free);
                apply(first);
                waiting = part.behind(first);
                checkpoints.workOff();
                if (free == step) {
                    loop.execute(this::goOn);
                }
                return;
            }
            apply(part);
            if (part.slots().isEmpty()) {
                finish();
            } else {
                checkpoints.workOff();
                goOn();
            }
        } catch (RuntimeException e) {
            fatal.onFatal("replaying the log failed", e);
        }
    }

    private void apply(LogRange part) {
        clients.answerAfter(() -> part.forEach(applier::view, slot -> {
            applier.slot(slot, clients.awaiting(slot));
            checkpoints.applied(slot.payload().length);
            slotCount++;
            requestCount += BatchReader.countOf(slot.payload());
        }));
        readUpTo = part.last();
    }

    private void finish() {
        LOG.info("Recovered {} znodes; replayed {} slots of the log{}", state.nodeCount(), slotCount,
                applier.applied().equals(Position.START) ? "" : ", up to " + applier.applied());
        slotCount = 0;
        stats.replayedRequests.update(requestCount);
        stats.replayNanos.update(loop.nanoTime() - startNanos);
        Runnable then = done;
        done = null;
        log.takeHeldBack();
        then.run();
    }
}
