package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.sim.SourceEdit;

/** {@code -Dreplica.restartSeeds=N} sets the number of {@link SafeRestarts} runs. */
@Tag("slow")
class SafeRestartsTest {
    static final long SEEDS = Long.getLong("replica.restartSeeds", 3);

    @Test
    void serversRestartOneAtATimeAndAnAbsentOneBlocksOnlyThoseThatAreNeeded() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            long number = seed;
            int grants = assertDoesNotThrow(() -> SafeRestarts.run(number), "seed " + seed);
            assertEquals(seed % 4 == 3, grants > 0, "restarts beside an absent server, seed " + seed);
        }
    }

    @Test
    void aMemberThatHasJustFrozenIsNotCountedOn() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            long number = seed;
            assertDoesNotThrow(() -> SafeRestarts.runBesideFrozenVoter(number, false), "seed " + seed);
        }
    }

    @Test
    void anIdleMemberWhoseDiskHangsIsNotCountedOn() {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> SafeRestarts.runBesideHungDisk(seed), "seed " + seed));
    }

    @Test
    void aStandbyThatHasJustFrozenIsNotCountedOn() {
        for (long seed = 1; seed <= SEEDS / 3; seed++) {
            long number = seed;
            assertDoesNotThrow(() -> SafeRestarts.runBesideFrozenVoter(number, true), "seed " + seed);
        }
    }

    @Test
    void aGrantedRestartWaitsIfAnotherVoterDiesBeforeItBegins() {
        for (long seed = 1; seed <= SEEDS / 3; seed++) {
            long number = seed;
            assertDoesNotThrow(() -> SafeRestarts.runWithDeathDuringWarmUp(number), "seed " + seed);
        }
    }

    @Tag("planted")
    @Test
    void findsAnApprovalThatOutlastsAFailure() throws Exception {
        new FaultSearch(
                        FaultSearch.Mode.DEATH_DURING_WARM_UP,
                        SourceEdit.sourcesOf("server").resolve("restart"),
                        "RestartTurns",
                        "current.answer() == RestartAdvice.Answer.NO",
                        "false")
                .assertDetected("while server 3 is dead");
    }

    @Tag("planted")
    @Test
    void findsAServerThatUsesTheGrantOfAnother() throws Exception {
        new FaultSearch(
                        FaultSearch.Mode.SAFE_RESTARTS,
                        SourceEdit.sourcesOf("server").resolve("restart"),
                        "RestartTurns",
                        "grant.serverId() == ensemble.myId()",
                        "true")
                .assertDetected("restart together");
    }
}
