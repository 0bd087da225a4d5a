package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** An observer is too busy to apply what it is fed. No member but its feeder keeps the log for it. */
@Tag("slow")
class BusyFollowerTest {
    @Test
    void itStaysWithItsFeeder() {
        run();
    }

    @Tag("planted")
    @Test
    void itMovesOnIfSkippedFeedsCountAsSilence() {
        SourceEdit bug = PlantedBug.edit("following/Follower", " && !isFed()", "");
        new PlantedCore(List.of(bug)).assertFinds("is fed by", BusyFollowerTest::run);
    }

    private static void run() {
        Outage outage = new Outage(SimConfig.sound(1, 3, 1, FsyncPolicy.DURABLE));
        Set<Integer> feeders = new TreeSet<>();
        outage.simulation.network().watch((message, from) -> {
            if (message instanceof Message.Feed || message instanceof Message.Behind) {
                feeders.add(from);
            }
        });
        outage.node(4).skipFeedsFor(2 * SECOND);
        outage.runUntil(() -> !outage.node(4).serves());
        outage.runUntil(outage.node(4)::serves);
        if (feeders.size() != 1) {
            throw new SimulationFailure("the observer is fed by servers " + feeders);
        }
    }
}
