package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A majority answers heartbeats, but no view can form, because {@code minView} asks for every voter. */
@Tag("slow")
class StalledWritesTest {
    private static final String CAUSE =
            "no write can commit, because view \\d+ gets no response from server 3, and no other view has formed";

    @Test
    void membersAndObserversSayThatNoWriteCanCommit(@TempDir Path dir) throws Exception {
        try (EmbeddedEnsemble ensemble =
                new EmbeddedEnsemble(dir, "durable", 4).withObserver(4).with("minView", "3")) {
            ensemble.startAll();
            awaitWritable(ensemble);
            ensemble.stop(3);

            for (Map.Entry<Integer, String> role :
                    Map.of(1, "member", 2, "member", 4, "observer").entrySet()) {
                String srvr = "(?s).*not currently serving requests\nRole: " + role.getValue() + "\nCause: " + CAUSE
                        + "\nNext step: Start any missing voter.*";
                ensemble.await(srvr, () -> ensemble.word(role.getKey(), "srvr").matches(srvr));
                ensemble.await(
                        "isro", () -> ensemble.word(role.getKey(), "isro").equals("null"));
            }

            ensemble.start(3);
            awaitWritable(ensemble);
            assertEquals(List.of(), ensemble.failures);
        }
    }

    private static void awaitWritable(EmbeddedEnsemble ensemble) throws Exception {
        for (int id : List.of(1, 2, 3, 4)) {
            ensemble.await("writes at " + id, () -> ensemble.word(id, "isro").equals("rw"));
        }
    }
}
