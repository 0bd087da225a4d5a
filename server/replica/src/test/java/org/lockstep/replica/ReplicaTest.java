package org.lockstep.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.replica.ReplicaRig.PATIENCE_SECONDS;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.settings.ReplicaOptions;

/** Replicas that share one order, without clients, disks and sockets. */
class ReplicaTest {
    private final MemoryNetwork network = new MemoryNetwork();
    private final List<ReplicaRig> rigs = new ArrayList<>();
    private long checkpointBytes = Long.MAX_VALUE;

    @AfterEach
    void stop() throws InterruptedException {
        for (ReplicaRig rig : rigs) {
            rig.stop();
        }
    }

    private List<ReplicaRig> start(int count, FsyncPolicy policy, long zxidsPerView) throws InterruptedException {
        List<Integer> ids = java.util.stream.IntStream.rangeClosed(1, count).boxed().toList();
        for (int id : ids) {
            rigs.add(new ReplicaRig(id, ids, policy, network, zxidsPerView));
        }
        for (ReplicaRig rig : rigs) {
            rig.checkpointBytes = checkpointBytes;
            rig.start();
        }
        for (ReplicaRig rig : rigs) {
            rig.awaitView(1, count);
            assertEquals(0, rig.openSession().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join()[1]);
        }
        return rigs;
    }

    private static void settle(List<ReplicaRig> rigs, long lastZxid) throws InterruptedException {
        for (ReplicaRig rig : rigs) {
            rig.awaitZxid(lastZxid);
            assertEquals(List.of(), rig.failures);
            assertEquals(rigs.get(0).digest(), rig.digest());
        }
    }

    /** What each writes is answered in order, and everybody has the same in the end. */
    private static long write(List<ReplicaRig> writers, String prefix, int count) {
        List<List<CompletableFuture<long[]>>> answers = new ArrayList<>();
        for (int w = 0; w < writers.size(); w++) {
            answers.add(new ArrayList<>());
            for (int i = 0; i < count; i++) {
                answers.get(w).add(writers.get(w).create("/" + prefix + w + "-" + i));
            }
        }
        long highest = 0;
        for (List<CompletableFuture<long[]>> ofOne : answers) {
            long last = 0;
            for (CompletableFuture<long[]> each : ofOne) {
                long[] answer = each.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
                assertEquals(0, answer[1], "error code");
                assertTrue(answer[0] > last, "zxid 0x" + Long.toHexString(answer[0]) + " after 0x" + Long.toHexString(last));
                last = answer[0];
            }
            highest = Math.max(highest, last);
        }
        return highest;
    }

    @ParameterizedTest
    @EnumSource
    void oneServerIsAnEnsembleOfOne(FsyncPolicy policy) throws Exception {
        List<ReplicaRig> all = start(1, policy, ReplicaOptions.ZXIDS_PER_VIEW);
        settle(all, write(all, "a", 500));
        long digest = all.get(0).digest();
        all.get(0).stop();
        all.get(0).start();
        all.get(0).awaitView(2, 1);
        assertEquals(digest, all.get(0).digest());
        settle(all, write(all, "b", 10));
    }

    /** Another server may hold an earlier request, and wait for one that has got past it. */
    @Test
    void whatComesBeforeAHeldRequestIsAppliedAtAStart(@TempDir Path directory) throws Exception {
        ReplicaRig rig = start(1, FsyncPolicy.DURABLE, ReplicaOptions.ZXIDS_PER_VIEW).get(0);
        long before = write(rigs, "a", 1);
        write(rigs, "b", 1);
        rig.stop();
        List<Position> places = new ArrayList<>();
        rig.disk.open().read(Position.START, 2, Trim.nothing(1), 1 << 20).slots().forEach(slot -> places.add(slot.position()));
        byte[] held = DeadlyRequests.inMemory().encodeWith(new DeadlyRequests.Request(places.get(places.size() - 1), 0));
        rig.deadly = DeadlyRequests.open(directory.resolve("applying"), "boot", null, held, List.of(), false);
        rig.start();
        rig.awaitZxid(before);
        assertEquals(before, rig.lastZxid());
        assertEquals(0, rig.viewId(), "the request is held");
    }

    @ParameterizedTest
    @EnumSource
    void threeServersShareOneOrder(FsyncPolicy policy) throws Exception {
        List<ReplicaRig> all = start(3, policy, ReplicaOptions.ZXIDS_PER_VIEW);
        for (int round = 0; round < 10; round++) {
            settle(all, write(all, "round" + round + "-", 50));
        }
        if (policy == FsyncPolicy.DURABLE) { // once is enough: it takes a timer's period
            for (ReplicaRig rig : all) {
                rig.awaitComparison();
            }
        }
    }

