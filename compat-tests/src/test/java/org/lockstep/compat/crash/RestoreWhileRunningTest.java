package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerProcess;

/** An operator puts cold copies back while the servers run, as people do inside a pod. */
@Tag("slow")
@SuppressWarnings("try")
class RestoreWhileRunningTest {
    private static final String MESSAGE = "Other data was put in place of this server's";
    private static final String DATA = "data/lockstep-3";
    private static final String LOG = "logs/lockstep-3";

    /** Each script puts {@code $C} in place of {@code $D}. */
    enum Order {
        /** A busy server may create the directory again in between, which is {@link #MOVE_TOO_LATE}. */
        MOVE("mv $D $D.old; until mv -T $C $D; do rm -rf $D || :; done"),
        MOVE_AND_COPY("mv $D $D.old; cp -a $C $D"),
        /** It is repeated if the server's last checkpoint gets in the way of {@code cp}. */
        DELETE_AND_COPY("rm -rf $D && cp -a $C $D || { rm -rf $D; cp -a $C $D; }"),
        EMPTY_AND_COPY("rm -f $D/*; cp -a $C/. $D"),
        /** It outlasts the server's check for deleted files. */
        DELETE_AND_COPY_SLOWLY("rm -rf $D; mkdir -p $D; for f in $(ls -r $C); do cp -a $C/$f $D; sleep 1.5; done"),
        /** As tar and rsync do it. */
        COPY_OVER_WITH_NEW_INODES("tar -C $C -cf - . | tar -C $D -xf -"),
        COPY_OVER_IN_PLACE("cp -r $C/. $D"),
        WHOLE_DATA_DIR("mv data data.old; cp -a copy/data data"),
        /** The server has created the directory again by then, so the copy lands inside it. */
        MOVE_TOO_LATE("mv $D $D.old; until [ -d $D ]; do sleep 0.1; done; mv $C $D");

        final String script;

        Order(String script) {
            this.script = script;
        }
    }

    enum Ending {
        SIGTERM,
        SIGKILL,
        BY_ITSELF
    }

    @TempDir
    private Path temp;

    private EnsembleProcesses ensemble;
    private CompletableFuture<Void> load = CompletableFuture.completedFuture(null);
    private volatile boolean isLoadWanted = true;

