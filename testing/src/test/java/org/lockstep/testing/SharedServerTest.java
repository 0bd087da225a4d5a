package org.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LockstepExtension.class)
class SharedServerTest {
    @BeforeAll
    static void prepare(LockstepServer server) throws Exception {
        try (Client client = new Client(server.connectString())) {
            client.create("/prepared");
        }
    }

    @RepeatedTest(2)
    void everyTestHasTheServerThatWasPrepared(LockstepServer server) throws Exception {
        try (Client client = new Client(server.connectString())) {
            assertTrue(client.has("/prepared"));
        }
    }
}
