package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;
import static org.lockstep.compat.migration.LogWithHole.FIRST;
import static org.lockstep.compat.migration.LogWithHole.OLD;
import static org.lockstep.compat.migration.LogWithHole.SECOND;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.directory.DirectoryReplacement;

/**
 * "Restore only some servers" in docs/tasks/restore-disks.md, with a snapshot of server 2 that has the last write but not the one
 * before it. {@link LogWithHole} describes the disks. They are made once, and each test starts from copies of them.
 */
@Tag("slow")
class RestoredHoleTest {
    /** The disks as they were after both writes. */
    private static final String INTACT = ".intact";

    @TempDir
    static Path sharedDirectory;

    private static LogWithHole disks;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private CopiedEnsemble ensemble;

    @BeforeAll
    static void makeDisks() throws Exception {
        disks = new LogWithHole(1, sharedDirectory);
        disks.snapshotAndKill(1, 2, 3, 4);
        disks.ensemble().copyAs(INTACT, 1, 2, 3, 4);
    }

    @AfterAll
    static void closeDisks() throws IOException {
        disks.close();
    }

    @BeforeEach
    void restoreOnlyServer2() throws IOException {
        ensemble = disks.ensemble();
        ensemble.putBack(INTACT, 1, 3, 4);
        ensemble.restore(2);
    }

    /** Keeps each test's logs apart, so that no test finds another's lines. */
    @AfterEach
    void killServers(TestInfo test) throws IOException {
        for (int id : disks.ensemble().all()) {
            ServerProcess server = disks.ensemble().server(id);
            server.kill();
            if (Files.exists(server.logFile())) {
                String name = test.getTestMethod().orElseThrow().getName();
                Path kept = Files.createTempDirectory(server.logFile().getParent(), name);
                Files.move(server.logFile(), kept.resolve("server.log"));
            }
        }
    }

    @Tag("release")
    @Test
    void theRestoredServerCatchesUpWhileTheOthersServe() throws Exception {
        ensemble.start(1, 3);

        ensemble.start(2);
        assertNothingIsLost();
    }

    /** Nothing has rebooted, so server 2 takes its log for complete. */
    @Tag("release")
    @Test
    void aRunningStandbyWaitsForTheMissingMember(@TempDir Path directory) throws Exception {
        LogWithHole running = cleanup.closeLater(new LogWithHole(0, directory));
        running.snapshotAndKill(1, 2);
        ensemble = running.ensemble();
        ensemble.putBack(CopiedEnsemble.COPY, 2);
        ensemble.launch(2);
        assertWaitForServer1();

        ensemble.launch(1);
        assertNothingIsLost();
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(strings = {INTACT, CopiedEnsemble.COPY})
    void aRestartedStandbyWaitsForTheMissingMember(String diskOfServer1) throws Exception {
        ensemble.putBack(diskOfServer1, 1);
        ensemble.reboot(1, 3);
        ensemble.launch(2, 3);
        assertWaitForServer1();

        ensemble.start(1);
        assertNothingIsLost();
    }

    @Tag("release")
    @Test
    void aStandbyThatTakesPartKeepsBothWrites() throws Exception {
        ensemble.restore(1);
        ensemble.launch(3);

        ensemble.start(1, 2);
        assertNothingIsLost();
    }

    /** Server 3 is the standby, and server 4 the observer. */
    @Tag("release")
    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aServerThatComesLaterMovesBothWritesAside(int late) throws Exception {
        ensemble.restore(1);
        ensemble.start(1, 2);
        assertAllHave(OLD, SECOND);

        ensemble.launch(late);
        assertAllHave(OLD, SECOND);
        ensemble.assertMovedAside(late);
        assertNothingIsQuarantined();

        recoverOtherHistory(late);
        assertAllHave(OLD, FIRST, SECOND);
    }

    /** "Get newer writes back" in docs/tasks/restore-disks.md. */
    private void recoverOtherHistory(int id) throws Exception {
        ensemble.stop(ensemble.running());
        Path dataDir = ensemble.server(id).dataDir();
        DirectoryReplacement.deleteTree(dataDir.resolve("lockstep-3"));
        Files.move(CopiedEnsemble.otherHistories(dataDir).get(0).resolve("lockstep-3"), dataDir.resolve("lockstep-3"));
        ensemble.recoverAlone(id);
    }

    @Tag("release")
    @Test
    void theAdviceNamesTheStandbyIfTheOtherMemberIsEmpty() throws Exception {
        ensemble.wipe(1, 4);
        ensemble.launch(1, 2, 3);
        assertWaitForServer1();
        Await.logged(ensemble.server(2), "run zkServer.sh recover on server 3");

        ensemble.recoverFrom(3);
        assertAllHave(OLD, FIRST, SECOND);
    }

    @Tag("release")
    @Test
    void theOnlyCopyThatIsLeftCanBeRecovered() throws Exception {
        ensemble.recoverAlone(2);
        assertAllHave(OLD, SECOND);
    }

    /** If the two serve instead, this fails with their trees. */
    private void assertWaitForServer1() throws Exception {
        String advice = "Start server 1 on the original data or a copy of it";
        for (int id : new int[] {2, 3}) {
            ServerProcess server = ensemble.server(id);
            Await.until(
                    server,
                    () -> ensemble.server(2).isServing() || server.word("srvr").contains(advice));
            if (ensemble.server(2).isServing()) {
                fail("server 2 serves " + ensemble.read(2) + ", and server 3 " + ensemble.read(3));
            }
            assertFalse(server.isServing(), server::logTail);
            Await.logged(server, "server 3 has applied writes that are missing");
        }
    }

    private void assertNothingIsLost() throws Exception {
        assertAllHave(OLD, FIRST, SECOND);
        ensemble.assertMovedAside();
        assertNothingIsQuarantined();
    }

    /** Checks the first answer of each running server, so a later repair cannot hide a wrong tree. */
    private void assertAllHave(String... names) throws Exception {
        for (int id : ensemble.running()) {
            assertEquals(Set.of(names), ensemble.read(id), "server " + id);
        }
    }

    private void assertNothingIsQuarantined() throws IOException {
        for (int id : ensemble.running()) {
            try (DirectoryStream<Path> damaged =
                    Files.newDirectoryStream(ensemble.server(id).dataDir(), "damaged-*")) {
                assertFalse(damaged.iterator().hasNext(), ensemble.server(id)::logTail);
            }
        }
    }
}