    /** As disks that are shared do: what waits for one must be the write, and not all that its server has to say. */
    @Test
    void aDiskThatStandsStillForLongerThanTheFailureTimeoutIsWaitedForAndCostsNobodyItsPlace() throws Exception {
        List<ReplicaRig> all = start(3, FsyncPolicy.DURABLE, ReplicaOptions.ZXIDS_PER_VIEW);
        for (ReplicaRig idle : all.subList(1, 3)) {
            idle.onLoop(() -> {
                idle.replica.requests().setQuiet(() -> true); // no client was heard of
                return null;
            });
        }
        settle(all, write(all.subList(0, 1), "before", 1));
        long stallMillis = all.get(0).failureTimeoutMillis() * 8 / 5;
        long beginNanos = System.nanoTime();
        for (ReplicaRig rig : all) {
            rig.disk.stall(stallMillis);
        }
        settle(all, write(all.subList(0, 1), "while", 1));
        assertTrue(System.nanoTime() - beginNanos >= TimeUnit.MILLISECONDS.toNanos(stallMillis), "no disk stood still");
        for (ReplicaRig rig : all) {
            assertEquals(List.of("view 1"), rig.heard);
        }
    }

    @ParameterizedTest
    @EnumSource
    void survivorsGoOnAndLoseNothing(FsyncPolicy policy) throws Exception {
        List<ReplicaRig> all = start(3, policy, ReplicaOptions.ZXIDS_PER_VIEW);
        write(all, "a", 100);
        List<CompletableFuture<long[]>> open = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            open.add(all.get(1).create("/open-" + i));
        }
        rigs.remove(0).stop();
        long last = 0;
        for (CompletableFuture<long[]> each : open) {
            long[] answer = each.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
            assertEquals(0, answer[1]);
            assertTrue(answer[0] > last);
            last = answer[0];
        }
        for (ReplicaRig rig : rigs) {
            rig.awaitView(2, 2);
        }
        settle(rigs, write(rigs, "b", 100));
    }

    @ParameterizedTest
    @EnumSource
    void aViewWhoseZxidsAreUsedUpGivesWayToTheNext(FsyncPolicy policy) throws Exception {
        List<ReplicaRig> all = start(3, policy, 300);
        long last = 0;
        for (int round = 0; round < 20; round++) {
            last = write(all, "round" + round + "-", 30);
        }
        settle(all, last);
        assertTrue(all.get(0).viewId() > 2, "still in view " + all.get(0).viewId());
        assertTrue((last & 0xffff_ffffL) < 600, "the counter ran on to 0x" + Long.toHexString(last));
    }

    @ParameterizedTest
    @EnumSource
    void whoReturnsIsToldWhatItMissed(FsyncPolicy policy) throws Exception {
        List<ReplicaRig> all = start(3, policy, ReplicaOptions.ZXIDS_PER_VIEW);
        write(all, "a", 100);
        all.get(2).stop();
        write(all.subList(0, 2), "b", 100);
        all.get(2).start();
        for (ReplicaRig rig : all) {
            rig.awaitView(3, 3);
        }
        settle(all, write(all, "c", 100));
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void whoSleptTooLongLosesItsClientsAndComesBack(FsyncPolicy policy) throws Exception {
        List<ReplicaRig> all = start(3, policy, ReplicaOptions.ZXIDS_PER_VIEW);
        write(all, "a", 10);
        CountDownLatch othersWentOn = new CountDownLatch(1);
        all.get(1).loop.execute(() -> {
            try {
                Thread.sleep(2500);
                othersWentOn.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        CompletableFuture<long[]> late = all.get(1).create("/late");
        write(List.of(all.get(0), all.get(2)), "b", 100);
        othersWentOn.countDown();
        for (ReplicaRig rig : all) {
            rig.awaitView(3, 3);
        }
        assertTrue(all.get(1).heard.contains("excluded"), all.get(1).heard.toString());
        assertTrue(!late.isDone() || late.join()[1] == 0, "an answer that nobody may give");
        settle(all, write(all, "c", 100));
    }

    @ParameterizedTest
    @EnumSource
    void allStopAndStartAgainWithEverything(FsyncPolicy policy) throws Exception {
        List<ReplicaRig> all = start(3, policy, ReplicaOptions.ZXIDS_PER_VIEW);
        settle(all, write(all, "a", 200));
        long digest = all.get(0).digest();
        for (ReplicaRig rig : all) {
            rig.stop();
        }
        for (ReplicaRig rig : all) {
            rig.start();
        }
        for (ReplicaRig rig : all) {
            rig.awaitView(2, 3);
            assertEquals(digest, rig.digest());
        }
        settle(all, write(all, "b", 50));
    }

    @Test
    void aStopSucceedsIfTheLogCannotBeMarkedAsClosed() throws Exception {
        ReplicaRig rig = start(3, FsyncPolicy.DURABLE, ReplicaOptions.ZXIDS_PER_VIEW).remove(0);
        rig.disk.failsToMark = true;

        rig.stop();

        assertEquals(1, rig.disk.closingMarks.get());
        assertEquals(List.of(), rig.failures);
    }

    /** An observer may hear what it has asked for again, or not: with a copied state nobody can tell. */
    @Test
    void whatWaitsIsForgottenWhenAStateIsToBeCopied() {
        ReplicaRig alone = new ReplicaRig(1, List.of(1, 2, 3), FsyncPolicy.NO_SYNC, network, ReplicaOptions.ZXIDS_PER_VIEW);
        rigs.add(alone);
        alone.start();
        CompletableFuture<long[]> answer = alone.openSession();
        assertTrue(alone.onLoop(() -> alone.replica.status().outstandingCount()) > 0);
        alone.onLoop(() -> {
            alone.core.effects().add(new Effect.RoleChanged(Role.STARTING, new Role.CatchingUp(true), "its log is too short", null));
            ((Incarnation) alone.listener).turn();
            return null;
        });
        assertEquals(0, alone.onLoop(() -> alone.replica.status().outstandingCount()));
        assertFalse(answer.isDone());
    }

    @Test
    void manyChangesAreWrittenEarlyUnlessTheStateIsBeingRead() throws InterruptedException {
        ReplicaRig rig = start(1, FsyncPolicy.DURABLE, ReplicaOptions.ZXIDS_PER_VIEW).get(0);
        int before = rig.checkpointCount.get();
        rig.pinned = true;
        rig.loop.skippedNanos = TimeUnit.MILLISECONDS.toNanos(ReplicaRig.CHECKPOINT_MILLIS / 4);
        for (int i = 0; i < 15; i++) {
            write(rigs, "many" + i + "-", 1000);
        }
        assertEquals(before, rig.checkpointCount.get());
        rig.pinned = false;
        for (int i = 0; rig.checkpointCount.get() == before; i++) {
            assertTrue(i < 2000, "no checkpoint has come");
            write(rigs, "more" + i + "-", 1);
            Thread.sleep(10);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 100000, 10, true, false, 159", "3, 100000, 10, true, false, 159", "1, 100000, 10, false, false, 10",
        "1, 100000, 10, true, true, 10", "1, 50000, 20, true, false, 20", "1, 50000, 10, true, false, 167"})
    void bulkDataPostponesACheckpointUpToABound(int servers, int bytes, int znodes, boolean logHasRoom, boolean diskIsLow,
            int expectedSets) throws InterruptedException {
        checkpointBytes = 1_000_000;
        ReplicaRig rig = start(servers, FsyncPolicy.DURABLE, ReplicaOptions.ZXIDS_PER_VIEW).get(0);
        rigs.forEach(each -> each.disk.hasRoomForLargeWrites = logHasRoom);
        rig.loop.execute(() -> rig.replica.setRoomIsScarce(() -> diskIsLow));
        write(rigs, "n", znodes);
        for (int i = 0; i < expectedSets; i++) {
            assertEquals(0, rig.checkpointCount.get(), "after " + i + " sets");
            assertEquals(0, rig.set("/n0-" + i % znodes, new byte[bytes]).orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join()[1]);
        }
        for (int i = 0; rig.checkpointCount.get() == 0; i++) {
            assertTrue(i < 2000, "no checkpoint was written");
            Thread.sleep(10);
        }
    }

    @Test
    void writesGoOnAfterOneStepOfALongCompaction() throws InterruptedException {
        ReplicaRig rig = start(1, FsyncPolicy.DURABLE, ReplicaOptions.ZXIDS_PER_VIEW).get(0);
        rig.backlogPerCheckpoint = 1_000_000; // about 1.5 times what the rig's heap allows
        try {
            rig.loop.execute(rig.replica::checkpoint);
            for (int i = 0; !rig.onLoop(rig.replica.requests()::isFull); i++) {
                assertTrue(i < 2000, "the backlog does not hold back writes");
                Thread.sleep(10);
            }
            rig.compactionSteps.release();
            write(rigs, "beside", 10);
            assertFalse(rig.onLoop(rig.replica.requests()::isFull));
        } finally {
            rig.compactionSteps.release(1000);
        }
    }
}
