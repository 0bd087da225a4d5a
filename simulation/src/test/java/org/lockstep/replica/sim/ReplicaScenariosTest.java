package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.Role;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.ReplicaStatus;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.StateDoesNotFitException;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.state.watches.Watcher;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** Rules of the replica that random runs do not reach or do not judge. */
class ReplicaScenariosTest {
    /** Selects fixed timeouts, no standby, and none of the variants that go by the seed's remainders. */
    private static final long SEED = 4;

    private static final long SESSION_ID = 1;
    private static final long LOG_KEPT_BYTES = 1000;
    private static final int WATCH_RECURSIVE = 1;
    /** Longer than any scenario, so that the timer starts no checkpoint. */
    private static final long CHECKPOINT_MILLIS = 60_000;

    private final List<Long> answeredZxids = new ArrayList<>();
    private FsyncPolicy policy = FsyncPolicy.DURABLE;
    private long checkpointBytes = Long.MAX_VALUE;
    private long zxidsPerView = ReplicaOptions.ZXIDS_PER_VIEW;
    private Simulation simulation;
    private List<Machine> machines;
    /** The server that gets the requests, and its store. */
    private Machine server;

    private ObservedStore store;

    @AfterEach
    void end() {
        simulation.world().end();
    }

    @ParameterizedTest
    @EnumSource
    void writesStayInOrderWhenZxidsRunOutAndWhenAMemberDies(FsyncPolicy each) {
        policy = each;
        zxidsPerView = 100;
        start(3, 0);
        for (int round = 0; round < 12; round++) {
            createAndWait("/round" + round + "-", 30);
        }
        assertTrue(status().view().viewId() > 2);
        assertTrue(answeredZxids.stream().allMatch(zxid -> zxid.intValue() < 2 * zxidsPerView));

        simulation.world().after(MILLI / 10, () -> simulation.machine(3).kill(false));
        createAndWait("/inFlight", 30);

        await(() -> status().view().members().size() == 2);
        assertEquals(answeredZxids.stream().sorted().distinct().toList(), answeredZxids);
    }

    /** A member that fsynced on its event loop would send no heartbeats meanwhile. */
    @Test
    void aStallOfAllDisksBeyondTheFailureTimeoutChangesNoView() {
        start(3, 0);
        // One loop must keep running in any case, to notice that the others are silent.
        machines.forEach(machine -> machine.replica().requests().setQuiet(() -> machine != server));
        pass(SECOND);
        long stallNanos = 2 * simulation.config().options().failureTimeoutNanos();
        machines.forEach(machine -> machine.setFsyncNanos(stallNanos));

        create("/a");
        assertWholeFor(stallNanos - MILLI);
        assertEquals(List.of(), answeredZxids);
        machines.forEach(machine -> machine.setFsyncNanos(0));

        assertWholeFor(3 * SECOND);
        assertEquals(1, answeredZxids.size());
        assertEquals(1, status().view().viewId());
    }

    /** Another server may hold an earlier request, and wait for a server that has got past it. */
    @Test
    void aStartAppliesEverythingBeforeAHeldRequest(@TempDir Path directory) throws Exception {
        start(1, 0);
        createAndWait("/before", 1);
        createAndWait("/held", 1);
        byte[] held = DeadlyRequests.inMemory().encodeWith(new DeadlyRequests.Request(status().applied(), 0));
        DeadlyRequests poison =
                DeadlyRequests.open(directory.resolve("applying"), "boot", null, held, List.of(), false);
        server.overrides.poisonRequests = poison;

        server.kill(false);
        server.start();
        pass(SECOND);

        assertEquals(answeredZxids.get(0), server.state().lastZxid());
        assertNull(status().view());
    }

    @Test
    void aStopSucceedsIfTheLogCannotBeMarkedAsClosed() {
        start(3, 0);
        int[] attempts = {0};
        server.overrides.beforeClosingMark = () -> {
            attempts[0]++;
            throw new LogFailedException("no space left on device");
        };

        stop();

        assertEquals(1, attempts[0]);
        assertEquals(1, store.checkpoints);
    }

