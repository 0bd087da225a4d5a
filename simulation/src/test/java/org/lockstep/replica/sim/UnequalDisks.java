package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.WaitReason;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.settings.ReplicaOptions;

/**
 * An application leaks znodes onto three disks, of which one is small, and servers restart meanwhile. {@link Volume}
 * checks what they store. In the end the disks are enlarged, and all servers must return.
 */
final class UnequalDisks {
    private static final long MEBIBYTE = 1 << 20;
    private static final long RESERVE_BYTES = 4 * MEBIBYTE;
    private static final long SMALL_BYTES = 20 * MEBIBYTE;
    private static final long LARGE_BYTES = 128 * MEBIBYTE;
    /** More than the small disk can take, even with its reserve file. */
    private static final long BACKLOG_BYTES = 10 * MEBIBYTE;

    /** The space that is claimed for deleting them is more than a full server has, even with its reserve file. */
    private static final int EPHEMERALS = 1500;

    private static final int RANDOM_PHASES = 12;

    enum Scenario {
        /** The full server restarts while another disk is low. */
        OWN_RESTART(UnequalDisks::restartItself),
        /** Both members restart, and later one of them crashes. */
        MEMBERS_RESTART(UnequalDisks::restartMembers),
        /** The small server is a member and limits all, and the application's server restarts. */
        RESTART_BESIDE_A_LOW_MEMBER(UnequalDisks::restartBesideLowMember),
        /** The full server is needed, and has missed many overwrites, which no announced size shows. */
        NEEDED_FOR_A_RESTART(UnequalDisks::needForRestart),
        /** The same in a running view, after a leak that was deleted again. */
        NEEDED_FOR_THE_VIEW(UnequalDisks::needForView),
        /** The full server is needed, and what it has missed fits only with its reserve file. */
        NEEDED_AND_ABLE(UnequalDisks::needWithReserveFile),
        /** The same for a restart, whose base would have to fit twice, and does not. */
        NEEDED_AND_UNABLE(UnequalDisks::needInVain),
        /** The full server is needed, and has missed many ephemerals, which take little space. */
        NEEDED_AFTER_EPHEMERALS(UnequalDisks::needAfterEphemerals),
        /** The small server was down, and a restart needs it. The overwrites that it has missed fit, but not twice. */
        NEEDED_AFTER_OVERWRITES(run -> run.needAfter(run.leak::overwrite)),
        /** The same, but its first attempt has stored half of them before it gives up. */
        NEEDED_AFTER_MANY_OVERWRITES(UnequalDisks::needAfterManyOverwrites),
        /** The same, and it restarts after that attempt. */
        NEEDED_AFTER_MANY_OVERWRITES_AND_A_RESTART(UnequalDisks::needAfterManyOverwritesAndRestart),
        /** The same after a leak that was deleted again, which no announced size shows. */
        NEEDED_AFTER_A_DELETED_LEAK(UnequalDisks::needAfterDeletedLeak),
        /** The same after large ephemerals, whose session has ended. */
        NEEDED_AFTER_A_SESSIONS_END(UnequalDisks::needAfterSessionEnd),
        /** The same after a queue that had piled up, although its consumers tried to delete each item many times. */
        NEEDED_AFTER_A_CONTESTED_QUEUE(UnequalDisks::needAfterContestedQueue),
        /** The same, but the first delete of each item has failed. */
        NEEDED_AFTER_FAILED_DELETES(UnequalDisks::needAfterFailedDeletes),
        /** The same after a leak, which fits in its log but not in its state as well. It is restarted. */
        NEEDED_AFTER_A_LEAK(UnequalDisks::needAfterLeak),
        /** The same, but even the state alone fits only with its reserve file. */
        NEEDED_AFTER_A_LARGER_LEAK(UnequalDisks::needAfterLargerLeak),
        /** The same, and the many ephemerals that it knows have expired, which frees next to nothing. */
        NEEDED_AFTER_A_LEAK_AND_AN_EXPIRY(UnequalDisks::needAfterLeakAndExpiry),
        /** The same after a leak, but the small disk holds only its log. */
        NEEDED_WITH_A_SMALL_LOG_DISK(UnequalDisks::needWithSmallLogDisk),
        /** The same, but the small disk holds only its state. */
        NEEDED_WITH_A_SMALL_STATE_DISK(UnequalDisks::needWithSmallStateDisk),
        /** The same after overwrites that are larger than that disk. */
        NEEDED_WITH_A_SMALL_STATE_DISK_AFTER_OVERWRITES(UnequalDisks::needWithSmallStateDiskAfterOverwrites),
        /** The same, but its state and its log have a small disk each. */
        NEEDED_WITH_TWO_SMALL_DISKS(UnequalDisks::needWithTwoSmallDisks),
        /** The same after a leak that fits only with its reserve file, which must not grow back too early. */
        NEEDED_AFTER_A_LEAK_THAT_JUST_FITS(UnequalDisks::needAfterLeakThatJustFits),
        /** The same after a leak that would fit on two disks, but its state and its log share a pool. */
        NEEDED_WITH_TWO_DATASETS(UnequalDisks::needWithTwoDatasets),
        /** The same after a queue, whose items fit in its log, and never pile up in its state. */
        NEEDED_AFTER_A_QUEUE(run -> run.needAfter(run.leak::passThroughQueue)),
        /** The same for znodes that have names of their own, and are filled before they are deleted. */
        NEEDED_AFTER_SHORT_LIVED_ZNODES(run -> run.needAfter(run.leak::useAndDelete)),
        /** The same for ephemerals that end with their short sessions. */
        NEEDED_AFTER_SHORT_SESSIONS(run -> run.needAfter(run.leak::publishBriefly)),
        /** The same after a queue that fits only with its reserve file. */
        NEEDED_AFTER_A_QUEUE_THAT_JUST_FITS(UnequalDisks::needAfterQueueThatJustFits),
        /** The same after a queue that is twice as large as its disk. */
        NEEDED_AFTER_A_LONG_QUEUE(UnequalDisks::needAfterLongQueue),
        /** The small server was down during a queue's work, and a running view needs it. */
        NEEDED_FOR_THE_VIEW_AFTER_A_QUEUE(UnequalDisks::needForViewAfterQueue),
        /** The leak is deleted bit by bit, and resumes just when the full server has deleted its own state. */
        LEAK_IS_DELETED(run -> {
            run.outgrow(BACKLOG_BYTES);
            run.deleteLeak();
        }),
        /** The same after a start has shrunk its reserve file. */
        LEAK_IS_DELETED_AFTER_A_RESTART(run -> {
            run.restartItself();
            run.deleteLeak();
        }),
        /** Disks of any size, and any sequence of writes and restarts. */
        RANDOM(UnequalDisks::runRandomly);

