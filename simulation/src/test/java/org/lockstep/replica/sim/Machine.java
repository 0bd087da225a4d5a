package org.lockstep.replica.sim;

import com.codahale.metrics.MetricRegistry;
import java.util.SplittableRandom;
import java.util.UUID;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.log.files.DataDirectoryException;
import org.lockstep.replica.DeadlyRequests;
import org.lockstep.replica.InMemory;
import org.lockstep.replica.Replica;
import org.lockstep.replica.ReplicaResources;
import org.lockstep.replica.StateDiffersException;
import org.lockstep.replica.catchup.LogFit;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.IncomingState;
import org.lockstep.state.Membership;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateMachine;

/** A machine with its disk, on which a server is started, killed and started again. */
final class Machine {
    /** In one of so many runs no log is kept for who is away. */
    private static final int SCARCE_ROOM_SEEDS = 10;
    private final Simulation simulation;
    private final World world;
    private final SimConfig config;
    private final int serverId;
    private UUID diskId;
    private LogDisk disk;
    private long disks;
    private StateDisk stored = new StateDisk();
    private StateDisk imported;
    private long incarnations;
    private SimProcess process;
    private Replica replica;
    private StateMachine state;
    private SimFrontend frontend;
    private long diskNanos;
    private long fsyncNanos;
    private long copies;
    /** What a server that starts over has to tell its next core. */
    private int exclusionsBefore;
    private long clockNanos;
    private long wallNanos;
    private boolean dead;
    /** Pages whose flush has failed are at risk until the next view is installed, so the power often fails in between. */
    private boolean powerFailsSoon;

