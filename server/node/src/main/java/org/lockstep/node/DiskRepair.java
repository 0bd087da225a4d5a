package org.lockstep.node;

import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.metrics.Meters;
import org.lockstep.node.host.Platform;
import org.lockstep.node.host.Storage;
import org.lockstep.node.host.StoredState;
import org.lockstep.node.membership.StandaloneGrowth;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.catchup.LogFit;
import org.lockstep.replica.catchup.StableSlots;
import org.lockstep.replica.digest.StateDiffersException;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.machine.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the log and the state, and decides what happens to those that are damaged or do not fit together. A server with
 * peers replaces them and copies the data. A server without peers refuses to start.
 */
@NullMarked
final class DiskRepair {
    private static final Logger LOG = LoggerFactory.getLogger(DiskRepair.class);

    private final Platform platform;
    private final Storage storage;
    private final ServerMembership membership;
    private final DiskOwnership ownership;

    DiskRepair(Platform platform, Storage storage, ServerMembership membership) {
        this.platform = platform;
        this.storage = storage;
        this.membership = membership;
        this.ownership = new DiskOwnership(membership.configured(), storage, platform.owner());
    }

    /**
     * @param lastDecided the newest view that the previous opening knew of
     * @throws CondemnedException if the storage must be opened again
     */
    OpenDisk open(@Nullable ViewRecord lastDecided) {
        long startNanos = platform.loop().nanoTime();
        MemberLog log = openOwnLog();
        LostWrites lostWrites = LostWrites.decode(log.record(LostWrites.RECORD));
        OpenDisk disk = closingOnFailure(log, () -> openWith(log, lostWrites, lastDecided));
        measure("storage.open", startNanos);
        return disk;
    }

    /** Runs a step that reads the state. If it fails, the log is closed, and a damaged state is condemned. */
    <T> T closingOnFailure(MemberLog log, Supplier<T> step) {
        try {
            return step.get();
        } catch (RuntimeException e) {
            log.close();
            throw condemnState(e) ? new CondemnedException(e.getMessage()) : e;
        }
    }

    /** Has the state replaced at the next opening, if this failure calls for that and allows it. Any thread. */
    boolean condemnState(Throwable failure) {
        boolean damage = storage.isDamage(failure) || failure instanceof StateDiffersException;
        return damage && membership.othersHaveState() && storage.condemnState();
    }

    private OpenDisk openWith(MemberLog log, LostWrites lostWrites, @Nullable ViewRecord lastDecided) {
        takeImport(log);
        long startNanos = platform.loop().nanoTime();
        StoredState stored = openState();
        StateMachine state = stored.load();
        measure("state.open", startNanos);

        membership.restore(state.membership(), newestOf(log.recovered().decided(), lastDecided));
        AppliedSlots slots = Positions.slotsOf(state.mark());
        Position applied = slots.position();
        MemberId self = membership.newSelf(storage);
        requireStart(self, log.recovered(), applied);
        if (state.lastZxid() == 0 && log.recovered().decided() == null && !platform.mayStartEmpty()) {
            membership.forbidFounding();
        }
        ownership.claim(log.recovered());
        requireSameHistory(slots, log.recovered().decided());
        int formerId = new StandaloneGrowth(self).formerId(log);
        DeadlyRequests deadly = storage.openDeadlyRequests(log, membership.isAlone());
        if (deadly.hasChanged()) {
            log.putRecord(DeadlyRequests.RECORD, deadly.encode());
        }
        StableSlots.recordCopyWithoutSkips(log, applied);
        return new OpenDisk(storage, log, stored, state, fit(log, slots), lostWrites, deadly, formerId);
    }

    private void measure(String timer, long startNanos) {
        Meters.timer(platform.metrics(), timer).update(platform.loop().nanoTime() - startNanos, TimeUnit.NANOSECONDS);
    }

    private static @Nullable ViewRecord newestOf(@Nullable ViewRecord stored, @Nullable ViewRecord known) {
        return stored == null || known != null && known.viewId() > stored.viewId() ? known : stored;
    }

    /** First replaces the files of another server that hold no votes, or those of an unused standalone server. */
    private MemberLog openOwnLog() {
        MemberLog log = openLog();
        OptionalInt other;
        boolean unused;
        try {
            other = ownership.replaceableOwner(log.recovered());
            unused = new UnusedStandalone(storage, platform.owner(), log).yieldsTo(membership.configured());
        } catch (RuntimeException e) {
            log.close();
            throw e;
        }
        if (other.isEmpty() && !unused) {
            return log;
        }
        boolean hasView = log.recovered().decided() != null;
        log.close();
        if (other.isPresent()) {
            storage.replaceCopy(other.getAsInt(), hasView);
        } else {
            storage.replaceUnused();
        }
        return openLog();
    }

