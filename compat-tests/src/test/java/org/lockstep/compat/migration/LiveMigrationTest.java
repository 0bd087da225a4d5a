package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.FourLetterWord;

/**
 * Three stock servers of ZooKeeper under load move to Lockstep, and their clients notice no more than a short silence. To measure:
 * {@code -Dtest=LiveMigrationTest#clients* -Dlive.nodes=500000 -Dlive.clients=200}. Another version of ZooKeeper: {@code -Dlive.version=3.6.4}. With
 * {@code -Dlive.data=DIR} its servers begin with the files in that {@code version-2}, which is quicker than to make many nodes.
 * With {@code -Dlive.rate=10} it copies no more than 10 MB a second. With {@code -Dlive.rounds=20} they move so often, and all are killed at other moments each time; {@code -Dlive.seed=N} picks
 * different moments.
 */
@Tag("slow")
class LiveMigrationTest {
    private static final int CLIENTS = Integer.getInteger("live.clients", 5);
    private static final int NODES = Integer.getInteger("live.nodes", 1000);
    private static final int ROUNDS = Integer.getInteger("live.rounds", 1);
    private static final long SEED = Long.getLong("live.seed", 1);
    /** What {@code status} says of a copy that is whole: 3.5 sends nothing to compare. */
    static final int WHOLE = TwoEnsembles.VERSION.startsWith("3.5") ? 1 : 0;
    static final int TAKEN_OVER = 5;
    private static final int NO_MIGRATION = 6;
    private static final int FAILED = 17;
    private static final int ANSWER_MILLIS = (int) PATIENCE.toMillis();
    private static final boolean IS_MEASURED = NODES > 100_000;
    private static final int MEASURED_MILLIS = IS_MEASURED ? 10_000 : 0;

    /** Megabytes a second at most. */
    private static final String RATE = System.getProperty("live.rate", "10");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private static FutureTask<Integer> follow(TwoEnsembles ensembles) {
        FutureTask<Integer> following = new FutureTask<>(() -> ensembles.call("follow", "--from", ensembles.addresses(), "--rate", RATE));
        new Thread(following, "follow").start();
        return following;
    }

    private static void copyAndCallOff(TwoEnsembles ensembles) throws Exception {
        FutureTask<Integer> following = follow(ensembles);
        TwoEnsembles.until("something is copied", () -> !List.of(NO_MIGRATION, FAILED).contains(ensembles.call("status")));
        assertEquals(0, ensembles.call("cancel"));
        assertEquals(FAILED, following.get());
        assertEquals(NO_MIGRATION, ensembles.call("status"));
    }

    @Test
    void clientsGoOnWithTheirSessions() throws Exception {
        String jars = ApacheVersions.jars(System.getProperty("live.version", ApacheVersions.NEWEST)); // the other tests have 3.9
        try (TwoEnsembles ensembles = new TwoEnsembles(directory, NODES, old -> old.apacheJars(jars),
                young -> IS_MEASURED ? young : InProcessServer.embed(young))) {
            ensembles.start();
            ZooKeeper quiet = TwoEnsembles.connect(ensembles.addresses());
            EveryKind.make(quiet, "/kinds", true);
            try (LiveClients clients = new LiveClients(ensembles.addresses(), CLIENTS)) {
                TwoEnsembles.until("some writes", () -> clients.count() > 100);
                List<Long> sessions = clients.sessionIds();
                copyAndCallOff(ensembles);
                clients.takeP99Millis();
                Thread.sleep(MEASURED_MILLIS);
                double p99Before = clients.takeP99Millis();
                FutureTask<Integer> following = follow(ensembles);
                TwoEnsembles.until("the copy is whole, and equal", () -> ensembles.call("status") == WHOLE);
                Thread.sleep(MEASURED_MILLIS);
                System.out.printf("p99 of writes: %.1f ms before, %.1f ms while copying and following%n", p99Before,
                        clients.takeP99Millis());

                ZooKeeper reader = ensembles.reader();
                TreeText.assertSame(TreeText.of(quiet, "/kinds"), TreeText.of(reader, "/kinds"));
                assertThrows(KeeperException.NotReadOnlyException.class,
                        () -> reader.create("/no", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                requireTold(ensembles, true);
                for (int i = 0; i < 3; i++) {
                    ZooKeeper knowsAll = TwoEnsembles.connect(ensembles.early() + "," + ensembles.addresses());
                    knowsAll.create("/knows-all-" + i, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                    knowsAll.close();
                }
                clients.takeLongestGapMillis();
                assertEquals(0, ensembles.call("cutover", cutOverOptions(ensembles)));
                int before = clients.count();
                TwoEnsembles.until("the old clients write again", () -> clients.count() > before + 50);
                System.out.println("longest time without a write: " + clients.takeLongestGapMillis() + " ms");
                clients.stop();
                requireAll(clients, sessions, reader);
                assertEquals(0, following.get());
                assertEquals(TAKEN_OVER, ensembles.call("status"));
                requireTold(ensembles, false);
                reader.close();
            }
            quiet.close();
        }
    }

    /** Every server says whether it follows, and how far it is behind. */
    private static void requireTold(TwoEnsembles ensembles, boolean follows) throws Exception {
        for (String server : ensembles.early().split(",")) {
            int port = Integer.parseInt(server.split(":")[1]);
            TwoEnsembles.until("the migration in srvr and mntr of " + server, () ->
                    follows == FourLetterWord.ask("127.0.0.1", port, "srvr", ANSWER_MILLIS).contains("Migration: follows ZooKeeper at")
                    && follows == FourLetterWord.ask("127.0.0.1", port, "mntr", ANSWER_MILLIS).contains("zk_lockstep_follow_lag_ms"));
        }
    }

    private static String[] cutOverOptions(TwoEnsembles ensembles) {
        List<String> options = new ArrayList<>(List.of("--stop", ensembles.stopCommand(), "--logs", ensembles.logs()));
        if (WHOLE != 0) {
            options.add("--unproven");
        }
        return options.toArray(new String[0]);
    }

    /** Nothing of what the clients were told, and had, is missing after the move. */
    static void requireAll(LiveClients clients, List<Long> sessions, ZooKeeper reader) throws Exception {
        assertEquals(0, clients.expired(), "sessions that have expired");
        assertEquals(sessions, clients.sessionIds());
        assertEquals(Set.of(), clients.missing(reader));
        assertEquals(0, clients.backwards(), "sequence numbers that were given before");
        for (int i = 0; i < sessions.size(); i++) {
            assertNotNull(reader.exists("/client-" + i + "/alive", false), "the ephemeral node of client " + i);
            reader.create("/client-" + i + "/watched", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        TwoEnsembles.until("every watch fires", () -> clients.fired() == sessions.size());
    }

    /** Each kind of process is killed while the tree is copied, and in the middle of the cut-over. */
    @Test
    void nothingIsLostWhoeverIsKilled() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            System.out.println("round " + round + (round == 0 ? "" : " of -Dlive.seed=" + SEED));
            Random random = round == 0 ? null : new Random(SEED + round);
            try (KilledMove move = new KilledMove(directory.resolve("round-" + round), random)) {
                move.run();
            }
        }
    }
}