        private final Consumer<UnequalDisks> script;

        Scenario(Consumer<UnequalDisks> script) {
            this.script = script;
        }
    }

    private final Simulation simulation;
    private final World world;
    private final LeakingClient leak;
    private final List<Machine> machines;
    private final Machine small;
    private final List<Machine> others;

    private UnequalDisks(Scenario scenario, long number) {
        FsyncPolicy policy = number % 4 == 0 ? FsyncPolicy.WRITE_BARRIER : FsyncPolicy.DURABLE;
        simulation = new Simulation(SimConfig.withDefaultTimeouts(number, 3, 0, policy), null);
        world = simulation.world();
        leak = new LeakingClient(simulation);
        machines = IntStream.of(1, 2, 3).mapToObj(simulation::machine).toList();
        small = machines.get((int) ((number - 1) % machines.size()));
        others = machines.stream().filter(machine -> machine != small).toList();
        boolean isRandom = scenario == Scenario.RANDOM;
        for (Machine machine : machines) {
            long extraBytes = isRandom ? world.random().nextLong(SMALL_BYTES) : LARGE_BYTES;
            machine.volume().format(SMALL_BYTES + (machine == small ? 0 : extraBytes), RESERVE_BYTES);
            machine.overrides.options = UnequalDisks::withLongLog;
        }
    }

    static void run(Scenario scenario, long number) {
        UnequalDisks run = new UnequalDisks(scenario, number);
        run.simulation.runScript(() -> {
            scenario.script.accept(run);
            run.finish();
            return null;
        });
    }

