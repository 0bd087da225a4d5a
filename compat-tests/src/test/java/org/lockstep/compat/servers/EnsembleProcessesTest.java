package org.lockstep.compat.servers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;

/** The launchers must do what they say, or the tests that inject faults through them would pass in vain. */
class EnsembleProcessesTest {
    @TempDir
    Path directory;

    /** For a single start, writing a class archive would cost more than it saves. */
    @Tag("slow")
    @Tag("release")
    @Test
    void aProcessServesAndKeepsAWriteThroughAKill() throws IOException {
        ServerOptions options = new ServerOptions(directory).plainStart();
        try (ServerProcess server = new LockstepProcess(options).start()) {
            RawClient.create(server, "/kept", null);
            server.kill();
            assertEquals(128 + 9, server.awaitExit(PATIENCE));

            InProcessServer.embed(options);
            RawClient.create(server.start(), "/kept/child", null);
            assertThrows(UnsupportedOperationException.class, server::kill);
        }
    }

    @Tag("slow")
    @Tag("release")
    @Test
    @Tag("root")
    void aServerThatIsCutOffOrFrozenLeavesTheView() throws Exception {
        assertEquals(Optional.empty(), NetworkLab.unavailableReason());
        try (EnsembleProcesses ensemble = new EnsembleProcesses(Kind.LOCKSTEP, 3, Place.SEPARATE_HOSTS, directory,
                options -> {})) {
            ServerProcess cut = ensemble.start().server(0);
            ensemble.cutFromPeers(0);
            Await.view(ensemble.server(1), "2,3");
            assertEquals("imok", cut.word("ruok"));
            ensemble.cutFromAll(0);
            assertFalse(cut.isServing());
            ensemble.heal(0);
            Await.view(ensemble.server(1), "1,2,3");
            cut.freeze();
            Await.view(ensemble.server(1), "2,3");
        }
    }
}
