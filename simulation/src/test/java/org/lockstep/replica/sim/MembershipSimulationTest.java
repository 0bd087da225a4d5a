package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.server.config.EnsembleServer;

/** Runs in which a {@link MembershipOperator} works. {@code -Dreplica.membershipSeeds=N} sets their number. */
@Tag("slow")
class MembershipSimulationTest {
    private static final long SEEDS = Long.getLong("replica.membershipSeeds", 10);
    private static final long FIRST = SimConfig.FIRST_MEMBERSHIP_SEED + 1;
    private static final Path CORE = Path.of("../ensemble/src/main/java/org/lockstep/ensemble/core");

    @Test
    void changesFinishAndClientsKeepTheirGuarantees() {
        long changes = LongStream.rangeClosed(FIRST, FIRST + SEEDS - 1)
                .parallel()
                .map(MembershipSimulationTest::changesOf)
                .sum();

        assertTrue(changes > 2 * SEEDS, "only " + changes + " changes finished");
    }

    @Test
    void aSeedRunsTheSameTwice() {
        assertEquals(simulation(FIRST).run(), simulation(FIRST).run());
    }

    /** Without their votes there would be no majority to adopt the list that takes those votes away. */
    @Test
    void votersThatAreEditedIntoObserversVoteUntilTheListIsAdopted() {
        Simulation simulation = simulation(FIRST);
        World world = simulation.world();
        List<Machine> machines =
                IntStream.rangeClosed(1, 5).mapToObj(simulation::machine).toList();
        List<EnsembleServer> edited = IntStream.rangeClosed(1, 5)
                .mapToObj(id -> SimConfigFiles.line(id, id <= 2))
                .toList();
        try {
            machines.forEach(Machine::start);
            assertTrue(world.runTo(simulation::isWhole, 30 * World.SECOND), simulation::toString);
            world.runUntil(world.now() + World.SECOND);

            for (Machine machine : machines) {
                machine.kill(false);
                machine.configFiles().edit(edited);
                machine.start();
            }

            BooleanSupplier adopted = () -> machines.stream()
                    .allMatch(machine -> machine.state().membership().publishedVersion() > 0
                            && machine.isObserver() == (machine.serverId() <= 2));
            assertTrue(world.runTo(adopted, 60 * World.SECOND), simulation::toString);
        } finally {
            world.end();
        }
    }

    @Tag("planted")
    @Test
    void findsAStandbyThatIsNotAdmittedWhenAllMembersAreToLeave() throws Exception {
        new FaultSearch(
                        FaultSearch.Mode.ALL_MEMBERS_LEAVE,
                        CORE,
                        "context/Electorate",
                        "boolean needsAsMember(int serverId) {",
                        "boolean needsAsMember(int serverId) { if (true) { return false; }")
                .assertDetected("a change of the membership does not finish");
    }

    private static long changesOf(long seed) {
        Simulation simulation = simulation(seed);
        assertDoesNotThrow(simulation::run, "seed " + seed);
        return simulation.operator().finishedCount();
    }

    private static Simulation simulation(long seed) {
        return new Simulation(SimConfig.of(seed, 30 * World.SECOND), null);
    }
}
