package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.CuratorAtWork;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.ServerProcess;

/**
 * One move from ZooKeeper to Lockstep, through the script, in which the old leader, the server that takes the copy, and the script
 * itself are killed with SIGKILL: while the tree is copied, and during the cut-over before and after its point of no return. At each
 * moment one ensemble at most takes writes.
 */
final class KilledMove implements AutoCloseable {
    /** Enough for the copy to take a while. */
    private static final int NODES = 40_000;
    private static final int CLIENTS = 3;
    private static final int RECIPE_CLIENTS = 3;
    private static final int COPYING = 3;
    private static final int FAILED = 17;
    private static final int KILLED = 137;
    private static final int DELAY_MILLIS_MAX = 1_500;
    private static final Duration START_MAX = Duration.ofSeconds(180);

    private final TwoEnsembles ensembles;
    private final ScriptRunner script;
    private final Random random;
    private final List<ScriptRunner.Running> runs = new ArrayList<>();
    private ScriptRunner.Running follower;
    private LiveClients clients;

    /** @param random moves the kills about; null: as soon as the moment has come */
    KilledMove(Path directory, Random random) throws Exception {
        // Only the first is killed: three times, and always as a member.
        ensembles = new TwoEnsembles(directory, NODES, old -> old,
                young -> (young.serverId() == 1 ? young : InProcessServer.embed(young)).withoutDemotions());
        this.random = random;
        script = new ScriptRunner(Files.createDirectories(directory.resolve("scripts")), "zkMigrate.sh")
                .jvmFlags("-XX:+UseSerialGC", "-Xmx256m");
    }

    void run() throws Exception {
        ensembles.start();
        List<String> addresses = Arrays.asList(ensembles.addresses().split(","));
        try (LiveClients live = new LiveClients(ensembles.addresses(), CLIENTS);
                CuratorAtWork recipes = new CuratorAtWork(addresses, RECIPE_CLIENTS, LiveClients.TIMEOUT_MILLIS)) {
            clients = live;
            recipes.beginUsual();
            List<Long> sessions = live.sessionIds();
            List<Long> sessionsOfRecipes = recipes.sessionIds();

            killTheLeaderThatSendsTheTree();
            killWhoTakesTheTree();
            killTheLeaderInTheCutOver();
            killTheNewSideInTheCutOver();
            takeOver();

            requireWrites("the clients go on at the new ensemble");
            live.stop();
            recipes.calm();
            recipes.assertAllWorked();
            assertEquals(sessionsOfRecipes, recipes.sessionIds());
            ZooKeeper reader = ensembles.reader();
            LiveMigrationTest.requireAll(live, sessions, reader);
            reader.close();
        }
    }

    // ---- while the tree is copied

    private void killTheLeaderThatSendsTheTree() throws Exception {
        int leader = leader();
        ServerProcess server = ensembles.apache().server(leader);
        int old = server.log().length() - server.logTail().length();
        follow();
        TwoEnsembles.until("the leader sends its tree",
                () -> server.log().indexOf("napshot last zxid of peer", old) >= 0);
        delay();
        server.kill();
        requireWrites("the old ensemble has another leader");
        server.start(START_MAX);
        tell("the leader was killed that sent the tree");
    }

    /** The script, and the server that it speaks to; another script goes on. */
    private void killWhoTakesTheTree() throws Exception {
        ServerProcess taker = ensembles.lockstep().server(0);
        do {
            ensembles.call("cancel");
            follower.close();
            follow();
            TwoEnsembles.until("the tree is copied", () -> List.of(COPYING, 0, 1).contains(ensembles.call("status")));
            delay();
            taker.kill();
            follower.close();
            requireNoWritesAtNew();
            taker.launch();
        } while (random == null && ensembles.call("status") != COPYING); // it was quicker
        follow();
        awaitEqual();
        tell("the script was killed, and the server that took the tree");
    }

    // ---- during the cut-over

    private void killTheLeaderInTheCutOver() throws Exception {
        int leader = leader();
        ServerProcess server = ensembles.apache().server(leader);
        assertEquals(FAILED, cutOver(sleep() + "kill -9 " + server.pid() + "; exit 1").await().code());
        requireWrites("the old ensemble has another leader");
        requireNoWritesAtNew();
        server.start(START_MAX);
        awaitEqual();
        tell("the old leader was killed in the cut-over, which was given up");
    }

    /** Before the point of no return: nobody serves, until the old servers are started again. */
    private void killTheNewSideInTheCutOver() throws Exception {
        ServerProcess taker = ensembles.lockstep().server(0);
        requireKilled(cutOver(ensembles.stopCommand() + "; " + kill(taker.pid() + " $PPID")));
        TwoEnsembles.until("the new server is dead", () -> !taker.isAlive());
        ensembles.apache().killAll();
        if (!hasTakenOver()) {
            requireNoWritesAtNew();
            ensembles.apache().start();
            requireWrites("the old ensemble serves again");
        }
        taker.launch();
        tell("all old servers were killed, the script and a new server" + (hasTakenOver() ? "" : "; the old ones serve again"));
    }

