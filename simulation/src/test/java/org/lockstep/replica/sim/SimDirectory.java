package org.lockstep.replica.sim;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.node.host.OwnerRecord;
import org.lockstep.node.host.Storage;
import org.lockstep.node.host.StoredState;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.apply.MissingWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.IncomingState;
import org.lockstep.state.StateDoesNotFitException;
import org.lockstep.state.machine.StateMachine;

/** A machine's data directory. It outlives the processes that open it. */
@NullMarked
final class SimDirectory implements Storage, OwnerRecord {
    private static final Path PATH = Path.of("data");

    private final Simulation simulation;
    private final Machine machine;
    private final SimConfig config;
    private long disks;
    private LogDisk disk;
    private StateDisk stored = new StateDisk();
    private @Nullable StateDisk imported;
    private byte[] applying = new byte[DeadlyRequests.FILE_BYTES];
    private long copies;
    private OptionalInt ownerId = OptionalInt.empty();
    private boolean joined;
    private boolean replacement;
    private boolean logDamaged;
    private boolean stateDamaged;
    private boolean stateCondemned;
    private boolean fitsTwoStates = true;
    private int refusedImports;
    private long extraLogBytesMax = Long.MAX_VALUE;
    private boolean discardsState;
    private boolean hasOtherHistory;

    /** Stored data fails its checks. */
    static final class Damaged extends RuntimeException {
        private static final long serialVersionUID = 1;

        Damaged(String what) {
            super(what + " is damaged");
        }
    }

    SimDirectory(Simulation simulation, SimConfig config, Machine machine) {
        this.simulation = simulation;
        this.config = config;
        this.machine = machine;
        disk = newLogDisk();
    }

    private LogDisk newLogDisk() {
        disks++;
        IoErrors errors = new IoErrors(new SplittableRandom(config.seed() << 8 | machine.serverId() << 4 | disks));
        LogFiles files = simulation.usesRealLog() ? new LogFiles(config, simulation.world(), machine, errors) : null;
        return new LogDisk(config.policy().isLazy(), files);
    }

    LogDisk disk() {
        return disk;
    }

    StateDisk stored() {
        return stored;
    }

    /** How often a copied state has been put to use. */
    long copies() {
        return copies;
    }

    /** Puts in a new disk, or deletes only the state. */
    void wipe(boolean whole) {
        stored = new StateDisk();
        imported = null;
        stateDamaged = false;
        stateCondemned = false;
        if (whole) {
            deleteFiles();
            disk = newLogDisk();
            applying = new byte[applying.length];
            if (simulation.world().now() >= config.calmNanos()) {
                disk.calm(); // the faults have ended, also for a disk that is put in later
            }
            ownerId = OptionalInt.empty();
            joined = false;
            replacement = false;
            logDamaged = false;
        }
    }

    /** Copies the directory, and returns what puts the copy back once the server is down. */
    Runnable snapshot() {
        LogDisk log = disk.snapshot();
        Runnable files = disk.files == null ? () -> {} : disk.files.snapshot();
        StateDisk state = stored.snapshot();
        StateDisk incoming = imported == null ? null : imported.snapshot();
        byte[] lastApplied = applying.clone();
        return () -> {
            files.run();
            applying = lastApplied;
            disk = log;
            stored = state;
            imported = incoming;
        };
    }

    /** Makes a {@link #snapshot} put back only the log. */
    Runnable keepingState(Runnable snapshot) {
        return () -> {
            StateDisk newer = stored;
            snapshot.run();
            stored = newer;
        };
    }

    /** Whether it has moved the data of another history aside. */
    boolean hasOtherHistory() {
        return hasOtherHistory;
    }

    /** Lets the next opening of the log, or only of the state, fail. */
    void damage(boolean whole) {
        logDamaged |= whole;
        stateDamaged = true;
    }

    /** Of the real log, if there are any. */
    void deleteFiles() {
        if (disk.files != null) {
            disk.files.delete();
        }
    }

    void setFitsTwoStates(boolean value) {
        fitsTwoStates = value;
    }

    /** How much log the disk can spare for other servers. */
    void setExtraLogBytesMax(long bytes) {
        extraLogBytesMax = bytes;
    }

    long extraLogBytesMax() {
        return extraLogBytesMax;
    }

    int refusedImports() {
        return refusedImports;
    }

    Storage open(boolean hasPeers) {
        if (discardsState) {
            simulation.world().trace(machine.serverId(), "deletes its state", 0);
            discardsState = false;
            wipe(false);
            machine.volume().stateDiscarded();
        }
        machine.volume().open(imported != null);
        if (hasPeers && stateCondemned) {
            replaceState("it was condemned");
        }
        return this;
    }

