package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.migration.CopiedEnsemble.Client;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.FeatureLevelMark;

/** The routines in docs/tasks/restore-disks.md that need no operator afterwards, also on ZooKeeper. */
@Tag("slow")
class DiskSnapshotsTest {
    @TempDir
    Path directory;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private CopiedEnsemble ensemble;

    private void start(Kind kind, int voters, int observers, Consumer<ServerOptions> settings) throws Exception {
        ensemble = cleanup.closeLater(new CopiedEnsemble(kind, voters, observers, directory, settings));
        ensemble.start(ensemble.all());
        ensemble.write(1, "old");
    }

    /** Copies the stopped ensemble, and runs on. */
    private void copyAllStopped() throws Exception {
        ensemble.stop(ensemble.all());
        ensemble.copy(ensemble.all());
        ensemble.start(ensemble.all());
    }

    private void restoreAll() throws Exception {
        ensemble.kill(ensemble.all());
        ensemble.restore(ensemble.all());
        ensemble.start(ensemble.all());
        ensemble.write(1, "new");
    }

    @Tag("release")
    @Test
    void anOverlookedVoterCannotOverruleTheRestoredMajority() throws Exception {
        overlookVoter(Kind.LOCKSTEP);
        ensemble.assertHas(3, "old", "new");
        ensemble.assertMovedAside(3);
        assertEquals(1, Release.metric(ensemble.server(3), "zk_storage_set_aside"));

        // The log's advice leads back to the other history.
        Await.logged(ensemble.server(3), "zkServer.sh recover here");
        ensemble.stop(1, 2, 3);
        for (Path volume : ensemble.volumes(3)) {
            Path current = volume.resolve("lockstep-3");
            DirectoryReplacement.deleteTree(current);
            Files.move(CopiedEnsemble.otherHistories(volume).get(0).resolve("lockstep-3"), current);
        }
        ensemble.recoverFrom(3);
        ensemble.assertAllHave("old", "lost");
    }

    /** Its third server can go on serving the lost writes, so only the majority is checked. */
    @Tag("release")
    @Test
    void zooKeeperKeepsTheRestoredMajorityToo() throws Exception {
        overlookVoter(Kind.APACHE);
    }

    private void overlookVoter(Kind kind) throws Exception {
        start(kind, 3, 0, CopiedEnsemble::separateLog);
        copyAllStopped();
        ensemble.write(3, "lost");
        ensemble.stop(1, 2, 3);
        ensemble.restore(1, 2);
        ensemble.start(1, 2);
        ensemble.write(1, "new");

        ensemble.start(3);
        ensemble.assertHas(1, "old", "new");
        ensemble.assertHas(2, "old", "new");
    }

    @Tag("release")
    @Test
    void copiesTakenInTurnServeAndEndAllSessions() throws Exception {
        start(Kind.LOCKSTEP, 3, 0, each -> {});
        Client unaware = ensemble.newClient(1);
        Client witness = ensemble.newClient(2);
        ensemble.copyInTurn(1, 2, 3);
        ensemble.write(2, "lost");
        witness = ensemble.readAgain(2, witness);
        Client younger = ensemble.newClient(3);

        restoreAll();
        ensemble.assertAllHave("old", "before1", "before2", "before3", "new");
        ensemble.assertMovedAside();
        assertTrue(ensemble.isExpired(1, unaware), "it may have seen a lost write as an event");
        assertTrue(ensemble.isExpired(3, witness));
        assertTrue(ensemble.isExpired(2, younger));
    }

    @Tag("release")
    @Test
    void aVoterWithOtherWritesUnderTheSameViewIdsNeverServesThem() throws Exception {
        start(Kind.LOCKSTEP, 3, 0, ServerOptions::withoutDemotions);
        Client unaware = ensemble.newClient(1);
        Client witness = ensemble.newClient(1);
        ensemble.stop(2, 1, 3);
        ensemble.copy(1);
        ensemble.start(1, 3);
        ensemble.write(3, "lost");
        witness = ensemble.readAgain(3, witness);
        ensemble.stop(1, 3);
        ensemble.restore(1);
        ensemble.start(1, 2);
        ensemble.write(1, "new");
        ensemble.write(1, "newer");

        ensemble.launch(3);
        ensemble.assertHas(3, "old", "new", "newer");
        ensemble.assertAllHave("old", "new", "newer");
        ensemble.assertMovedAside(3);
        assertFalse(ensemble.isExpired(1, unaware));
        assertTrue(ensemble.isExpired(1, witness), "its zxid has been reused");
    }

