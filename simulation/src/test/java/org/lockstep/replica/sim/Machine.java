package org.lockstep.replica.sim;

import java.util.Arrays;
import java.util.List;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.node.host.Backend;
import org.lockstep.replica.Replica;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.machine.StateMachine;

/** A machine with its disk, on which a server is started, killed and started again. */
final class Machine {
    final Overrides overrides = new Overrides();
    private final Simulation simulation;
    private final World world;
    private final SimConfig config;
    private final int serverId;
    private final SimDirectory directory;
    private final Volume volume;
    private final SimConfigFiles configFiles;
    private SimHost host;
    private SimHost stopping;
    private boolean observer;
    private long incarnations;
    private long boots;
    private SimProcess process;
    private Replica replica;
    private SimFrontend frontend;
    private long diskNanos;
    private long fsyncNanos;
    private long restartGraceNanos;
    private long clockNanos;
    private long wallNanos;
    private long stateReadsHangUntil;
    private long stateIsSlowUntil;
    private boolean dead;
    private boolean isWarmUpWanted;
    /** Pages whose flush has failed are at risk until the next view is installed, so the power often fails in between. */
    private boolean powerFailsSoon;

    Machine(Simulation simulation, SimConfig config, int serverId) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.config = config;
        this.serverId = serverId;
        this.directory = new SimDirectory(simulation, config, this);
        this.volume = new Volume(simulation, this);
        this.configFiles = new SimConfigFiles(config, serverId);
        this.observer = serverId > config.voters();
        this.diskNanos = config.flushNanos();
        this.restartGraceNanos = config.options().restartGraceNanos();
    }

    /** While the server is down: its disk, or only its state, is replaced by a blank one or damaged. */
    void loseDisk(boolean whole) {
        world.trace(serverId, whole ? "loses its disk" : "loses its state", 0);
        if (configFiles.hasOwnLine() && world.oneIn(2)) {
            directory.damage(whole);
        } else {
            directory.wipe(whole);
        }
    }

    /** Of the real log, if there are any. */
    void deleteFiles() {
        directory.deleteFiles();
    }

    SimDirectory directory() {
        return directory;
    }

    SimConfigFiles configFiles() {
        return configFiles;
    }

    int serverId() {
        return serverId;
    }

    LogDisk disk() {
        return directory.disk();
    }

    /** Changes with each promise, install, staged or copied part, and checkpoint. */
    List<Object> describeDisk() {
        return Arrays.asList(disk().acceptor, disk().installed, disk().copy.bytes(), stored().writes());
    }

    /** The log has installed {@code view}. */
    void installed(ViewRecord view) {
        simulation.settings().installed(view);
        simulation.checker().installed(view);
    }

    /** How long the next thing takes that waits for the disk. */
    long diskNanos() {
        return fsyncNanos > 0 ? fsyncNanos : 10_000 + world.some(diskNanos);
    }

    /** From now on everything that waits for the disk takes exactly this long; 0 ends that. */
    void setFsyncNanos(long nanos) {
        fsyncNanos = nanos;
    }

    void setFreeDisk(FreeDisk value) {
        volume.leaveFree(value.bytes);
    }

    Volume volume() {
        return volume;
    }

    long restartGraceNanos() {
        return restartGraceNanos;
    }

    /** From the next start on. */
    void setRestartGrace(long nanos) {
        restartGraceNanos = nanos;
    }

    /** How long the next checkpoint takes. */
    long checkpointNanos() {
        if (overrides.checkpointNanos != 0) {
            return overrides.checkpointNanos;
        }
        boolean isSlow = config.hasBacklogs() && world.now() < config.calmNanos() && world.oneIn(4);
        return isSlow ? slowStateFor(world.random().nextLong(5 * World.SECOND)) : diskNanos();
    }

    private long slowStateFor(long nanos) {
        stateIsSlowUntil = Math.max(stateIsSlowUntil, world.now() + nanos);
        return nanos;
    }

    /** How long the next fetch takes: sometimes longer than a view change, and rarely longer than a session lasts. */
    long fetchNanos() {
        if (world.now() < stateReadsHangUntil) {
            return stateReadsHangUntil - world.now();
        }
        boolean isSlow = world.now() < config.calmNanos() && world.oneIn(15);
        return isSlow ? slowStateFor(world.random().nextLong((world.oneIn(20) ? 5 : 1) * World.SECOND)) : diskNanos();
    }

    /** For so long no cache miss of the state is served. The log works as before. */
    void hangStateReads(long nanos) {
        stateReadsHangUntil = world.now() + slowStateFor(nanos);
    }

    /** The main loop has missed the cache. */
    void waitForStateRead() {
        standStill(stateReadsHangUntil - world.now());
    }

    boolean isStopping() {
        return stopping == host;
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

    /** In its latest opening. */
    boolean isObserver() {
        return observer;
    }

    /** What the replica has last told its rehearsal. */
    boolean isWarmUpWanted() {
        return isWarmUpWanted;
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

    /** Whether it serves, and neither its process nor its disks hold anything up. */
    boolean isHealthy() {
        boolean diskIsSlow = disk().isStuck() || fsyncNanos > 0 || diskNanos > config.flushNanos() || world.now() < stateIsSlowUntil;
        return !diskIsSlow && process.isResponsive() && frontend != null && frontend.isServing();
    }

    boolean hasRelapsed() {
        return isUp() && replica.status().role().equals(new Role.Standby(StandbyReason.RELAPSED));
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
        return directory.copies();
    }

    StateDisk stored() {
        return directory.stored();
    }

    Replica replica() {
        return replica;
    }

    StateMachine state() {
        return replica.state();
    }

    /** As a start would find it now. */
    StateMachine storedState() {
        return new StateMachine(stored(), simulation.settings().stateOptions(serverId));
    }

    /** Who serves clients; null while the server is down. */
    SimFrontend frontend() {
        return isUp() ? frontend : null;
    }

    // ---- life and death

    void start() {
        if (isUp() || dead || !configFiles.hasOwnLine()) {
            return;
        }
        simulation.settings().rollout().started(serverId);
        host = new SimHost(simulation, this);
        try {
            startOrFail();
        } catch (Killed e) {
            world.trace(serverId, "dies while it starts", 0);
        }
    }

    private void startOrFail() {
        try {
            host.start();
        } catch (RuntimeException e) {
            failed("it cannot start", e);
        }
    }

    boolean runs(SimHost candidate) {
        return host == candidate && isUp();
    }

    /** Each opening of the node has its own event loop and workers. */
    SimProcess newProcess() {
        world.trace(serverId, "starts", incarnations);
        process = new SimProcess(world, this, this::failed);
        return process;
    }

    long boots() {
        return boots;
    }

    long newIncarnation() {
        return ++incarnations;
    }

    void attached(Backend backend, SimFrontend attachedFrontend) {
        replica = backend.replica();
        observer = backend.observer();
        frontend = attachedFrontend;
        long warmAt = world.now() + overrides.warmUpNanos;
        replica.setJoinRehearsal(wanted -> {
            isWarmUpWanted = wanted;
            return world.now() < warmAt;
        });
    }

    /** Only a planted I/O error may end a server, unless a script expects the failure. */
    void failed(String what, Throwable cause) {
        if (overrides.fatal != null) {
            overrides.fatal.onFatal(what, cause);
        } else if (isUp() && !(cause instanceof Killed)) {
            if (disk().files != null && disk().files.takeFailed()) {
                endOnIoError();
            }
            throw cause instanceof SimulationFailure failure ? failure
                    : new SimulationFailure("server " + serverId + ": " + what + ": " + cause, cause);
        }
    }

    /** As it must: what was asked of the disk may be done or not, and a later flush would say nothing of it. */
    private void endOnIoError() {
        world.trace(serverId, "ends on an I/O error", incarnations);
        disk().letFilesDecideLoss();
        boolean powerLoss = world.oneIn(3);
        powerFailsSoon = !powerLoss;
        simulation.nemesis().down(serverId, powerLoss);
        throw new Killed();
    }

    /** The process ends at once; with the power what was not flushed goes. */
    void kill(boolean powerLoss) {
        if (isUp()) {
            world.trace(serverId, powerLoss ? "loses power" : "is killed", incarnations);
            endProcess(!powerLoss);
        }
        if (powerLoss) {
            boots++;
            disk().losePower(world.random());
        }
    }

    /** @param refuses whether the machine is still there to refuse connections */
    void endProcess(boolean refuses) {
        process.kill();
        simulation.network().close(serverId, refuses);
        if (frontend != null) {
            frontend.die();
        }
        if (disk().files != null) {
            disk().files.close();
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
        stopping = host;
        try {
            host.stop();
        } catch (Killed e) {
            world.trace(serverId, "dies while it stops", 0);
        }
    }

    @Override
    public String toString() {
        if (!isUp()) {
            return "server " + serverId + " is down";
        }
        ViewRecord view = replica.status().view();
        String place = view == null ? " outside"
                : " in view " + view.viewId() + " of " + view.members().stream().map(MemberId::serverId).toList();
        return "server " + serverId + place + " as " + replica.status().role()
                + (frontend.isServing() ? ", serves" : "") + ", applied " + replica.status().applied()
                + ", digest " + Long.toHexString(state().digest()) + ", " + state().sessionCount() + " sessions, keeps the time of " + frontend.keptSessions() + ", disk in view "
                + (disk().installed == null ? 0 : disk().installed.viewId()) + ", suspects " + replica.status().standing().suspected();
    }
}