    private static ReplicaOptions withLongLog(ReplicaOptions usual) {
        return new ReplicaOptions(
                usual.policy(),
                usual.maxUnsyncedBytes(),
                usual.checkpointMillis(),
                usual.checkpointBytes(),
                LARGE_BYTES,
                usual.outstandingMax(),
                usual.zxidsPerView(),
                usual.slotBytesMax(),
                usual.fsyncWarningMillis(),
                usual.localReads(),
                usual.heapBytes());
    }

    private void restartItself() {
        outgrow(BACKLOG_BYTES);
        others.get(0).volume().leaveFree(RESERVE_BYTES - MEBIBYTE);
        pass(SECOND);
        require(!leak.create(), "growth is not refused%n%s", simulation);
        for (int i = 0; i < 3; i++) {
            restart(List.of(small));
            require(world.runTo(this::hasStopped, 10 * SECOND), "the full server does not say so%n%s", simulation);
            pass(2 * SECOND);
        }
        require(small.volume().reserveFileBytes() >= RESERVE_BYTES / 4, "its restarts use up its reserve file");
        others.get(0).volume().leaveFree(LARGE_BYTES);
    }

    private void restartMembers() {
        outgrow(BACKLOG_BYTES);
        restart(others);
        requireWrites();
        others.get(0).kill(false);
        pass(6 * SECOND);
        others.get(0).start();
        requireWrites();
        require(small.volume().reserveFileBytes() == RESERVE_BYTES, "the others' restarts cost its reserve file");
    }

    private void restartBesideLowMember() {
        Machine restarted = others.get(0);
        leak.prefer(restarted.serverId());
        while (leak.create()) {
            others.get(1).volume().leaveFree(2 * RESERVE_BYTES); // too little to do without the small server
        }
        pass(SECOND);
        restart(List.of(restarted));
        require(world.runTo(restarted::isHealthy, 10 * SECOND), "a restarted server stays out%n%s", simulation);
        for (long end = world.now() + 5 * SECOND; world.now() < end; ) {
            leak.create();
        }
    }

    private void needForRestart() {
        outgrow(0);
        write(leak::overwrite, BACKLOG_BYTES);
        others.get(0).kill(false);
        restart(others.subList(1, 2));
        pass(10 * SECOND);
        require(hasStopped(), "the full server does not say so%n%s", simulation);
        small.volume().leaveFree(LARGE_BYTES);
        requireWrites();
    }

    private void needForView() {
        outgrow(BACKLOG_BYTES);
        write(leak::delete, BACKLOG_BYTES);
        pass(2 * SECOND);
        others.get(0).kill(false);
        pass(10 * SECOND);
        others.get(0).start();
        requireWrites();
    }

    private void needWithReserveFile() {
        outgrow(MEBIBYTE);
        others.get(0).kill(false);
        if (world.oneIn(2)) {
            restart(others.subList(1, 2));
        }
        requireWrites();
    }

    private void needInVain() {
        outgrow(3 * MEBIBYTE);
        others.get(0).kill(false);
        restart(others.subList(1, 2));
        pass(10 * SECOND);
        require(hasStopped(), "the full server does not say so%n%s", simulation);
        require(!small.volume().hasReleasedReserveFile(), "it spends its reserve file in vain");
    }

    private void needAfterEphemerals() {
        outgrow(0);
        registerEphemerals();
        pass(2 * SECOND);
        others.get(1).kill(false);
        requireWrites();
    }

    private void needAfter(BooleanSupplier write) {
        missAndRestart(write);
        requireWrites();
    }

    private void needAfterManyOverwrites() {
        missManyOverwrites();
        requireWrites();
    }

    private void needAfterManyOverwritesAndRestart() {
        missManyOverwrites();
        require(world.runTo(this::hasStopped, 10 * SECOND), "the first attempt does not fail%n%s", simulation);
        pass(SECOND);
        restart(List.of(small));
        requireWrites();
    }

    private void missManyOverwrites() {
        others.forEach(machine -> machine.volume().leaveFree(4 * LARGE_BYTES));
        small.volume().leaveFree(4 * BACKLOG_BYTES);
        missWhile(() -> write(leak::overwriteInMulti, 3 * BACKLOG_BYTES));
    }