    /** The old leader is killed before the others, then the script; another one goes on, and the server that it speaks to is killed. */
    private void takeOver() throws Exception {
        if (!hasTakenOver()) {
            awaitEqual();
            ServerProcess leader = ensembles.apache().server(leader());
            requireKilled(cutOver("kill -9 " + leader.pid() + "; sleep 1; " + ensembles.stopCommand() + "; " + kill("$PPID")));
            ensembles.apache().killAll();
        }
        if (random == null && LiveMigrationTest.WHOLE == 0) {
            ScriptRunner.Run blind = start("cutover").await();
            assertEquals(FAILED, blind.code(), "what the old servers did last is only in their logs");
            assertTrue(blind.toString().contains("logs of 2 old voters are needed"), blind::toString);
        }
        ServerProcess taker = ensembles.lockstep().server(0);
        ScriptRunner.Running last = start("cutover", "--logs", ensembles.logs());
        TwoEnsembles.until("the new ensemble has taken over", () -> {
            requireRuns(last);
            return ensembles.lockstep().server(1).log().contains("Takeover complete: listening for clients on");
        });
        taker.kill();
        ScriptRunner.Run run = last.await();
        assertEquals(0, run.code(), run::toString);
        assertEquals(0, ensembles.call("cutover"), "once more does no harm");
        requireWrites("two new servers of three serve");
        InProcessServer.embedAll(ensembles.lockstep());
        taker.start(START_MAX);
        tell("taken over, and the server that had answered for it was killed");
    }

    /** In other rounds the new ensemble may have taken over before somebody was killed. */
    private boolean hasTakenOver() throws Exception {
        return random != null && ensembles.call("status") == LiveMigrationTest.TAKEN_OVER;
    }

    private void requireKilled(ScriptRunner.Running script) throws Exception {
        ScriptRunner.Run run = script.await();
        assertTrue(run.code() == KILLED || random != null && run.code() == 0, run::toString);
    }

    /** The last part of a command that the script runs: kills at once, or while the script goes on. */
    private String kill(String processes) {
        return random == null ? "kill -9 " + processes : "(" + sleep() + "kill -9 " + processes + ") &";
    }

    // ---- what it is made of

    private void tell(String what) {
        System.out.println(what + "; longest time without a write: " + clients.takeLongestGapMillis() + " ms");
    }

    private void follow() throws IOException {
        follower = start("follow", "--from", ensembles.addresses());
    }

    private ScriptRunner.Running start(String command, String... options) throws IOException {
        List<String> all = new ArrayList<>(List.of("--to", ensembles.early(), "--password-file", ensembles.password()));
        all.addAll(List.of(options));
        if (command.equals("cutover") && LiveMigrationTest.WHOLE != 0) {
            all.add("--unproven");
        }
        runs.add(script.start(command + "-" + runs.size(), command, all.toArray(new String[0])));
        return runs.get(runs.size() - 1);
    }

    private ScriptRunner.Running cutOver(String stopCommand) throws IOException {
        return start("cutover", "--stop", stopCommand, "--logs", ensembles.logs());
    }

    private static void requireRuns(ScriptRunner.Running script) {
        assertFalse(!script.process().isAlive() && script.process().exitValue() != 0, script::said);
    }

    private int leader() throws IOException {
        int leader = ensembles.apache().leader(START_MAX);
        assertNotEquals(-1, leader, ensembles.apache()::logTails);
        return leader;
    }

    private void delay() throws InterruptedException {
        Thread.sleep(random == null ? 0 : random.nextInt(DELAY_MILLIS_MAX));
    }

    /** The same for a command. */
    private String sleep() {
        return random == null ? "" : "sleep " + random.nextInt(DELAY_MILLIS_MAX) / 1000.0 + "; ";
    }

    private void awaitEqual() throws Exception {
        TwoEnsembles.until("the copy is whole, and equal", () -> {
            requireRuns(follower);
            return ensembles.call("status") == LiveMigrationTest.WHOLE;
        });
    }

    private void requireWrites(String what) throws Exception {
        TwoEnsembles.requireWrites(what, clients);
    }

    private void requireNoWritesAtNew() throws Exception {
        ZooKeeper client = ensembles.reader();
        assertThrows(KeeperException.NotReadOnlyException.class,
                () -> client.create("/both", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        client.close();
    }

    @Override
    public void close() {
        runs.forEach(ScriptRunner.Running::close);
        ensembles.close();
    }
}
