package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Message.TransferRequest;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** Servers come and go while a full-cluster restart is being staged. Each script also runs with a planted bug. */
@Tag("slow")
@Tag("planted")
class RestartStagingTest {
    private static final String NO_WRITES = "no write was acknowledged";

    @Test
    void aJoinersNewProcessTakesItsPlaceAtOnce() {
        check("shouldJoinRestart(vote.from())", "false", NO_WRITES, () -> replaceJoiner(0));
    }

    @Test
    void aLongStateCopyCostsNoSecondBallot() {
        check("|| mayChooseAgain()", "", "second ballot", () -> {
            for (int step = 0; step < 4; step++) {
                replaceJoiner(6 * SECOND + step * 25 * MILLI);
            }
        });
    }

    @Test
    void aWipedSourceIsNotChosenAgain() {
        check("hears(process)", "hears(process.serverId())", NO_WRITES, RestartStagingTest::wipeSource);
    }

    @Test
    void aSlowJoinerHasNotRelapsed() {
        dropJoinerTwice();
        SourceEdit bug = PlantedBug.edit("context/Penalties", "!isWarmingUp(process)", "true");
        new PlantedCore(List.of(bug)).assertFinds("stays out", RestartStagingTest::dropJoinerTwice);
    }

    private static void check(String original, String faulty, String violation, PlantedCore.Task script) {
        script.run();
        new PlantedCore(List.of(PlantedBug.edit("election/Coordinator", original, faulty)))
                .assertFinds(violation, script);
    }

    /** A joiner that has copied a state also returns as a new incarnation. */
    private static void replaceJoiner(long afterNanos) {
        Outage outage = withFailureTimeout(5 * SECOND);
        List<TransferRequest> requests = restartUntilStaging(outage, 1, 2);
        SimNode joiner = outage.node(requests.get(0).joinerId());
        joiner.slowDown(1_000_000);
        outage.runFor(afterNanos);
        joiner.kill(false);
        joiner.slowDown(1);
        joiner.start();
        outage.requireWrites(2 * SECOND, SECOND);
        if (requests.stream().map(TransferRequest::ballot).distinct().count() > 1) {
            throw new SimulationFailure("the restart needs a back-off and a second ballot");
        }
    }

    /** Server 1 coordinates, but cannot be the source. */
    private static void wipeSource() {
        Outage outage = withFailureTimeout(SECOND);
        outage.node(1).kill(false);
        outage.simulation.clients().spread(List.of(2));
        outage.runFor(3 * SECOND);
        TransferRequest request = restartUntilStaging(outage, 1, 2, 3).get(0);
        SimNode source = outage.node(request.value().source().serverId());
        source.wipe();
        outage.runFor(300 * MILLI);
        source.start();
        outage.requireWrites(5 * SECOND, SECOND);
    }

    /** It is dropped when server 3 arrives, and again when that is ready. */
    private static void dropJoinerTwice() {
        Outage outage = withFailureTimeout(SECOND);
        SimNode joiner = outage.node(restartUntilStaging(outage, 1, 2).get(0).joinerId());
        joiner.slowDown(1_000_000);
        outage.runFor(3 * SECOND);
        outage.node(3).setFsyncNanos(20 * MILLI); // so that it is heard before it promises
        outage.node(3).start();
        outage.requireWrites(5 * SECOND, SECOND);
        joiner.kill(false);
        joiner.slowDown(1);
        joiner.start();
        outage.runFor(10 * SECOND);
        if (!outage.members().contains(joiner.serverId())) {
            throw new SimulationFailure("the joiner stays out\n" + outage.simulation.states());
        }
    }

    private static Outage withFailureTimeout(long nanos) {
        return new Outage(
                Outage.config(1, 3, FsyncPolicy.DURABLE, PlantedBug.NONE),
                settings -> settings.setFailureTimeout(nanos));
    }

    /** Kills all servers and starts these. Returns the coordinator's requests, in a list that keeps growing. */
    private static List<TransferRequest> restartUntilStaging(Outage outage, int... serverIds) {
        for (int id = 1; id <= 3; id++) {
            outage.node(id).kill(false);
        }
        for (int id : serverIds) {
            outage.node(id).start();
        }
        List<TransferRequest> requests = new ArrayList<>();
        outage.simulation.network().watch((message, from) -> {
            if (message instanceof TransferRequest request) {
                requests.add(request);
            }
        });
        outage.simulation.runUntil(outage.simulation.now() + 60 * SECOND, () -> !requests.isEmpty());
        return requests;
    }
}