    private void needAfterDeletedLeak() {
        refuseAfter(() -> {
            write(leak::createAndFill, BACKLOG_BYTES);
            write(leak::delete, BACKLOG_BYTES);
        });
    }

    private void needAfterSessionEnd() {
        refuseAfter(() -> {
            write(leak::publish, BACKLOG_BYTES);
            leak.closeSession();
        });
    }

    private void needAfterContestedQueue() {
        refuseAfter(() -> {
            write(() -> leak.deleteAgain() && leak.enqueue(), BACKLOG_BYTES);
            write(leak::dequeue, BACKLOG_BYTES);
        });
    }

    private void needAfterFailedDeletes() {
        refuseAfter(() -> {
            write(leak::enqueueAndFailToDelete, BACKLOG_BYTES);
            write(leak::dequeue, BACKLOG_BYTES);
        });
    }

    private void refuseAfter(Runnable writes) {
        missWhile(writes);
        pass(10 * SECOND);
        require(hasStopped(), "the full server does not say so%n%s", simulation);
    }

    private void needAfterLeak() {
        missAndRestart(leak::create);
        pass(6 * SECOND);
        require(small.volume().reserveFileBytes() == RESERVE_BYTES, "it spends its reserve file in vain");
        long logBytes = small.volume().logFileBytes();
        require(logBytes < BACKLOG_BYTES / 2, "its log has grown in vain");
        for (int i = 0; i < 3; i++) {
            pass(6 * SECOND);
            require(hasStopped(), "the full server does not say so%n%s", simulation);
            restart(List.of(small));
        }
        require(small.volume().logFileBytes() == logBytes, "its log grows in vain with each restart");
    }

    private void needAfterLargerLeak() {
        small.volume().leaveFree(BACKLOG_BYTES);
        needAfterLeak();
    }

    private void needAfterLeakAndExpiry() {
        leak.prefer(small.serverId()); // so that the session ends with that server
        registerEphemerals();
        missAndRestart(() -> {
            pass(100 * MILLI); // the leak outlasts the session
            return leak.create();
        });
        pass(10 * SECOND);
        require(hasStopped(), "the full server does not say so%n%s", simulation);
    }

    private void needWithSmallLogDisk() {
        small.volume().moveStateAway();
        missAndRestart(leak::create);
        requireWrites();
    }

    private void needWithSmallStateDisk() {
        small.volume().moveLogAway();
        small.volume().leaveFree(BACKLOG_BYTES + RESERVE_BYTES);
        missAndRestart(leak::create);
        require(!world.runTo(this::hasStopped, 3 * SECOND), "it refuses a base that fits%n%s", simulation);
        require(small.volume().caughtUpBytes() < BACKLOG_BYTES + MEBIBYTE, "it refuses a base that fits, and retries");
        requireWrites();
    }

    private void needWithSmallStateDiskAfterOverwrites() {
        small.volume().moveLogAway();
        small.volume().leaveFree(RESERVE_BYTES + MEBIBYTE);
        missWhile(() -> write(leak::overwrite, 2 * BACKLOG_BYTES));
        requireWrites();
    }

    private void needWithTwoSmallDisks() {
        small.volume().moveLogAway(BACKLOG_BYTES + RESERVE_BYTES + MEBIBYTE);
        small.volume().leaveFree(BACKLOG_BYTES + RESERVE_BYTES + MEBIBYTE);
        missAndRestart(leak::create);
        require(world.runTo(small::isHealthy, 10 * SECOND), "the needed server stays out%n%s", simulation);
        small.volume().moveLogAway(LARGE_BYTES);
    }

    private void needAfterLeakThatJustFits() {
        small.volume().leaveFree(2 * BACKLOG_BYTES);
        missAndRestart(leak::create);
        require(world.runTo(small::isHealthy, 10 * SECOND), "the needed server stays out%n%s", simulation);
    }

    private void needWithTwoDatasets() {
        small.volume().moveLogToAnotherDataset();
        needAfterLeak();
    }

    private void needAfterQueueThatJustFits() {
        small.volume().leaveFree(BACKLOG_BYTES - MEBIBYTE);
        pass(200 * MILLI); // its planted bug shows only for some offsets from the periodic checks
        needAfter(leak::passThroughQueue);
    }

