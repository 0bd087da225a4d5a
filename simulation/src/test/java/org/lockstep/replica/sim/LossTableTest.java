package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.Position;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.disk.Positions;

/** Reads the tables of fsync-policy.md, inflicts each row's failure under each policy, and checks the cell. */
@Tag("slow")
class LossTableTest {
    private static final int SEEDS = Integer.getInteger("replica.lossSeeds", 4);
    /** {@code maxUnsyncedMillis}, and time for the fsync itself. */
    private static final long UNSYNCED_NANOS = 200 * MILLI;

    /** By the beginning of the row: what happens, given one server picked at random. */
    private static final Map<String, BiConsumer<Simulation, Machine>> FAILURES = Map.ofEntries(
            Map.entry("`kill -9`, JVM crash", (all, one) -> one.kill(false)),
            Map.entry("A write or fsync fails or hangs", (all, one) -> {
                hang(all, one);
                one.kill(false);
            }),
            Map.entry("Power loss, kernel crash", (all, one) -> {
                one.kill(all.world().oneIn(2));
                loseUnsynced(all, one);
            }),
            Map.entry("`kill -9` of any or all", LossTableTest::killPauseOrPartition),
            Map.entry("One disk is replaced", (all, one) -> {
                one.kill(false);
                one.loseDisk(true);
            }),
            Map.entry("All servers are killed, and one's data", (all, one) -> {
                forEach(all, each -> each.kill(false));
                if (all.world().oneIn(2)) {
                    one.loseDisk(false);
                } else {
                    truncate(one);
                }
            }),
            Map.entry("All servers are killed, and one volume", (all, one) -> {
                forEach(all, each -> each.kill(false));
                loseUnsynced(all, one);
            }),
            Map.entry("All servers are killed, and every volume", (all, one) -> {
                forEach(all, each -> each.kill(false));
                forEach(all, each -> loseUnsynced(all, each));
            }),
            Map.entry("Power loss of a minority", (all, one) -> {
                for (int i = 0; i < all.servers() / 2; i++) {
                    all.machine(1 + (one.serverId() + i) % all.servers()).kill(true);
                }
            }),
            Map.entry("Power loss of all servers, even", (all, one) -> {
                hang(all, one);
                forEach(all, each -> each.kill(true));
            }),
            Map.entry("Power loss of all servers, and one disk", (all, one) -> {
                forEach(all, each -> each.kill(true));
                truncate(one);
            }));

    record Cell(boolean standalone, String failure, FsyncPolicy policy, String loss) {}

    static List<Cell> cells() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/fsync-policy.md"));
        String tables = page.substring(page.indexOf("### Standalone server"), page.indexOf("### A volume that"));
        List<Cell> cells = new ArrayList<>();
        for (String line : tables.lines().toList()) {
            if (line.startsWith("| ") && !line.startsWith("| Failure")) {
                String[] row = line.substring(2, line.length() - 2).split(" \\| ");
                boolean standalone = row.length == 4;
                cells.add(new Cell(standalone, row[0], FsyncPolicy.DURABLE, row[1]));
                cells.add(new Cell(standalone, row[0], FsyncPolicy.NO_SYNC, row[2]));
                cells.add(new Cell(standalone, row[0], FsyncPolicy.WRITE_BARRIER, row[row.length - 1]));
            }
        }
        assertEquals(3 * FAILURES.size(), cells.size());
        return cells;
    }

    @ParameterizedTest
    @MethodSource("cells")
    void theFailureLosesNoMoreThanItsCellSays(Cell cell) {
        BiConsumer<Simulation, Machine> failure = FAILURES.entrySet().stream()
                .filter(entry -> cell.failure().startsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
        assertNotNull(failure, "this row has no scenario");
        boolean mustShowALoss =
                cell.policy() == FsyncPolicy.NO_SYNC && !cell.loss().startsWith("Nothing");
        int lost = 0;
        for (int number = 1; number <= SEEDS || mustShowALoss && lost == 0; number++) {
            assertTrue(number <= SEEDS + 20, "the scenario never loses a write, so it shows nothing");
            lost += run(cell, failure, number);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aRestartKeepsWhatAStandbyHasApplied(long number) {
        PowerLossBesideStandby.run(number);
    }

    /** Returns how many acknowledged writes were lost. The run itself finds any that is lost without a record. */
    private static int run(Cell cell, BiConsumer<Simulation, Machine> failure, int number) {
        int voters = cell.standalone() ? 1 : number % 4 == 0 ? 5 : 3;
        // With several writers, a silent loss on every volume can leave a gap; the page lists that as not covered.
        int clients = cell.failure().contains("every volume") ? 1 : 3;
        Simulation simulation =
                new Simulation(SimConfig.scripted(number, voters, cell.policy(), clients, 150 * MILLI), null);
        simulation.settings().stayAtLevelOf(number);
        return simulation.runScript(() -> {
            World world = simulation.world();
            world.runUntil(world.now() + SECOND + world.random().nextLong(SECOND));
            failure.accept(simulation, simulation.machine(1 + world.random().nextInt(voters)));
            long failedAt = world.now();
            long syncedZxid = simulation.checker().syncedZxid();
            forEach(simulation, each -> {
                each.disk().stick(false);
                world.after(world.some(500 * MILLI), each::start);
            });
            simulation.finish();

            TreeMap<Long, Long> lost = simulation.checker().lostWrites();
            String run = "run " + number + " fails at " + failedAt + " and loses " + lost;
            if (!lost.isEmpty()) {
                assertEquals("Unsynced writes", cell.loss(), run);
                assertTrue(lost.firstEntry().getValue() > failedAt - UNSYNCED_NANOS, run);
                assertTrue(cell.policy() != FsyncPolicy.WRITE_BARRIER || lost.firstKey() > syncedZxid, run);
            }
            return lost.size();
        });
    }

    private static void forEach(Simulation simulation, Consumer<Machine> action) {
        for (int id = 1; id <= simulation.servers(); id++) {
            action.accept(simulation.machine(id));
        }
    }

    private static void hang(Simulation simulation, Machine machine) {
        machine.disk().stick(true);
        simulation.world().runUntil(simulation.world().now() + 500 * MILLI);
    }

    private static void loseUnsynced(Simulation simulation, Machine machine) {
        machine.disk().loseUnsynced(simulation.world().random());
    }

    /** Its log ends where its last checkpoint stands, like that of an older copy. */
    private static void truncate(Machine machine) {
        Position checkpoint = Positions.ofMark(machine.storedState().mark());
        Position viewBegins = Position.beginOf(machine.disk().installed.viewId());
        machine.disk().truncate(checkpoint.compareTo(viewBegins) > 0 ? checkpoint : viewBegins);
    }

    private static void killPauseOrPartition(Simulation simulation, Machine one) {
        World world = simulation.world();
        if (world.oneIn(2)) {
            one.standStill(2 * SECOND);
        } else {
            simulation.network().cut(one.serverId(), 1 + one.serverId() % simulation.servers());
        }
        world.runUntil(world.now() + world.random().nextLong(3 * SECOND));
        boolean all = world.oneIn(2);
        forEach(simulation, each -> {
            if (all || world.oneIn(2)) {
                each.kill(false);
            }
        });
        simulation.network().heal();
    }
}
