package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.lockstep.fsync.FsyncPolicy.DURABLE;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.member.Bench;
import org.lockstep.ensemble.core.member.PlantedBug;

/** Leases that a voter must not grant, although it is asked, or must not take for ended. */
class LateGrantTest {
    private static final int SLEW_SEEDS = 5;
    /** The default of chrony's {@code maxslewrate}. */
    private static final double SLEW_MAX = 1.0 / 12;

    /** Only leases pass to and from server 1. Server 2 decides a view without it, and server 3 never hears of that. */
    private static void run() {
        Bench bench = new Bench(3);
        bench.run(1000);
        bench.isolated = 0;
        bench.lostFrom = (from, message) ->
                message instanceof Message.Decided || from.serverId() == 1 && !(message instanceof Message.Lease);
        for (int i = 0; i < 500 && bench.members.get(1).status().decided().viewId() == 1; i++) {
            bench.run(10);
        }
        assertEquals(2, bench.members.get(1).status().decided().viewId());
        assertEquals(1, bench.members.get(2).status().decided().viewId());

        if (bench.reads(0)) {
            throw new SimulationFailure("server 1 may read, although a view without it is decided");
        }
    }

    /** Servers 1 and 3 are a majority of the voters that server 3 knows, but not of the five that leave it out. */
    private static void missChangeOfVoters(int featureLevel) {
        Bench bench =
                new Bench(serverId -> EnsembleOptions.of(Bench.ids(serverId > 3 ? 5 : 3), DURABLE, new UUID(9, 9)), 5);
        ServerSettings settings =
                new ServerSettings(SharedSettings.of(featureLevel, DURABLE), ServerSettings.Activation.READY, Map.of());
        bench.members.forEach(member -> member.handle(new Input.Configure(settings)));
        bench.run(5000);
        bench.lostFrom = (from, message) -> {
            if (from.serverId() == 3 && message instanceof Message.Promise) {
                bench.isolated = 2;
            }
            return false;
        };
        Roster five = new Roster(1, Bench.ids(5), List.of(), List.of());
        bench.members.forEach(member -> member.handle(new Input.Adopt(five)));
        for (int i = 0; i < 500 && membersKnownTo(bench, 0).size() < 5; i++) {
            bench.run(10);
        }
        assertEquals(Bench.ids(5), membersKnownTo(bench, 0));
        bench.island = Set.of(0, 2);
        bench.run(10_000);
        assertEquals(List.of(2, 4, 5), membersKnownTo(bench, 1));
        if (bench.reads(2)) {
            throw new SimulationFailure("server 3 may read, although a view without it is decided");
        }
    }

    /** Server 1 has the slowest clock, and seems to have exited. The others have the fastest. */
    private static void cutOffSlowClock(long seed) {
        ScriptedRun run = new ScriptedRun(seed, 3, 0, DURABLE, PlantedBug.NONE);
        SimNode reader = run.node(1);
        List<SimNode> others = List.of(run.node(2), run.node(3));
        reader.slewClock(-SLEW_MAX);
        others.forEach(node -> node.slewClock(SLEW_MAX));
        run.runMillis(1000);
        run.await("lease", reader::mayRead);

        run.disconnect(1, 2, 3);
        others.forEach(node -> node.processGone(reader.self()));
        run.await(
                "view without server 1",
                () -> run.simulation.checker().lastDecided().memberOn(1) == null);
        if (reader.mayRead()) {
            throw new SimulationFailure("server 1 may read, although a view without it is decided");
        }
    }

    @Test
    void aLeaseEndsInTimeWhileChronySlewsTheClocksApart() {
        LongStream.rangeClosed(1, SLEW_SEEDS).forEach(LateGrantTest::cutOffSlowClock);
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void itFindsAMarginOfAnEighth() {
        new PlantedCore(List.of(PlantedBug.edit("context/Leases", "nanos + nanos / 4", "nanos + nanos / 8")))
                .assertFinds("server 1 may read", SLEW_SEEDS, LateGrantTest::cutOffSlowClock);
    }

    private static List<Integer> membersKnownTo(Bench bench, int index) {
        return bench.members.get(index).status().decided().members().stream()
                .map(MemberId::serverId)
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {SharedSettings.LEVEL_OLDEST_SERVED, SharedSettings.LEVEL_MAX})
    void aMemberThatMissedAChangeOfVotersStopsReading(int featureLevel) {
        missChangeOfVoters(featureLevel);
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void itFindsAGrantToAMemberThatMissedAChangeOfVoters() {
        PlantedCore planted = PlantedCore.with(PlantedBug.GRANTS_TO_OUTDATED_MEMBER);
        assertThrows(SimulationFailure.class, () -> planted.run(() -> missChangeOfVoters(SharedSettings.LEVEL_MAX)));
    }

    @Test
    void theOmittedMemberCannotRead() {
        run();
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void itFindsAGrantAfterTheAcceptance() {
        PlantedCore planted = PlantedCore.with(PlantedBug.GRANTS_AFTER_ACCEPTANCE);

        assertThrows(SimulationFailure.class, () -> planted.run(LateGrantTest::run));
    }
}