    private void needAfterLongQueue() {
        missWhile(() -> write(leak::passThroughQueue, 2 * SMALL_BYTES));
        pass(15 * SECOND);
        require(hasStopped(), "the full server does not say so%n%s", simulation);
        require(!small.volume().hasReleasedReserveFile(), "it spends its reserve file in vain");
        small.volume().leaveFree(2 * SMALL_BYTES + MEBIBYTE - small.volume().logFileBytes());
        requireWrites();
    }

    private void needForViewAfterQueue() {
        pass(2 * SECOND);
        small.kill(false);
        write(leak::passThroughQueue, BACKLOG_BYTES);
        others.get(0).kill(false);
        small.start();
        requireWrites();
    }

    private void registerEphemerals() {
        for (int i = 0; i < EPHEMERALS; i++) {
            require(leak.register(), "writes fail%n%s", simulation);
        }
    }

    private void missAndRestart(BooleanSupplier write) {
        missWhile(() -> write(write, BACKLOG_BYTES));
    }

    /** The small server is down during these writes, and is then needed for a restart. */
    private void missWhile(Runnable writes) {
        write(leak::create, LeakingClient.VALUE_BYTES);
        pass(2 * SECOND);
        small.kill(false);
        writes.run();
        pass(2 * SECOND);
        others.get(0).kill(false);
        restart(List.of(others.get(1), small));
    }

    private void deleteLeak() {
        write(leak::delete, leak.leakedBytes() - small.stored().bytes());
        while (!world.runTo(() -> small.stored().mark() == null, 6 * SECOND)) {
            require(leak.leakedBytes() > MEBIBYTE, "the full server does not make room%n%s", simulation);
            write(leak::delete, MEBIBYTE / 2);
        }
        small.standStill(3 * SECOND);
        write(leak::create, MEBIBYTE);
        require(world.runTo(small::isHealthy, 20 * SECOND), "the full server does not return%n%s", simulation);
    }

    private void runRandomly() {
        List<BooleanSupplier> writes = List.of(
                leak::create, leak::create, leak::overwrite, leak::delete, leak::passThroughQueue, leak::useAndDelete);
        for (int phase = 0; phase < RANDOM_PHASES; phase++) {
            BooleanSupplier write = writes.get(phase < 2 ? 0 : world.random().nextInt(writes.size()));
            for (long end = world.now() + world.random().nextLong(4 * SECOND); world.now() < end; ) {
                write.getAsBoolean();
            }
            leak.prefer(1 + world.random().nextInt(machines.size()));
            for (Machine machine : machines) {
                if (world.oneIn(4)) {
                    machine.kill(world.oneIn(3));
                    world.after(world.some(8 * SECOND), machine::start);
                }
            }
        }
    }

    /** Leaks until the small server has stopped following, and then this much more. */
    private void outgrow(long moreBytes) {
        while (!hasStopped()) {
            require(leak.leakedBytes() < SMALL_BYTES, "the full server does not stop%n%s", simulation);
            write(leak::create, LeakingClient.VALUE_BYTES);
        }
        write(leak::create, moreBytes);
        pass(2 * SECOND);
    }

    private boolean hasStopped() {
        return small.replica().status().role().equals(new Role.Waiting(WaitReason.LOW_DISK));
    }

    private void write(BooleanSupplier write, long bytes) {
        long deadline = world.now() + 60 * SECOND;
        for (long done = 0; done < bytes; done += write.getAsBoolean() ? LeakingClient.VALUE_BYTES : 0) {
            require(world.now() < deadline, "writes fail%n%s", simulation);
        }
    }

    private void restart(List<Machine> some) {
        some.forEach(machine -> machine.kill(false));
        pass(world.some(500 * MILLI));
        some.forEach(Machine::start);
    }

    private void requireWrites() {
        WriteProbe probe = new WriteProbe(simulation);
        probe.requireWrites(8 * SECOND, 2 * SECOND);
        probe.stop();
    }

    private void finish() {
        for (Machine machine : machines) {
            machine.volume().leaveFree(LARGE_BYTES);
            machine.start();
        }
        simulation.finish();
    }

    private void pass(long nanos) {
        world.runUntil(world.now() + nanos);
    }
}