    @Test
    void snapshotsOfRunningServersServeAndARunningObserverFollowsThem() throws Exception {
        start(Kind.LOCKSTEP, 3, 1, each -> {});
        Client unaware = ensemble.newClient(4);
        Client witness = ensemble.newClient(4);
        for (int id = 1; id <= 3; id++) {
            ensemble.write(id, "before" + id);
            ensemble.snapshot(id);
        }
        ensemble.write(4, "lost");
        witness = ensemble.readAgain(4, witness);
        ensemble.kill(1, 2, 3);
        ensemble.restore(1, 2, 3);

        ensemble.start(1, 2, 3);
        ensemble.write(1, "new");
        ensemble.assertAllInclude("old", "before1", "new");
        assertEquals(
                1, CopiedEnsemble.otherHistories(ensemble.server(4).dataDir()).size());
        assertFalse(ensemble.isExpired(4, unaware));
        assertTrue(ensemble.isExpired(4, witness));
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({"LOCKSTEP, 5, 1", "APACHE, 3, 0", "APACHE, 5, 1"})
    void stoppedCopiesOfEveryServerServe(Kind kind, int voters, int observers) throws Exception {
        start(kind, voters, observers, CopiedEnsemble::separateLog);
        Client unaware = ensemble.newClient(1);
        ensemble.copyInTurn(ensemble.all());
        ensemble.write(1, "lost");

        restoreAll();
        ensemble.assertAllInclude("old", "before1", "new");
        assertEquals(kind == Kind.LOCKSTEP, ensemble.isExpired(1, unaware));
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({"LOCKSTEP, 5, yes", "LOCKSTEP, 3, no", "APACHE, 3, yes", "APACHE, 5, yes"})
    void runningCopiesOfEveryServerServe(Kind kind, int voters, String forceSync) throws Exception {
        start(kind, voters, 1, each -> CopiedEnsemble.separateLog(each.set("forceSync", forceSync)));
        if (forceSync.equals("no")) {
            for (int id = 1; id <= voters; id++) {
                ServerProcess server = ensemble.server(id);
                Await.until(server, () -> Release.metric(server, "zk_lockstep_unsynced_age_ms") == 0);
            }
        }
        for (int id : ensemble.all()) {
            FutureTask<Void> load = new FutureTask<>(() -> {
                ensemble.write(id % voters + 1, "during" + id);
                return null;
            });
            new Thread(load, "load").start();
            ensemble.snapshot(id);
            load.get();
        }

        restoreAll();
        ensemble.assertAllInclude("old", "new");
    }

    @Tag("release")
    @ParameterizedTest
    @EnumSource
    void oneRestoredServerCatchesUp(Kind kind) throws Exception {
        start(kind, 3, 0, each -> {});
        ensemble.copyInTurn(1);
        ensemble.write(1, "later");
        Client client = ensemble.newClient(1);
        ensemble.kill(1);
        ensemble.restore(1);

        ensemble.start(1);
        ensemble.assertAllHave("old", "before1", "later");
        ensemble.assertMovedAside();
        assertFalse(ensemble.isExpired(1, client));
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({"LOCKSTEP, false", "LOCKSTEP, true", "APACHE, false", "APACHE, true"})
    void aNewerVoterThatTakesPartKeepsItsWrites(Kind kind, boolean keepsRunning) throws Exception {
        start(kind, 3, 0, each -> {});
        copyAllStopped();
        ensemble.write(3, "later");
        Client client = ensemble.newClient(3);
        ensemble.kill(1, 2);
        if (!keepsRunning) {
            ensemble.kill(3);
            ensemble.reboot(3);
            ensemble.launch(3);
        }
        ensemble.restore(1, 2);

        ensemble.start(1, 2);
        ensemble.assertAllHave("old", "later");
        ensemble.assertMovedAside();
        // After a reboot, its disk looks like the newest of three copies.
        assertEquals(kind == Kind.LOCKSTEP && !keepsRunning, ensemble.isExpired(1, client));
    }

    @Tag("release")
    @Test
    void twoOfFiveVotersAndAnObserverComeLater() throws Exception {
        start(Kind.LOCKSTEP, 5, 1, each -> {});
        ensemble.stop(6, 5, 4, 3, 2, 1);
        ensemble.copy(1, 2, 3);
        ensemble.start(ensemble.all());
        ensemble.write(6, "lost");
        ensemble.stop(ensemble.all());
        ensemble.restore(1, 2, 3);
        ensemble.start(1, 2, 3);
        ensemble.write(1, "new");

        ensemble.start(4, 5, 6);
        ensemble.assertAllHave("old", "new");
        ensemble.assertMovedAside(4, 5, 6);
    }

    @Tag("release")
    @Test
    void anEarlierReleasesCopiesServeUnderThisBuild() throws Exception {
        Release old = Release.latest();
        start(Kind.LOCKSTEP, 3, 1, old::install);
        Client unaware = ensemble.newClient(1);
        ensemble.copyInTurn(4, 1, 2, 3);
        ensemble.write(1, "lost");
        for (int id : ensemble.all()) {
            Release.installThisBuild(ensemble.options(id));
        }

        restoreAll();
        ensemble.assertAllHave("old", "before4", "before1", "before2", "before3", "new");
        assertTrue(ensemble.isExpired(1, unaware));
        assertEquals(
                SharedSettings.LEVEL_MAX,
                FeatureLevelMark.read(ensemble.server(1).dataDir()));
    }

    @Tag("release")
    @Test
    void copiesOfOneViewServeUnderMixedReleases() throws Exception {
        Release old = Release.latest();
        start(Kind.LOCKSTEP, 3, 0, each -> old.install(each).withoutDemotions());
        ensemble.kill(1, 2, 3);
        ensemble.copy(1, 2, 3);
        ensemble.start(1, 2, 3);
        ensemble.write(1, "lost");
        Release.installThisBuild(ensemble.options(2));

        restoreAll();
        ensemble.assertAllHave("old", "new");
    }

    @Tag("release")
    @Test
    void anOverlookedObserverThatStartsFirstHoldsNobodyUp() throws Exception {
        start(Kind.LOCKSTEP, 3, 1, each -> {});
        copyAllStopped();
        ensemble.write(4, "lost");
        ensemble.stop(ensemble.all());
        ensemble.restore(1, 2, 3);
        ensemble.launch(4);

        ensemble.start(1, 2, 3);
        ensemble.assertAllHave("old");
        ensemble.assertMovedAside(4);
    }

    /** Lockstep waits instead: see {@link RestoreAdviceTest}. */
    @Tag("release")
    @Test
    void zooKeeperServesFromTwoCopiesOfDifferentAges() throws Exception {
        start(Kind.APACHE, 3, 0, each -> {});
        ensemble.copyInTurn(2, 3);
        ensemble.kill(1, 2, 3);
        ensemble.restore(2, 3);

        ensemble.start(2, 3);
        ensemble.assertAllInclude("old", "before2");
    }
}