    Machine(Simulation simulation, SimConfig config, int serverId) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.config = config;
        this.serverId = serverId;
        newDisk();
        this.diskNanos = config.flushNanos();
    }

    private void newDisk() {
        diskId = new UUID(7 + disks++, serverId);
        disk = new LogDisk(config.policy().isLazy(), simulation.usesRealLog() ? newFiles() : null);
    }

    private LogFiles newFiles() {
        SplittableRandom random = new SplittableRandom(config.seed() << 8 | serverId << 4 | disks);
        return new LogFiles(config, world, this, new IoErrors(random));
    }

    /** While the server is down: a blank disk takes the place of its own, or just of the part with the state. */
    void loseDisk(boolean whole) {
        world.trace(serverId, whole ? "loses its disk" : "loses its state", 0);
        stored = new StateDisk();
        imported = null;
        if (whole) {
            deleteFiles();
            newDisk();
        }
    }

    /** Of the real log, if there are any. */
    void deleteFiles() {
        if (disk.files != null) {
            disk.files.delete();
        }
    }

    int serverId() {
        return serverId;
    }

    LogDisk disk() {
        return disk;
    }

    /** The log has installed {@code view}. */
    void installed(ViewRecord view) {
        simulation.settings().installed(view);
    }

    /** How long the next thing takes that waits for the disk. */
    long diskNanos() {
        return fsyncNanos > 0 ? fsyncNanos : 10_000 + world.some(diskNanos);
    }

    /** From now on everything that waits for the disk takes exactly this long; 0 ends that. */
    void setFsyncNanos(long nanos) {
        fsyncNanos = nanos;
    }

    /** How long the next checkpoint takes. */
    long checkpointNanos() {
        boolean isSlow = config.hasBacklogs() && world.now() < config.calmNanos() && world.oneIn(4);
        return isSlow ? world.random().nextLong(5 * World.SECOND) : diskNanos();
    }

    void slowDown(int factor) {
        diskNanos = factor * config.flushNanos();
    }

    long clockNanos() {
        return clockNanos;
    }

    long wallNanos() {
        return wallNanos;
    }

    /** The wall clock is set. */
    void setClock(long byNanos) {
        wallNanos += byNanos;
    }

    boolean isObserver() {
        return serverId > config.voters();
    }

    boolean isSlow() {
        return config.slowServer() == serverId;
    }

    boolean hasLongRequests() {
        return simulation.config().hasLongRequests();
    }

    boolean isUp() {
        return process != null && !process.isDead();
    }

    SimProcess process() {
        return process;
    }

    /** What the server that ran here last knew to be forgotten; null before the first. */
    LostWrites lostWrites() {
        return frontend == null ? null : frontend.lostWrites();
    }

    /** How often it went on with a state that it had copied. */
    long copies() {
        return copies;
    }

    StateDisk stored() {
        return stored;
    }

    Replica replica() {
        return replica;
    }

    StateMachine state() {
        return state;
    }

    /** As a start would find it now. */
    StateMachine storedState() {
        return new StateMachine(stored, simulation.settings().stateOptions(serverId));
    }

    /** Who serves clients; null while the server is down. */
    SimFrontend frontend() {
        return isUp() ? frontend : null;
    }

    // ---- life and death

    void start() {
        if (isUp() || dead) {
            return;
        }
        world.trace(serverId, "starts", incarnations);
        process = new SimProcess(world, this, this::failed);
        try {
            openOrFail(process);
        } catch (Killed e) {
            world.trace(serverId, "dies while it starts", 0);
        }
    }

    private void openOrFail(SimProcess begun) {
        try {
            open(begun);
        } catch (DataDirectoryException | LogFailedException e) {
            failed("it cannot start", e);
        }
    }

    private void open(SimProcess begun) {
        MemberLog log = new SimLog(disk, begun);
        takeImport(log);
        state = storedState();
        Position applied = Positions.ofMark(state.mark());
        Recovered found = LogFit.of(log, applied, config.policy().isLazy());
        SimulationFailure.require(found != null, "the log of server %d is older than its state, at %s", serverId, applied);
        LostWrites lostWrites = LostWrites.decode(log.record(LostWrites.RECORD));
        CheckpointStore store = checkpoint -> {
            maybeCrash();
            simulation.checker().checkpointed(this, Positions.ofMark(checkpoint.mark()));
            if (disk.files != null) {
                disk.files.mayRefuseState();
            }
            stored.write(checkpoint);
            maybeCrash();
        };
        replica = new Replica(begun, state, log, config.hasBacklogs() ? new CompactedStore(store, config.hasLowDisk(serverId)) : store,
                applied, new OfMachine(begun), lostWrites, config.replicaOptions(), new MetricRegistry(), this::failed);
        SimStateFile.start(begun, replica, stored);
        frontend = new SimFrontend(simulation, this, begun, replica, lostWrites);
        replica.setRoomIsScarce(() -> config.seed() % SCARCE_ROOM_SEEDS == 0);
        simulation.settings().configure(serverId, replica);
        replica.start(found);
    }

    private void takeImport(MemberLog log) {
        if (imported != null && LogFit.takesState(log, Positions.ofMark(imported.mark()))) {
            stored = imported;
            copies++;
            world.trace(serverId, "uses the state it copied", 0);
        }
        imported = null;
    }

    /** As the server does, but for the restart of the process. */
    private void discardState() {
        simulation.divergence().onDiscard(serverId);
        world.after(1, () -> stop(() -> {
            loseDisk(false);
            start();
        }));
    }

    private void failed(String what, Throwable cause) {
        if (cause instanceof StateDiffersException || cause instanceof SimStateFile.ContentRejected) {
            discardState();
        } else if (isUp() && !(cause instanceof Killed)) {
            if (disk.files != null && disk.files.takeFailed()) {
                endOnIoError();
            }
            throw cause instanceof SimulationFailure failure ? failure
                    : new SimulationFailure("server " + serverId + ": " + what + ": " + cause, cause);
        }
    }

    /** As it must: what was asked of the disk may be done or not, and a later flush would say nothing of it. */
    private void endOnIoError() {
        world.trace(serverId, "ends on an I/O error", incarnations);
        disk.letFilesDecideLoss();
        boolean powerLoss = world.oneIn(3);
        powerFailsSoon = !powerLoss;
        simulation.nemesis().down(serverId, powerLoss);
        throw new Killed();
    }

    /** The process ends at once; with the power what was not flushed goes. */
    void kill(boolean powerLoss) {
        if (isUp()) {
            world.trace(serverId, powerLoss ? "loses power" : "is killed", incarnations);
            process.kill();
            simulation.network().close(serverId, !powerLoss);
            if (frontend != null) {
                frontend.die();
            }
            closeFiles();
        }
        if (powerLoss) {
            disk.losePower(world.random());
        }
    }

    private void closeFiles() {
        if (disk.files != null) {
            disk.files.close();
        }
    }

    /** For good. */
    void die(boolean powerLoss) {
        kill(powerLoss);
        dead = true;
    }

    /** Steps towards a view and of a checkpoint are where a crash hurts most. */
    void maybeCrash() {
        if (powerFailsSoon && isUp() && world.now() < config.calmNanos() && world.oneIn(4)) {
            powerFailsSoon = false;
            simulation.nemesis().down(serverId, true);
            throw new Killed();
        }
        if (isUp() && simulation.mayCrash()) {
            simulation.nemesis().down(serverId, world.oneIn(3));
            throw new Killed();
        }
    }

    void standStill(long nanos) {
        if (isUp()) {
            process.standStill(nanos);
        }
    }

    /** As an operator ends it; {@code then} runs when it has. */
    void stop(Runnable then) {
        world.fork(() -> {
            stopAndWait();
            then.run();
        });
    }

    private void stopAndWait() {
        if (!isUp()) {
            return;
        }
        world.trace(serverId, "is stopped", incarnations);
        SimProcess stopped = process;
        try {
            if (simulation.config().hasStandby() && !frontend.drain(replica)) {
                return;
            }
            replica.stop();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        } catch (Killed e) {
            return; // it died on the way
        }
        stopped.kill();
        simulation.network().close(serverId, true);
        frontend.die();
        closeFiles();
    }

    @Override
    public String toString() {
        if (!isUp()) {
            return "server " + serverId + " is down";
        }
        ViewRecord view = replica.view();
        String place = view == null ? " outside"
                : " in view " + view.viewId() + " of " + view.members().stream().map(MemberId::serverId).toList();
        return "server " + serverId + place + (frontend.isServing() ? ", serves" : "") + ", applied " + replica.applied()
                + ", digest " + Long.toHexString(state.digest()) + ", " + state.sessionCount() + " sessions, keeps the time of " + frontend.keptSessions() + ", disk in view "
                + (disk.installed == null ? 0 : disk.installed.viewId()) + ", suspects " + replica.standing().suspected();
    }

    /** What incarnations of a server begin with, as far as it is the machine's. */
    private final class OfMachine implements ReplicaResources {
        private final SimProcess begun;
        private final DeadlyRequests deadly = InMemory.deadlyRequests();

        OfMachine(SimProcess begun) {
            this.begun = begun;
        }

        @Override
        public MemberLog openLog() {
            begun.requireAlive();
            return new SimLog(disk, begun);
        }

        @Override
        public EnsembleMember begin(Recovered found) {
            EnsembleMember core = new EnsembleMember(new MemberId(serverId, diskId, ++incarnations), config.options(), found);
            core.setExclusions(exclusionsBefore);
            exclusionsBefore = 0;
            return core;
        }

        @Override
        public Roster adopt(Membership membership) {
            throw new SimulationFailure("nobody has asked for other servers");
        }

        @Override
        public DeadlyRequests deadlyRequests() {
            return deadly;
        }

        @Override
        public boolean isObserver() {
            return Machine.this.isObserver();
        }

        @Override
        public OutgoingState exportState(int chunkBytes, long growthBytesMax) {
            return stored.copyOut();
        }

        @Override
        public IncomingState importState(byte[] header) {
            imported = null;
            return StateDisk.copyIn(header, begun, whole -> imported = whole);
        }

        @Override
        public void startOver(int exclusions) {
            world.after(1, () -> {
                if (process == begun && isUp()) {
                    exclusionsBefore = exclusions;
                    stop(Machine.this::start);
                }
            });
        }

        @Override
        public Transport connect(EnsembleMember core, TransportListener listener) {
            begun.requireAlive();
            return simulation.network().open(core.self(), begun, listener);
        }
    }
}