    /** Nobody can tell whether the copied state will contain them. */
    @Test
    void anObserverDropsItsPendingWritesWhenItMustCopyAState() {
        checkpointBytes = 1000;
        start(1, 1);
        Machine observer = simulation.machine(2);
        ReplicaStatus observed = observer.replica().status();
        simulation.network().cut(1, 2);
        simulation.network().cut(2, 1);
        simulation.network().breakLink(1, 2);
        boolean[] answered = {false};
        observer.process().execute(() -> WriteProbe.submit(observer, new byte[0], () -> answered[0] = true));
        pass(2 * SECOND); // until the voter keeps no slots in memory for it
        for (int round = 0; round < 5; round++) {
            createAndWait("/round" + round + "-", 30);
            pass(20 * MILLI);
        }
        assertTrue(observed.outstandingCount() > 0);

        simulation.network().heal();
        await(() -> observed.role().equals(new Role.CatchingUp(true)));

        assertEquals(0, observed.outstandingCount());
        assertFalse(answered[0]);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingIsAppliedAnsweredOrStoredAfterHalfASlot(boolean isError) throws Exception {
        start(1, 0);
        Throwable thrown = isError ? new OutOfMemoryError("planted") : new IllegalStateException("planted");
        List<Throwable> failures = new ArrayList<>();
        server.overrides.fatal = (what, cause) -> failures.add(cause);
        byte[] watch =
                new JuteWriter().writeString("/b").writeInt(WATCH_RECURSIVE).toByteArray();
        Watcher watcher = new BrokenWatcher(0, Identities.NONE, thrown);
        server.state().read(OpCode.ADD_WATCH, 0, Identities.NONE, new JuteReader(watch), watcher, new JuteWriter());
        List<String> slot = List.of("/a", "/b", "/c");

        slot.forEach(this::create);
        await(() -> !failures.isEmpty());
        create("/later");
        pass(SECOND);

        assertEquals(thrown, failures.get(0));
        assertFalse(server.frontend().isServing());
        assertTrue(answeredZxids.size() <= 1, "only /a may be answered");
        stop();
        assertEquals(0, store.checkpoints);

        server.overrides.fatal = null;
        server.start();
        await(simulation::isWhole);
        slot.forEach(path -> assertTrue(Checker.exists(server.state(), path), path));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 100000, 10, true, false, 159",
        "3, 100000, 10, true, false, 159",
        "1, 100000, 10, false, false, 10",
        "1, 100000, 10, true, true, 10",
        "1, 50000, 20, true, false, 20",
        "1, 50000, 10, true, false, 167"
    })
    void bulkDataPostponesACheckpointUpToABound(
            int voters, int bytes, int znodes, boolean logHasRoom, boolean diskIsLow, int expectedSets) {
        checkpointBytes = 1_000_000;
        start(voters, 0);
        server.overrides.logHasRoomForLargeWrites = logHasRoom;
        server.replica().setRoomIsScarce(() -> diskIsLow);
        createAndWait("/n", znodes);

        for (int i = 0; i < expectedSets; i++) {
            assertCheckpoints(0);
            JuteWriter body = new JuteWriter().writeString("/n" + i % znodes).writeBuffer(new byte[bytes]);
            submit(OpCode.SET_DATA, body.writeInt(-1));
            awaitAnswers(1);
        }

        assertCheckpoints(1);
    }

    @Test
    void writesGoOnAfterOneStepOfALongCompaction() {
        start(1, 0);
        RequestOrder requests = server.replica().requests();
        store.backlog = 1_000_000; // about 1.5 times what the heap allows
        server.process().execute(server.replica()::checkpoint);
        await(requests::isFull);

        store.backlog /= 2;
        createAndWait("/beside", 10);

        await(() -> !requests.isFull());
    }

    @Test
    void writesGoOnWithoutCheckpointsUntilMemoryRunsOut() {
        checkpointBytes = 100_000;
        start(1, 0);
        createAndWait("/n", 1);
        store.lacksSpace = true;
        int writes = 0;
        for (; !store.refusesWrites; writes++) {
            assertFalse(server.replica().requests().isFull());
            submit(
                    OpCode.SET_DATA,
                    new JuteWriter()
                            .writeString("/n0")
                            .writeBuffer(new byte[1000])
                            .writeInt(-1));
            awaitAnswers(1);
        }
        assertTrue(writes > 250, "only " + writes);
        assertCheckpoints(0);

        store.lacksSpace = false;
        await(() -> store.checkpoints == 2);
    }