    private MemberLog openLog() {
        try {
            return storage.openLog(membership.hasPeers());
        } catch (RuntimeException e) {
            if (!storage.isDamage(e) || !membership.hasPeers()) {
                throw e;
            }
            storage.replaceDisk(String.valueOf(e.getMessage()));
            return storage.openLog(true);
        }
    }

    private StoredState openState() {
        try {
            return storage.openState();
        } catch (RuntimeException e) {
            if (!storage.isDamage(e) || !membership.othersHaveState()) {
                throw e;
            }
            storage.replaceState(String.valueOf(e.getMessage()));
            return storage.openState();
        }
    }

    /** A state that was copied from another server is used only if the log continues from it. */
    private void takeImport(MemberLog log) {
        Position at = storage.importedPosition();
        if (at != null && LogFit.takesState(log, at)) {
            storage.activateImport();
            LOG.info("Now using the state copied from another server, as of {}", at);
        } else if (at != null) {
            storage.discardImport();
        }
    }

    private void requireStart(MemberId self, Recovered found, Position applied) {
        membership.requireStart(storage, self, found, applied);
        // A member whose state is in a later view than its log repairs itself: see fit().
        if (membership.isAlone()
                || found.installed() == null
                || applied.viewId() <= found.installed().viewId()) {
            LossGuard.check(storage, found, applied, membership.options().policy());
        }
    }

    /** A server learns no view that drops its writes, so such a state was restored without its log. */
    private void requireSameHistory(AppliedSlots state, @Nullable ViewRecord decided) {
        // Replaying a restore's own log marks the state too, so that mark is no evidence here.
        AppliedSlots certain = state.withMayHaveSkipped(false);
        boolean isDropped = decided != null && decided.lineage().drops(certain, 0, decided.viewId());
        if (isDropped && membership.othersHaveState() && storage.condemnState()) {
            throw new CondemnedException(
                    "the state has applied " + state + ", but the log is from a later start that lacked some of that");
        }
    }

    /**
     * What the core is told of this disk. If the log does not continue from the state, one of them was damaged or is an
     * older copy, and the server cannot recover from it.
     */
    private Recovered fit(MemberLog log, AppliedSlots state) {
        Position applied = state.position();
        Recovered found = log.recovered();
        if (membership.isAlone() || found.damaged()) {
            return found;
        }
        if (found.installed() == null && found.staged().isEmpty()) {
            return storage.isReplacement() ? asReplacement(found, applied) : found;
        }
        Recovered fitted = LogFit.of(log, state, membership.options().policy().isLazy());
        if (fitted == null) {
            storage.condemnDisk();
            throw new CondemnedException(storage.logFile() + " has no view after "
                    + found.installed().viewId() + ", but the state is at " + applied
                    + ": the log is an older copy and has lost its Paxos promises");
        }
        if (membership.follows()) {
            LogFit.leaveBehind(log, applied);
        }
        if (fitted.damaged() && fitted.staged().isEmpty()) {
            logCatchUp(log, applied);
        }
        return fitted;
    }

    private static void logCatchUp(MemberLog log, Position applied) {
        if (LogFit.hasFollowed(log, applied)) {
            LOG.info(
                    "This server was outside the view when it stopped, at {}: it catches up from the other servers",
                    applied);
        } else {
            LOG.warn(
                    "The state is at {}, and the log does not continue from there: this server rejoins by state"
                            + " transfer",
                    applied);
        }
    }

    /** Unlike a new disk, one that replaces a damaged one must not found an ensemble. */
    private Recovered asReplacement(Recovered found, Position applied) {
        if (applied.equals(Position.START)) {
            LOG.info(
                    "This data directory is empty and belongs to an existing ensemble: waiting for data from the other"
                            + " servers. If all of them have quarantined their data, stop them and run zkServer.sh recover"
                            + " (docs/tasks/recovery.md). To let this one take part in the first view of a new, empty ensemble"
                            + " instead, remove REPLACES-DAMAGED from {}",
                    storage.path());
        }
        return found.withoutBase(false);
    }
}