    @Override
    public UUID diskId() {
        return new UUID(6 + disks, machine.serverId());
    }

    @Override
    public Path path() {
        return PATH;
    }

    @Override
    public Path logPath() {
        return PATH;
    }

    @Override
    public Path logFile() {
        return PATH.resolve("log");
    }

    /** A dead process has no workers, so the caller belongs to the current one. */
    @Override
    public MemberLog openLog(boolean hasPeers) {
        machine.process().requireAlive();
        if (logDamaged) {
            throw new Damaged("the log");
        }
        return new SimLog(disk, machine.process());
    }

    @Override
    public StoredState openState() {
        if (stateDamaged) {
            throw new Damaged("the state");
        }
        return new SimStoredState(simulation, machine, stored);
    }

    @Override
    public boolean testState(Predicate<StateMachine> test) {
        return false; // only a standalone server's state is tested, and simulated servers always have a list
    }

    @Override
    public IncomingState importState(byte[] header, int featureLevel) {
        imported = null;
        if (!fitsTwoStates && stored.mark() != null) {
            refusedImports++;
            throw new StateDoesNotFitException("the disk is too small", header, true);
        }
        machine.volume().beginImport(header, simulation.offeredBytes().get(ByteBuffer.wrap(header)));
        return StateDisk.copyIn(header, machine.process(), whole -> imported = whole);
    }

    @Override
    public @Nullable Position importedPosition() {
        return imported == null ? null : Positions.ofMark(imported.mark());
    }

    @Override
    public void activateImport() {
        stored = Objects.requireNonNull(imported);
        discardImport();
        stateDamaged = false;
        copies++;
        simulation.world().trace(machine.serverId(), "uses the state it copied", 0);
    }

    @Override
    public void discardImport() {
        imported = null;
        machine.volume().endImport();
    }

    @Override
    public void discardStateOnClose() {
        discardsState = true;
    }

    @Override
    public boolean isDamage(Throwable failure) {
        return failure instanceof Damaged;
    }

    @Override
    public void replaceDisk(String reason) {
        simulation.world().trace(machine.serverId(), "replaces its disk", 0);
        wipe(true);
        replacement = true;
    }

    @Override
    public void replaceHistory() {
        SimulationFailure.require(
                simulation.hasRestoredDisks(),
                "server %d takes its data for that of another history",
                machine.serverId());
        replaceDisk("it is from another history");
        hasOtherHistory = true;
        disk.calm();
    }

    @Override
    public void replaceCopy(int otherId, boolean hasView) {
        throw new SimulationFailure("server " + machine.serverId() + " takes its disk for that of server " + otherId);
    }

    @Override
    public void replaceUnused() {
        throw new SimulationFailure("server " + machine.serverId() + " takes its disk for an unused one");
    }

    @Override
    public void replaceToJoin(UUID ensembleId) {
        throw new SimulationFailure("server " + machine.serverId() + " takes its disk for an identical copy");
    }

    @Override
    public void replaceState(String reason) {
        simulation.world().trace(machine.serverId(), "replaces its state", 0);
        wipe(false);
    }

    @Override
    public void condemnDisk() {
        throw new SimulationFailure("the log of server " + machine.serverId() + " is older than its state, at "
                + Positions.ofMark(stored.mark()));
    }

    @Override
    public boolean condemnState() {
        simulation.divergence().onDiscard(machine.serverId());
        stateCondemned = true;
        return true;
    }

    @Override
    public boolean isReplacement() {
        return replacement;
    }

    @Override
    public @Nullable UUID expectedEnsembleId() {
        return null;
    }

    /** The file with the evidence is not simulated. {@link Checker} finds lost writes instead. */
    @Override
    public @Nullable MissingWrites findMissingWrites(Recovered log, Position state) {
        return null;
    }

    @Override
    public DeadlyRequests openDeadlyRequests(MemberLog log, boolean alone) {
        if (machine.overrides.poisonRequests != null) {
            return machine.overrides.poisonRequests;
        }
        byte[] record = log.record(DeadlyRequests.RECORD);
        byte[] held = log.record(DeadlyRequests.HELD_RECORD);
        return DeadlyRequests.open(
                ByteBuffer.wrap(applying), "boot " + machine.boots(), record, held, List.of(), alone);
    }

    @Override
    public OptionalInt serverId() {
        return ownerId;
    }

    @Override
    public void setServerId(int serverId) {
        ownerId = OptionalInt.of(serverId);
    }

    @Override
    public void clearServerId() {
        ownerId = OptionalInt.empty();
    }

    @Override
    public boolean hasJoined() {
        return joined;
    }

    @Override
    public void setJoined(boolean value) {
        joined = value;
    }
}