    @ParameterizedTest
    @EnumSource
    void anExcludedServerRejoinsAndStopsWithoutACheckpoint(FsyncPolicy each) {
        policy = each;
        start(3, 0);
        server.overrides.store = real -> {
            store = new ObservedStore(real);
            store.lacksSpace = true;
            return store;
        };
        store.lacksSpace = true;
        createAndWait("/before", 10);

        server.standStill(3 * simulation.config().options().failureTimeoutNanos());
        await(() -> !simulation.isWhole());
        await(simulation::isWhole);
        createAndWait("/after", 10);
        long znodes = server.state().nodeCount();
        stop();
        server.start();

        await(simulation::isWhole);
        await(() -> server.state().nodeCount() == znodes);
        assertCheckpoints(0);
    }

    private void start(int voters, int observers) {
        simulation = new Simulation(SimConfig.scriptedWithSeed(SEED, voters, observers, policy, 0, SECOND), null);
        machines = IntStream.rangeClosed(1, voters + observers)
                .mapToObj(simulation::machine)
                .toList();
        server = machines.get(0);
        server.overrides.store = real -> store = new ObservedStore(real);
        for (Machine machine : machines) {
            machine.overrides.options = this::options;
            machine.start();
        }
        await(simulation::isWhole);
        submit(OpCode.CREATE_SESSION, new SessionOwner(1, 1).writeTo(new JuteWriter().writeInt(30_000)));
        awaitAnswers(1);
        answeredZxids.clear();
    }

    private ReplicaOptions options(ReplicaOptions usual) {
        return new ReplicaOptions(
                policy,
                usual.maxUnsyncedBytes(),
                CHECKPOINT_MILLIS,
                checkpointBytes,
                LOG_KEPT_BYTES,
                usual.outstandingMax(),
                zxidsPerView,
                usual.slotBytesMax(),
                usual.fsyncWarningMillis(),
                usual.localReads(),
                1 << 30);
    }

    private void stop() {
        server.stop(() -> {});
        await(() -> !server.isUp());
    }

    private void createAndWait(String prefix, int count) {
        IntStream.range(0, count).forEach(i -> create(prefix + i));
        awaitAnswers(count);
    }

    private void create(String path) {
        JuteWriter body = new JuteWriter().writeString(path).writeBuffer(new byte[1]);
        body.writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone");
        submit(OpCode.CREATE, body.writeInt(0));
    }

    private void submit(int opcode, JuteWriter body) {
        Pending pending = reply -> {
            assertEquals(ErrorCode.OK, reply.err);
            answeredZxids.add(reply.zxid);
        };
        RequestOrder requests = server.replica().requests();
        byte[] ids = Identities.NONE.encoded();
        server.process().execute(() -> {
            var attach = opcode == OpCode.CREATE_SESSION ? 0 : server.state().attach(SESSION_ID);
            requests.submit(pending, opcode, SESSION_ID, attach, 0, ids, body.array(), 0, body.length());
        });
    }

    private ReplicaStatus status() {
        return server.replica().status();
    }

    private void assertWholeFor(long nanos) {
        assertFalse(simulation.world().runTo(() -> !simulation.isWhole(), nanos), simulation::toString);
    }

    private void assertCheckpoints(int expected) {
        pass(10 * MILLI); // long enough to write one
        assertEquals(expected, store.checkpoints, "after " + answeredZxids.size() + " writes");
    }

    private void awaitAnswers(int count) {
        int total = answeredZxids.size() + count;
        await(() -> answeredZxids.size() == total);
    }

    private void await(BooleanSupplier condition) {
        assertTrue(simulation.world().runTo(condition, 10 * SECOND), simulation::toString);
    }

    private void pass(long nanos) {
        simulation.world().runUntil(simulation.world().now() + nanos);
    }

    private record BrokenWatcher(long sessionId, Identities identities, Throwable failure) implements Watcher {
        @Override
        public void onEvent(int type, String path, long zxid) {
            if (failure instanceof Error error) {
                throw error;
            }
            throw (RuntimeException) failure;
        }
    }

    /** Counts checkpoints, and reports the backlog that the scenario sets. */
    private static final class ObservedStore implements CheckpointStore {
        private final CheckpointStore real;
        int checkpoints;
        long backlog;
        boolean lacksSpace;
        boolean refusesWrites;

        ObservedStore(CheckpointStore real) {
            this.real = real;
        }

        @Override
        public void write(Checkpoint checkpoint) {
            if (lacksSpace) {
                throw new StateDoesNotFitException("no inodes left", checkpoint.mark(), false);
            }
            real.write(checkpoint);
            checkpoints++;
        }

        @Override
        public void refuseWrites() {
            refusesWrites = true;
        }

        @Override
        public long compactionBacklog() {
            return backlog;
        }
    }
}
