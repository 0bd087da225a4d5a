package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Ensembles whose server ids do not fit in the high byte of a session id. */
@Tag("slow")
class LargeServerIdsTest {
    private static final int LARGEST = Integer.MAX_VALUE;
    private static final int EPHEMERAL = 1;
    private static final int CONTAINER = 4;
    private static final int WITH_TTL = 5;

    @TempDir
    private Path dir;

    private EmbeddedEnsemble ensemble() {
        return new EmbeddedEnsemble(dir, "no-sync", 0)
                .withObserver(-1) // none: the default is server 0
                .reconfigurable()
                .with("bootstrap.wait", "0");
    }

    private static void start(EmbeddedEnsemble ensemble, int... ids) throws Exception {
        for (int id : ids) {
            ensemble.listing(id, ids).start(id);
        }
    }

    @Test
    void sessionsNodesStandbyAndReconfig() throws Exception {
        try (EmbeddedEnsemble ensemble = ensemble()
                .with("extendedTypesEnabled", "true")
                .with("znode.container.checkIntervalMs", "50")
                .with(LARGEST, "standby", "true")) {
            int[] ids = {0, 1, 255, 257, LARGEST};
            start(ensemble, ids);
            ensemble.awaitView(1, 0, 1, 255, 257);
            ensemble.await(
                    "the standby is shown", () -> ensemble.word(257, "srvr").contains(LARGEST + " pinned"));

            Set<Long> sessionIds = new HashSet<>();
            for (int id : ids) {
                assertTrue(sessionIds.add(useEveryKindOfNode(ensemble, id)));
            }

            ensemble.listing(1001, 0, 1, 255, 257, LARGEST, 1001).start(1001);
            ensemble.reconfig(255, ensemble.line(1001, "participant"), "0");
            ensemble.awaitView(2, 1, 255, 257, 1001);
            ensemble.create(1001, "/kept");
            ensemble.restart(LARGEST);
            assertTrue(ensemble.has(LARGEST, "/kept"));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    /** Returns the id of the session that it used. */
    private static long useEveryKindOfNode(EmbeddedEnsemble ensemble, int id) throws Exception {
        try (TestClient client = ensemble.client(id)) {
            assertEquals(
                    ErrorCode.OK, create(client, OpCode.CREATE, TestClient.createBody("/ephemeral", "", EPHEMERAL)));
            assertEquals(
                    ErrorCode.OK,
                    create(client, OpCode.CREATE_CONTAINER, TestClient.createBody("/container", "", CONTAINER)));
            JuteWriter withTtl =
                    TestClient.createBody("/container/ttl", "", WITH_TTL).writeLong(1);
            assertEquals(ErrorCode.OK, create(client, OpCode.CREATE_TTL, withTtl));
            ensemble.await("the TTL node and its container are deleted", () -> !ensemble.has(1, "/container"));
            assertTrue(ensemble.has(1, "/ephemeral"));
            client.call(OpCode.CLOSE_SESSION, new JuteWriter());
            assertFalse(ensemble.has(257, "/ephemeral"));
            return client.sessionId;
        }
    }

    private static int create(TestClient client, int opcode, JuteWriter body) throws Exception {
        return client.call(opcode, body).err();
    }
}
