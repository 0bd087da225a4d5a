package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.OpCode;

/** Sessions at a server that the members do not list. */
class GuestSessionTest {
    private static final int EPHEMERAL = 1;

    @TempDir
    Path dir;

    @Test
    @Tag("slow")
    void theMembersKeepAGuestsSessionAliveUntilTheGuestStops() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "no-sync", 3)) {
            ensemble.with("minSessionTimeout", "5000")
                    .with("maxSessionTimeout", "5000")
                    .patient()
                    .form();
            ensemble.listing(4, 1, 2, 3, 4).start(4);
            try (TestClient active = ensemble.client(4)) {
                assertEquals(
                        0,
                        active.call(OpCode.CREATE, TestClient.createBody("/active", "", EPHEMERAL))
                                .err());
                try (TestClient abandoned = ensemble.client(1)) {
                    assertEquals(
                            0,
                            abandoned
                                    .call(OpCode.CREATE, TestClient.createBody("/abandoned", "", EPHEMERAL))
                                    .err());
                    // The younger session expires, so the older one has outlived its timeout on reads alone.
                    ensemble.await(
                            "the idle session to expire",
                            () -> active.call(OpCode.EXISTS, TestClient.getBody("/abandoned", false))
                                            .err()
                                    != 0);
                }
                assertTrue(ensemble.has(2, "/active"));

                ensemble.stop(4);
                ensemble.await("the guest's session to expire", () -> !ensemble.has(2, "/active"));
            }
        }
    }
}
