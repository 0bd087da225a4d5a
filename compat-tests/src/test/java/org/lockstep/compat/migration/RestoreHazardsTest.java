package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.migration.CopiedEnsemble.Client;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.wire.door.FreePorts;

/** What histories must not break, and what must not mix them. */
@Tag("slow")
class RestoreHazardsTest {
    @TempDir
    Path directory;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private CopiedEnsemble ensemble;

    private void start(int observers, Consumer<ServerOptions> settings) throws Exception {
        ensemble = cleanup.closeLater(new CopiedEnsemble(Kind.LOCKSTEP, 3, observers, directory, settings));
        ensemble.start(ensemble.all());
        ensemble.write(1, "old");
    }

    @Tag("release")
    @Test
    void intactDisksExpireNoClientThatMovesToALaggingServer() throws Exception {
        start(1, each -> {});
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            clients.add(ensemble.newClient(1));
        }
        ensemble.kill(ensemble.all());
        ensemble.embed(1, 2, 3);
        ensemble.start(ensemble.all());
        ensemble.assertAllHave("old");

        int expired = 0;
        for (Client client : clients) {
            try (RawClient next = new RawClient(ensemble.server(4))) {
                ensemble.server(4).freeze();
                Client moved = ensemble.readAgain(1, client);
                FutureTask<Integer> timeout = new FutureTask<>(() -> next.handshake(
                                moved.lastZxid(), CopiedEnsemble.SESSION_MILLIS, moved.sessionId(), moved.password())
                        .getTimeOut());
                new Thread(timeout, "handshake").start();
                ensemble.server(4).thaw();
                expired += timeout.get() <= 0 ? 1 : 0;
            }
        }
        assertEquals(0, expired);
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aContinuousBackupDoesNotMixHistories(boolean isInLaterView) throws Exception {
        String digest = DigestAuthenticationProvider.generateDigest("super:secret");
        start(
                0,
                each -> each.adminPort(FreePorts.next())
                        .withoutDemotions() // the backup follows server 1 only
                        .set("logKeptBytes", "1g")
                        .jvmFlag("-Dzookeeper.DigestAuthenticationProvider.superDigest=" + digest));
        ensemble.kill(1, 2, 3);
        ensemble.copy(1, 2, 3);
        ensemble.start(1, 2, 3);
        if (isInLaterView) {
            ensemble.stop(3);
            ensemble.start(3);
        }
        Path backups = directory.resolve("backups");
        String admin = "127.0.0.1:" + ensemble.options(1).config().getProperty("admin.serverPort");
        ScriptRunner lockstep = new ScriptRunner(directory, "lockstep").environment("ZK_AUTH", "super:secret");
        try (ScriptRunner.Running backup =
                lockstep.start("backup", "backup", "--follow", "--server", admin, "--to", backups.toString())) {
            Await.until("a state is saved", () -> backup.said().contains("Saved the state"));
            ensemble.write(1, "lost");
            Await.until("the write is saved", () -> mentions(backups, "lost-9"));
            ensemble.kill(1, 2, 3);
            ensemble.restore(1, 2, 3);
            ensemble.start(1, 2, 3);
            ensemble.write(1, "new");
            ensemble.write(1, "newer");
            ensemble.write(1, "newest");
            Await.until("the backup goes on", () -> {
                assertTrue(backup.process().isAlive(), backup::said);
                return mentions(backups, "newest-9");
            });
        }
        Run verified = lockstep.run("restore", "--verify", backups.toString());
        assertEquals(0, verified.code(), verified::toString);
    }

    private static boolean mentions(Path backups, String name) throws Exception {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(backups, "{state,order}.*")) {
            for (Path file : files) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(name)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Tag("release")
    @Test
    void aReusedZxidIsNoticedAfterARollingRestart() throws Exception {
        start(0, ServerOptions::withoutDemotions);
        Client witness = ensemble.newClient(1);
        ensemble.copyInTurn(1, 2, 3);
        ensemble.write(1, "lost");
        witness = ensemble.readAgain(1, witness);
        ensemble.kill(1, 2, 3);
        ensemble.restore(1, 2, 3);
        ensemble.start(1, 2, 3);
        ensemble.write(1, "new");
        ensemble.write(1, "newer");
        ensemble.stop(3);
        ensemble.start(3);
        assertTrue(ensemble.isExpired(3, witness));
    }

    @Tag("release")
    @Test
    void anEmptyVoterDoesNotPassOnAnOverlookedObserversView() throws Exception {
        start(1, each -> {});
        ensemble.stop(3, 2, 1);
        ensemble.copy(1, 2);
        ensemble.start(1, 2, 3);
        ensemble.stop(3);
        ensemble.start(3);
        ensemble.write(4, "lost");
        ensemble.kill(1, 2, 3);
        ensemble.restore(1, 2);
        ensemble.wipe(3);

        ensemble.stop(4);
        ensemble.launch(3);
        ensemble.launch(4);
        ensemble.start(1, 2);
        ensemble.assertAllHave("old");
    }
}
