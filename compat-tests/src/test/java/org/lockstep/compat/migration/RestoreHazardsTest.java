package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.migration.CopiedEnsemble.Client;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerOptions;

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

    @Test
    void intactDisksExpireNoClientThatMovesToALaggingServer() throws Exception {
        start(1, each -> {});
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            clients.add(ensemble.newClient(1));
        }
        ensemble.kill(ensemble.all());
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
    @Test
    void aReusedZxidIsNoticedAfterARollingRestart() throws Exception {
        start(0, each -> {});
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
}