    @AfterEach
    void stopServers() {
        isLoadWanted = false;
        ensemble.close();
        load.join();
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({"3, MOVE, false, SIGTERM", "1, EMPTY_AND_COPY, true, BY_ITSELF"})
    void theNextStartServesTheCopy(int size, Order order, boolean isBusy, Ending ending) throws Exception {
        startWithCopies(size, false, isBusy);
        restore(order, DATA);
        end(ending);
        if (order != Order.MOVE && order != Order.DELETE_AND_COPY_SLOWLY) {
            // The server may have added files before the copy began, but has changed none of the copy's.
            shell("cd copy/" + DATA + "; for f in *; do cmp $f ../../../" + DATA + "/$f; done");
        }
        for (ServerProcess server : ensemble.servers()) {
            boolean hasNoticed = server.log().contains(MESSAGE);
            assertTrue(hasNoticed || ending == Ending.SIGKILL, server::logTail);
            if (hasNoticed && ending == Ending.SIGKILL) { // it has seen only a part of the copy
                Files.deleteIfExists(server.dataDir().resolveSibling(DATA + "/PARTLY-REPLACED"));
            }
        }
        assertServesTheCopy();
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({
        "1, MOVE, false, SIGTERM",
        "1, MOVE, true, SIGKILL",
        "1, MOVE_AND_COPY, false, BY_ITSELF",
        "1, DELETE_AND_COPY, false, SIGTERM",
        "1, EMPTY_AND_COPY, false, SIGKILL",
        "1, DELETE_AND_COPY_SLOWLY, false, BY_ITSELF",
        "1, COPY_OVER_WITH_NEW_INODES, false, SIGTERM",
        "1, COPY_OVER_WITH_NEW_INODES, true, SIGKILL",
        "1, WHOLE_DATA_DIR, false, SIGTERM",
        "3, DELETE_AND_COPY_SLOWLY, true, BY_ITSELF",
        "3, COPY_OVER_WITH_NEW_INODES, true, SIGTERM",
        "3, EMPTY_AND_COPY, true, SIGKILL"
    })
    void otherOrdersEndTheSameWay(int size, Order order, boolean isBusy, Ending ending) throws Exception {
        theNextStartServesTheCopy(size, order, isBusy, ending);
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({"data/lockstep-3, logs/lockstep-3", "logs/lockstep-3, data/lockstep-3"})
    void aStartWaitsForTheSecondDirectory(String first, String second) throws Exception {
        startWithCopies(1, true, false);
        restore(Order.MOVE, first);
        end(Ending.SIGTERM);
        assertRefused("replaced only in part");
        restore(Order.MOVE, second);
        assertServesTheCopy();
    }

    @ParameterizedTest
    @CsvSource({"1, false, SIGTERM"})
    void aCopyOverTheOpenFilesIsRefused(int size, boolean isBusy, Ending ending) throws Exception {
        startWithCopies(size, false, isBusy);
        restore(Order.COPY_OVER_IN_PLACE, DATA);
        end(ending);
        assertRefused("replaced only in part");
        restore(Order.DELETE_AND_COPY, DATA);
        assertServesTheCopy();
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({"3, false, SIGTERM", "3, true, BY_ITSELF", "1, true, SIGTERM", "1, false, SIGKILL", "3, true, SIGKILL"})
    void suchACopyIsRefusedInOtherCasesToo(int size, boolean isBusy, Ending ending) throws Exception {
        aCopyOverTheOpenFilesIsRefused(size, isBusy, ending);
    }

    @Tag("release")
    @Test
    void aCopyThatHasLandedInsideTheDirectoryIsRefused() throws Exception {
        startWithCopies(1, false, true);
        restore(Order.MOVE_TOO_LATE, DATA);
        end(Ending.SIGTERM);
        assertRefused("replaced only in part");
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobThatKeepsDeletingLosesNothing(boolean isBusy) throws Exception {
        startWithCopies(3, false, isBusy);
        Command.runSlow("sh", "-c", "cd " + temp + "; for i in $(seq 150); do rm -f */" + DATA + "/*; sleep 0.1; done");
        assertNothingIsLost();
    }

    @Tag("release")
    @Test
    void aJobThatStrikesDuringTheReopeningLosesNothing() throws Exception {
        startWithCopies(1, false, false);
        shell("rm " + DATA + "/*; until grep -q 'reopening its data' server.log; do sleep 0.01; done;"
                + " for i in $(seq 200); do rm -f " + DATA + "/*; sleep 0.01; done");
        assertNothingIsLost();
    }

    private void assertNothingIsLost() throws Exception {
        for (ServerProcess server : ensemble.servers()) {
            Await.until(server, () -> hasFoundDamage() || hasAllFiles(server));
            assertFalse(hasFoundDamage(), server::logTail);
        }
        ensemble.killAll();
        ensemble.start();
        for (ServerProcess server : ensemble.servers()) {
            try (ZooKeeper client = JavaClients.connect(server.connectString(), 30_000)) {
                assertNotNull(client.exists("/after", false));
            }
        }
    }

    private static boolean hasAllFiles(ServerProcess server) {
        return Stream.of("log.mdb", "tail.0", "tail.1", "state.manifest")
                        .allMatch(name -> Files.exists(server.dataDir().resolveSibling(DATA + "/" + name)))
                && server.isServing();
    }

    /** The copies have {@code /before}. The running servers also have {@code /after}. */
    private void startWithCopies(int size, boolean hasLogDir, boolean isBusy) throws Exception {
        ensemble = EnsembleProcesses.standaloneOrEnsemble(EnsembleProcesses.Kind.LOCKSTEP, size, temp, options -> {
            if (hasLogDir) {
                options.set("dataLogDir", temp.resolve("logs").toString());
            }
        });
        ensemble.start();
        create("/before");
        for (ServerProcess server : ensemble.servers()) {
            server.stop();
        }
        shell("mkdir copy; cp -a data copy; if [ -d " + LOG + " ]; then cp -a logs copy; fi");
        ensemble.start();
        create("/after");
        if (isBusy) {
            ZooKeeper client = JavaClients.connect(ensemble.connectString(), 30_000);
            load = CompletableFuture.runAsync(() -> write(client), task -> new Thread(task).start());
            Await.until("the load runs", () -> client.exists("/after", false).getVersion() > 10);
        }
    }

    private void create(String path) throws Exception {
        try (ZooKeeper client = JavaClients.connect(ensemble.connectString(), 30_000)) {
            client.create(path, new byte[100], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    /** Enough for segments, and for a checkpoint in every second. */
    private void write(ZooKeeper client) {
        try (client) {
            while (isLoadWanted) {
                client.setData("/after", new byte[70_000], -1);
                Thread.sleep(20);
            }
        } catch (KeeperException | InterruptedException serverHasStopped) {
            isLoadWanted = false;
        }
    }

    private void restore(Order order, String directory) throws IOException {
        shell("D=" + directory + "; C=copy/" + directory + "; " + order.script);
    }

    /** Runs the script for all servers at once, in the parent of each dataDir. */
    private void shell(String script) throws IOException {
        StringBuilder all = new StringBuilder();
        for (ServerProcess server : ensemble.servers()) {
            all.append("(cd %s; %s) & pids=\"$pids $!\"\n"
                    .formatted(server.dataDir().getParent(), script));
        }
        Command.runSlow("sh", "-ec", all + "for pid in $pids; do wait $pid; done");
    }

    private void end(Ending ending) throws IOException {
        for (ServerProcess server : ensemble.servers()) {
            switch (ending) {
                case SIGTERM -> server.stop();
                case SIGKILL -> server.kill();
                default ->
                    assertTrue(server.awaitExit(ServerProcess.PATIENCE) == 3 || hasCrashed(server), server::logTail);
            }
        }
        isLoadWanted = false;
        load.join();
    }

    /** {@code cp} truncates the files first. If LMDB reads the log just then, the system kills the JVM. */
    private static boolean hasCrashed(ServerProcess server) throws IOException {
        return server.log().contains("SIGBUS");
    }

    private void assertRefused(String reason) throws Exception {
        ensemble.launch();
        for (ServerProcess server : ensemble.servers()) {
            Await.until(server, () -> !server.isAlive() || server.isServing());
            assertFalse(server.isAlive(), server::logTail);
            assertEquals(3, server.awaitExit(ServerProcess.PATIENCE), server::logTail);
            assertTrue(server.logTail().contains(reason), server::logTail);
        }
    }

    private boolean hasFoundDamage() throws IOException {
        for (ServerProcess server : ensemble.servers()) {
            if (server.log().contains("is damaged and was moved")) {
                return true;
            }
        }
        return false;
    }

    private void assertServesTheCopy() throws Exception {
        ensemble.launch();
        for (ServerProcess server : ensemble.servers()) {
            Await.until(server, () -> server.isServing() || hasFoundDamage());
            assertTrue(server.isServing(), server::logTail);
            try (ZooKeeper client = JavaClients.connect(server.connectString(), 30_000)) {
                assertEquals(
                        List.of("before", "zookeeper"),
                        client.getChildren("/", false).stream().sorted().toList());
            }
        }
    }
}
