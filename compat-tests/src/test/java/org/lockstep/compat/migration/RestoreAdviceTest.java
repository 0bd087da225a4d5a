package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerOptions;

/** Restored servers that cannot start say why, and their advice works. */
@Tag("slow")
@Tag("release")
class RestoreAdviceTest {
    private static final String RECOVER = "stop all servers and run zkServer.sh recover ";

    @TempDir
    Path directory;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private CopiedEnsemble ensemble;

    private void start(Consumer<ServerOptions> settings) throws Exception {
        ensemble = cleanup.closeLater(new CopiedEnsemble(Kind.LOCKSTEP, 3, 0, directory, settings));
        ensemble.start(1, 2, 3);
    }

    private void restoreCopiesOfDifferentAges(Consumer<ServerOptions> settings) throws Exception {
        start(settings.andThen(ServerOptions::withoutDemotions)); // the advice depends on the views in the copies
        ensemble.copyInTurn(1, 2, 3);
        ensemble.kill(1, 2, 3);
        ensemble.restore(1, 2, 3);
    }

    /** Checks srvr, the log, status and doctor. */
    private void assertAdvises(int id, String... phrases) throws Exception {
        for (String phrase : phrases) {
            Await.until(
                    ensemble.server(id), () -> ensemble.server(id).word("srvr").contains(phrase));
            Await.logged(ensemble.server(id), phrase);
        }
        for (Run run : List.of(ensemble.status(), ensemble.zkServer(id, "doctor"))) {
            for (String phrase : phrases) {
                assertTrue(run.out().replaceAll("\\s+", " ").contains(phrase), run::toString);
            }
        }
    }

    @Test
    void aMissingVoterIsNamedAndStartingItHelps() throws Exception {
        restoreCopiesOfDifferentAges(each -> {});
        ensemble.launch(2, 3);
        assertAdvises(2, "Start server 1 on the original data or a copy of it", RECOVER + "on server 3");

        ensemble.start(1);
        ensemble.assertAllHave("before1", "before2", "before3");
    }

    @Test
    void anEmptyVoterIsNamedAndRecoveryHelps() throws Exception {
        restoreCopiesOfDifferentAges(CopiedEnsemble::separateLog);
        ensemble.wipe(1);
        ensemble.launch(1, 2, 3);
        assertAdvises(3, "Start server 1 on the original data or a copy of it", RECOVER + "on server 3");

        ensemble.recoverFrom(3);
        ensemble.assertAllHave("before1", "before2", "before3");
    }

    @Test
    void aDiskThatWasReplacedBetweenTheCopiesIsNamedAndRecoveryHelps() throws Exception {
        start(ServerOptions::withoutDemotions);
        ensemble.copyInTurn(1);
        ensemble.stop(1);
        ensemble.wipe(1);
        ensemble.start(1);
        ensemble.copyInTurn(2, 3);
        ensemble.kill(1, 2, 3);
        ensemble.restore(1, 2, 3);
        ensemble.launch(1, 2, 3);
        assertAdvises(3, "The disk of server 1 has no vote", RECOVER + "on server 3");

        ensemble.recoverFrom(3);
        ensemble.assertAllHave("before1", "before2", "before3");
    }

    @Test
    void aLateVoterWaitsIfMostOfItsVotersWereAddedAfterTheCopies() throws Exception {
        ensemble = cleanup.closeLater(new CopiedEnsemble(Kind.LOCKSTEP, 7, 0, directory, each -> {}));
        ensemble.embed(ensemble.all());
        listFirstVoters(3, 1, 2, 3);
        ensemble.start(1, 2, 3);
        ensemble.write(1, "old");
        ensemble.stop(3, 2, 1);
        ensemble.copy(1, 2);
        listFirstVoters(7, 1, 2, 3);
        ensemble.start(ensemble.all());
        ensemble.write(3, "lost");
        ensemble.stop(ensemble.all());
        ensemble.restore(1, 2);
        ensemble.reboot(ensemble.all());
        listFirstVoters(3, 1, 2);
        ensemble.start(1, 2);
        ensemble.write(1, "new");

        ensemble.launch(3);
        Await.logged(ensemble.server(3), "another history");
        ensemble.assertHas(1, "old", "new");
        assertFalse(ensemble.server(3).isServing());

        ensemble.launch(4, 5, 6, 7);
        ensemble.write(3, "second");
        ensemble.assertHas(3, "old", "lost", "second");
        ensemble.assertHas(1, "old", "new");
        ensemble.assertMovedAside();

        ensemble.stop(3, 4, 5, 6, 7);
        ensemble.wipe(3);
        listFirstVoters(3, 3);
        ensemble.start(3);
        ensemble.assertAllHave("old", "new");
    }

    /** Makes the files of these servers list only the first {@code count} voters. The last server's lists them all. */
    private void listFirstVoters(int count, int... ids) {
        Properties complete = ensemble.options(ensemble.all().length).config();
        for (int id : ids) {
            for (int voter : ensemble.all()) {
                String key = "server." + voter;
                if (voter <= count) {
                    ensemble.options(id).set(key, complete.getProperty(key));
                } else {
                    ensemble.options(id).unset(key);
                }
            }
        }
    }

    @Test
    void theOnlyCopyThatIsLeftCanBeRecovered() throws Exception {
        start(each -> {});
        ensemble.write(2, "old");
        ensemble.snapshot(2);
        ensemble.write(2, "lost");
        ensemble.kill(1, 2, 3);
        ensemble.wipe(1, 3);
        ensemble.restore(2);
        ensemble.launch(1, 2, 3);
        assertAdvises(2, "empty disk", "docs/tasks/recovery.md");

        ensemble.recoverFrom(2);
        ensemble.assertAllHave("old");
    }

    /** Servers 1 and 3 run, each with its own history. */
    private void meetWithoutMajority() throws Exception {
        start(each -> {});
        ensemble.write(1, "old");
        ensemble.stop(3, 2, 1);
        ensemble.copy(1, 2);
        ensemble.start(1, 2, 3);
        ensemble.write(3, "lost");
        ensemble.stop(1, 2, 3);
        ensemble.restore(1, 2);
        ensemble.start(1, 2);
        ensemble.write(1, "new");
        ensemble.stop(1, 2);
        ensemble.launch(1, 3);
    }

    @Test
    void twoHistoriesWithoutAMajorityWaitForTheMissingVoter() throws Exception {
        meetWithoutMajority();
        assertAdvises(3, "another history", "start any missing voter");

        ensemble.start(2);
        ensemble.assertAllHave("old", "new");
        ensemble.assertMovedAside(3);
    }

    @Test
    void twoHistoriesWithoutAMajorityCanBeRecovered() throws Exception {
        meetWithoutMajority();
        assertAdvises(3, RECOVER + "on the one whose data you want");

        ensemble.recoverFrom(3);
        ensemble.assertAllHave("old", "lost");
    }
}
