package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;

/** Servers 1 and 2 are the view. Server 3 follows it from outside, and has applied a write that an old disk lacks. */
class OutdatedDiskTest {
    private static final long BEYOND_RESTART_GRACE_MILLIS = 30_000;

    @ParameterizedTest
    @EnumSource(names = {"DURABLE", "NO_SYNC"})
    void aRestartWaitsForTheMemberThatHasTheWrite(FsyncPolicy policy) {
        Bench bench = viewOfTwo(policy);
        Runnable restore = bench.backUp(0, Kept.ALL);
        write(bench);

        bench.silence(1);
        restore.run();
        restart(bench, 0);
        assertWaiting(bench);

        restart(bench, 1);
        for (int index = 0; index < 3; index++) {
            assertNotNull(bench.members.get(index).status().view());
            assertEquals(List.of(1), bench.baseValues(index));
        }
    }

    @Test
    void ifNoMemberHasTheWriteTheEnsembleContinuesFromTheStandby() {
        Bench bench = viewOfTwo(FsyncPolicy.DURABLE);
        List<Runnable> restores = List.of(bench.backUp(0, Kept.FLUSHED), bench.backUp(1, Kept.FLUSHED));
        write(bench);

        restores.forEach(Runnable::run);
        bench.restart(1);
        restart(bench, 0);

        assertTrue(bench.members.get(0).status().view().isRestore());
        assertEquals(3, bench.members.get(0).status().view().source().serverId());
    }

    @Test
    void aDiskThatIsUpToDateRestartsWithTheStandby() {
        Bench bench = viewOfTwo(FsyncPolicy.DURABLE);
        write(bench);

        bench.silence(1);
        restart(bench, 0);

        assertNotNull(bench.members.get(0).status().view());
        assertEquals(List.of(1), bench.baseValues(0));
    }

    @Test
    void aServerWithDataIgnoresAViewOfAnotherEnsemble() {
        Bench bench = viewOfTwo(FsyncPolicy.DURABLE);
        ViewRecord own = bench.members.get(2).status().decided();
        ViewRecord recovered = new ViewRecord(
                70_000, new UUID(7, 7), own.members(), own.voters(), own.origin(), own.source(), own.trim());

        bench.members.get(2).message(own.members().get(0), new Message.Decided(recovered));

        assertEquals(own, bench.members.get(2).status().decided());
    }

    private static Bench viewOfTwo(FsyncPolicy policy) {
        Bench bench = new Bench(EnsembleOptions.of(Bench.ids(3), policy, new UUID(9, 9)), 3);
        bench.run(1000);
        bench.lost = Message.JoinRequest.class::isInstance;
        bench.restart(2);
        bench.run(5000);
        assertEquals(2, bench.members.get(0).status().view().members().size());
        return bench;
    }

    private static void write(Bench bench) {
        bench.submit(0, 1);
        bench.run(500);
        assertEquals(List.of(1), bench.values(2));
    }

    private static void restart(Bench bench, int index) {
        bench.restart(index);
        bench.lost = message -> false;
        bench.run(BEYOND_RESTART_GRACE_MILLIS);
    }

    private static void assertWaiting(Bench bench) {
        assertNull(bench.members.get(0).status().view(), "the restart has dropped a write");
        assertEquals(List.of(1), bench.values(2));
        assertTrue(bench.notes().stream().anyMatch(note -> note.contains("server 3 has applied writes")));
    }
}
