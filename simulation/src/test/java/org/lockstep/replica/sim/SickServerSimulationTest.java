package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.replica.sim.ScriptedFault.edit;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.Illness.Kind;
import org.lockstep.replica.sim.LowDisks.SecondFault;

/** One sick server costs the others next to nothing. {@code -Dsim.sickSeeds=N} runs more seeds. */
@Tag("slow")
class SickServerSimulationTest {
    private static final long SEEDS = Long.getLong("sim.sickSeeds", 2);
    private static final String RULES = "replica/space/LowDiskRules";

    enum Fault {
        DELAYS_ARE_NOT_ADDED_UP(Kind.PACKET_LOSS, "slows the others' writes", PlantedBug.DELAYS_NOT_ADDED_UP.edits()),
        A_CRASH_CLEARS_THE_RECORD(Kind.RESTART_LOOP, "too many view changes", PlantedBug.CRASH_CLEARS_RECORD.edits()),
        ONE_LOW_DISK_BINDS_ALL(
                Kind.LOW_DISK, "a bystander's write fails", edit(RULES, "return isReplaceable ||", "return")),
        A_LOW_SERVER_IS_NEVER_NEEDED(
                SecondFault.HUNG_DISK, "no write completes", edit(RULES, "view == View.WORKS", "true")),
        THE_LIMIT_IS_NOT_LIFTED(
                SecondFault.CRASH,
                "growth stays refused",
                edit("frontend/admission/FullDisks", "heardMillis.remove(id) != null", "false")),
        THE_OTHERS_ALWAYS_HAVE_SPACE(
                SecondFault.ALL_DISKS_FILL,
                "growth fills a member's disk",
                edit(RULES, "return isReplaceable", "return true"));

        private final ScriptedFault planted;

        Fault(Kind illness, String violation, List<SourceEdit> edits) {
            planted = new ScriptedFault(SickServer.class, illness, violation, edits);
        }

        Fault(SecondFault fault, String violation, List<SourceEdit> edits) {
            planted = new ScriptedFault(LowDisks.class, fault, violation, edits);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theOthersHardlyNotice(Kind illness) {
        // Runs 3 and 4 have five voters and a sick observer.
        long seeds = illness == Kind.PACKET_LOSS || illness == Kind.LOW_DISK ? SEEDS + 2 : SEEDS;
        LongStream.rangeClosed(1, seeds)
                .forEach(seed -> assertDoesNotThrow(() -> SickServer.run(illness, seed), "seed " + seed));
    }

    @ParameterizedTest
    @EnumSource
    void aServerWithAnExhaustedDiskReturnsWhenItIsNeeded(SecondFault fault) {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> LowDisks.run(fault, seed), "seed " + seed));
    }

    @Test
    void nothingIsLostAmidRandomFaults() {
        LongStream.rangeClosed(1, 12 * SEEDS)
                .mapToObj(number -> SimConfig.of(SimConfig.FIRST_ILLNESS_SEED + number, 30 * World.SECOND))
                .forEach(config -> assertDoesNotThrow(new Simulation(config, null)::run, "seed " + config.seed()));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.planted.assertDetectedInRun(fault == Fault.DELAYS_ARE_NOT_ADDED_UP ? 2 : 1);
    }
}
