package org.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.apache.zookeeper.ZooKeeper.States;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LockstepExtension.class)
class LockstepEnsembleTest {
    @Test
    void aDeadServerIsMissedByNobody(LockstepEnsemble ensemble) throws Exception {
        try (Client client = new Client(ensemble.connectString(2))) {
            ensemble.kill(1);
            client.create("/without-one");
            ensemble.restart(1);
            try (Client first = new Client(ensemble.connectString(1))) {
                assertTrue(first.has("/without-one"));
            }
        }
    }

    @Tag("slow")
    @Test
    void whoIsIsolatedCannotWriteUntilTheLinksAreMended(LockstepEnsemble ensemble) throws Exception {
        try (Client alone = new Client(ensemble.connectString(3)); Client others = new Client(ensemble.connectString(1))) {
            ensemble.isolate(3);
            ensemble.awaitServing(1, 2);
            others.create("/majority");
            Thread writer = new Thread(() -> createQuietly(alone, "/minority"));
            writer.start();
            while (alone.zk.getState() == States.CONNECTED) {
                Thread.sleep(10); // the server lets its clients go elsewhere, and this one knows no other
            }
            assertFalse(others.has("/minority"));
            ensemble.heal();
            writer.join();
            assertTrue(others.has("/minority"));
            assertTrue(alone.has("/majority"));
        }
    }

    private static void createQuietly(Client client, String path) {
        try {
            client.create(path);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void thereAreThree(LockstepEnsemble ensemble) {
        assertEquals(3, ensemble.size());
    }

    @Test
    void aLinkStaysCutWhenAServerAtItsEndIsKilled(LockstepEnsemble ensemble) throws Exception {
        ensemble.isolate(3);
        ensemble.kill(3);
        ensemble.restart(3);
        ensemble.awaitServing(1, 2);
        try (Socket socket = new Socket(Node.HOST, Integer.parseInt(ensemble.connectString(3).split(":")[1]))) {
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertTrue(answer.contains("not currently serving"), answer);
        }
    }
}
