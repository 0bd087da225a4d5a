package org.lockstep.compat.migration;

import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;

@Tag("slow")
@Tag("release")
class RestoreProcedureTest {
    @Test
    void theManualsStepsUndoLaterWritesAndALaterVoter(@TempDir Path directory) throws Exception {
        try (CopiedEnsemble ensemble =
                new CopiedEnsemble(Kind.LOCKSTEP, 4, 0, directory, CopiedEnsemble::separateLog)) {
            letFourthServerVote(ensemble, false);
            ensemble.start(1, 2, 3);
            ensemble.write(1, "old");
            ensemble.snapshot(1, 2, 3);
            ensemble.stop(1, 2, 3);
            ensemble.embed(1, 2, 3, 4);
            letFourthServerVote(ensemble, true);
            ensemble.start(1, 2, 3, 4);
            ensemble.write(4, "lost");

            new ManualProcedure("tasks/restore-disks.md", "Restore the disks")
                    .step("Stop all servers", () -> ensemble.stop(1, 2, 3, 4))
                    .step("Empty every server that has no copy", () -> ensemble.wipe(4))
                    .step("Put back the server lists", () -> letFourthServerVote(ensemble, false))
                    .step("Give each server its own copy back", () -> ensemble.restore(1, 2, 3))
                    .step("Start the servers", () -> {
                        ensemble.reboot(1, 2, 3, 4);
                        ensemble.start(1, 2, 3);
                        ensemble.launch(4);
                    })
                    .follow();

            ensemble.write(2, "new");
            ensemble.assertAllHave("old", "new");
            ensemble.assertMovedAside();
        }
    }

    private static void letFourthServerVote(CopiedEnsemble ensemble, boolean votes) {
        Properties fourth = ensemble.options(4).config();
        for (int id = 1; id <= 3; id++) {
            ensemble.options(id).set("server.4", fourth.getProperty("server.4") + (votes ? "" : ":observer"));
        }
    }
}
