package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.codec.ProtocolVersions;
import org.lockstep.ensemble.core.SharedSettings;

/** Most seeds test this build, and most of the others an upgrade that users make. */
class LevelPlanTest {
    /** As many as the whole server's simulator runs. */
    private static final List<LevelPlan> PLANS =
            LongStream.rangeClosed(1, 290).mapToObj(LevelPlan::ofSeed).toList();

    @Test
    void theListOfReleasesStartsWithThisBuildAndHasNoGap() {
        assertEquals(
                countDown(SharedSettings.LEVEL_MAX, SharedSettings.LEVEL_OLDEST_SERVED),
                Release.ALL.stream().map(Release::level).distinct().toList(),
                "add the new feature level to Release.ALL");
        assertEquals(
                countDown(ProtocolVersions.NEWEST, ProtocolVersions.OLDEST),
                Release.ALL.stream().map(Release::protocolVersion).distinct().toList(),
                "add the new protocol version to Release.ALL");
    }

    private static List<Integer> countDown(int from, int to) {
        return IntStream.iterate(from, i -> i >= to, i -> i - 1).boxed().toList();
    }

    @Test
    void theSharesHoldForAnyNumberOfSeeds() {
        int newest = 0;
        int recentUpgrades = 0;
        for (int seeds = 1; seeds <= PLANS.size(); seeds++) {
            LevelPlan plan = PLANS.get(seeds - 1);
            newest += !plan.upgrades() && plan.firstLevel() == SharedSettings.LEVEL_MAX ? 1 : 0;
            recentUpgrades += plan.upgrades() && Release.ALL.indexOf(plan.start()) <= 2 ? 1 : 0;
            assertTrue(4 * newest >= 3 * seeds, newest + " of " + seeds + " seeds have the newest level");
            assertTrue(3 * recentUpgrades >= 2 * (seeds - newest), recentUpgrades + " upgrades in " + seeds + " seeds");
        }
    }

    @Test
    void everyEarlierReleaseIsUpgraded() {
        IntStream.range(1, Release.ALL.size())
                .mapToObj(LevelPlan::upgradeFrom)
                .forEach(plan -> assertTrue(PLANS.contains(plan), plan::toString));
    }
}
