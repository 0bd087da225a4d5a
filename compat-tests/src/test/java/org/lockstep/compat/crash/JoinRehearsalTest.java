package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerProcess;

/** A restarted server joins a scratch ensemble before it joins the real one. */
@Tag("slow")
@Tag("release")
class JoinRehearsalTest {
    @Test
    void itLeavesNothingInTheLogOrOnTheDisk(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path scratch) throws Exception {
        Path temporary = Files.createDirectory(scratch.resolve("tmp"));
        Files.setLastModifiedTime(
                Files.createDirectory(temporary.resolve("lockstep-warm-up1")), FileTime.fromMillis(0));
        try (EnsembleProcesses ensemble =
                new EnsembleProcesses(3, scratch, options -> options.patient().withoutDemotions())) {
            ServerProcess server = ensemble.start().server(2);
            server.stop();
            Await.view(ensemble.server(0), "1,2");
            int logOffset = server.log().length();
            ensemble.options()
                    .get(2)
                    .jvmFlag("-Dlockstep.handover.skipWarmUp=false")
                    .jvmFlag("-Djava.io.tmpdir=" + temporary);

            server.start();

            Await.logged(server, "Warmed up for");
            Await.view(server, "1,2,3");
            assertFalse(server.log().substring(logOffset).contains("the ensemble is new"), server::logTail);
            assertEquals(List.of(), List.of(temporary.toFile().list((parent, name) -> name.contains("warm-up"))));
        }
    }
}
