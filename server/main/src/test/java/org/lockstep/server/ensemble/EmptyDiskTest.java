package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.serving.TestClient;

/** A server with an empty data directory rejoins its ensemble, and founds a new one only when the old one is gone. */
@Tag("slow")
class EmptyDiskTest {
    private static final String SHORT_WAIT = "200";
    /** A server logs this after ten failure timeouts, which is much longer than it needs to form a view. */
    private static final String LONG_WAIT = "has been without a view for";

    @TempDir
    Path dir;

    private static Path membersFile(EmbeddedEnsemble ensemble, int id) {
        return ensemble.configFile(id).resolveSibling("zoo.cfg.members");
    }

    private static void stopAndWipe(EmbeddedEnsemble ensemble, int... ids) throws IOException {
        for (int id : ids) {
            ensemble.stop(id);
            ensemble.wipe(id);
        }
    }

    private static void assertRefusesClients(EmbeddedEnsemble ensemble, int id) {
        assertThrows(IOException.class, () -> new TestClient(ensemble.clientPort(id)).close());
    }

    /** Each zoo.cfg lists the servers that existed when it was written. */
    private static void growToThree(EmbeddedEnsemble ensemble) throws Exception {
        ensemble.listing(1, 1).listing(2, 1, 2).start(1);
        ensemble.create(1, "/old");
        for (int id = 2; id <= 3; id++) {
            ensemble.start(id);
            ensemble.reconfig(1, ensemble.line(id, "participant"), null);
        }
        ensemble.awaitView(1, 1, 2, 3);
    }

    @Test
    void aServerThatListsOnlyItselfJoinsTheEnsembleThatConnectsToIt() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3);
                LogLines log = new LogLines()) {
            ensemble.form();
            ensemble.create(2, "/old");
            stopAndWipe(ensemble, 1);

            ensemble.listing(1, 1).with(1, "bootstrap.wait", "120000").start(1);

            assertTrue(ensemble.has(1, "/old"));
            ensemble.awaitView(2, 1, 2, 3);
            assertTrue(log.has("The configuration lists only this server"));
            ensemble.restart(1);
            ensemble.awaitView(3, 1, 2, 3);
            assertFalse(ensemble.word(1, "srvr").contains("standalone"));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    void aStandaloneServerNeedsNeitherAPeerPortNorAMembersFile() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 1)) {
            ensemble.with("bootstrap.wait", "3600000").listing(1).start(1);
            ensemble.create(1, "/old");
            stopAndWipe(ensemble, 1);

            ensemble.with("bootstrap.wait", SHORT_WAIT).listing(1, 1).start(1);
            assertFalse(ensemble.has(1, "/old"));
            assertTrue(ensemble.word(1, "srvr").contains("Mode: standalone"));
            stopAndWipe(ensemble, 1);

            try (ServerSocket taken = new ServerSocket(ensemble.peerPort(1), 1, InetAddress.getLoopbackAddress())) {
                ensemble.start(1);
                ensemble.create(1, "/port" + taken.getLocalPort());
            }
            assertFalse(Files.exists(membersFile(ensemble, 1)));
        }
    }

    @Test
    void aGrownEnsembleIsRememberedUntilMostOfItsDisksAreEmpty() throws Exception {
        try (EmbeddedEnsemble ensemble =
                        new EmbeddedEnsemble(dir, "durable", 3).reconfigurable().with("bootstrap.wait", SHORT_WAIT);
                LogLines log = new LogLines()) {
            growToThree(ensemble);
            stopAndWipe(ensemble, 1);
            ensemble.awaitView(1, 2, 3);
            ensemble.stop(2);
            ensemble.stop(3);

            ensemble.start(1);
            assertRefusesClients(ensemble, 1);
            assertTrue(log.has("delete " + membersFile(ensemble, 1)));
            ensemble.start(2);
            ensemble.start(3);
            ensemble.awaitView(1, 1, 2, 3);
            assertTrue(ensemble.has(1, "/old"));

            stopAndWipe(ensemble, 1, 2, 3);
            ensemble.startAll();
            for (int id = 1; id <= 3; id++) {
                assertFalse(ensemble.has(id, "/old"));
            }
            ensemble.create(1, "/new");
            assertTrue(ensemble.has(2, "/new") && ensemble.has(3, "/new"));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    void aNewServerThatListsOnlyItselfCopiesTheStateOfAGrownEnsemble() throws Exception {
        try (EmbeddedEnsemble ensemble =
                new EmbeddedEnsemble(dir, "durable", 3).reconfigurable().with("bootstrap.wait", SHORT_WAIT)) {
            ensemble.with("checkpointMillis", "50").with("logKeptBytes", "64k");
            growToThree(ensemble);
            stopAndWipe(ensemble, 1);
            Files.delete(membersFile(ensemble, 1));
            ensemble.awaitView(1, 2, 3);
            try (TestClient client = ensemble.client(2)) {
                BooleanSupplier trimmed = ensemble.checkpointsPassed(2, 3);
                for (int i = 0; i < 40 || !trimmed.getAsBoolean(); i++) {
                    assertEquals(
                            0, client.create("/filler" + i, "x".repeat(100_000)).err());
                    Thread.sleep(25);
                }
            }

            ensemble.with(1, "bootstrap.wait", "120000").start(1);

            ensemble.awaitView(1, 1, 2, 3);
            assertTrue(ensemble.has(1, "/old"));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    void twoEmptyServersDoNotOutvoteASurvivorThatAnswersLate() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3);
                LogLines log = new LogLines()) {
            ensemble.form();
            ensemble.create(3, "/old");
            ensemble.stop(3);
            stopAndWipe(ensemble, 1, 2);

            ensemble.with("failureTimeout", "400");
            ensemble.with("bootstrap.expect", "2").with("bootstrap.wait", "120000");
            int earlierWaits = log.containing(LONG_WAIT).size();
            ensemble.start(1);
            ensemble.start(2);
            ensemble.await(
                    "both report that they still have no view",
                    () -> log.containing(LONG_WAIT).size() >= earlierWaits + 2);
            assertRefusesClients(ensemble, 1);
            List<String> attemptsToFound = log.containing("is coordinating view 1 ");
            ensemble.start(3);

            ensemble.await("the survivor names the way out", () -> log.has("zkServer.sh recover"));
            assertRefusesClients(ensemble, 1);
            assertRefusesClients(ensemble, 2);
            assertEquals(attemptsToFound, log.containing("is coordinating view 1 "));

            stopAndWipe(ensemble, 1, 2, 3);
            ensemble.with("bootstrap.wait", SHORT_WAIT).start(1);
            ensemble.start(2);
            assertFalse(ensemble.has(1, "/old"));
        }
    }

    @Test
    void aMembersFileThatCannotBeWrittenGivesOneWarning() throws Exception {
        try (EmbeddedEnsemble ensemble =
                        new EmbeddedEnsemble(dir, "durable", 3).reconfigurable().with("bootstrap.wait", SHORT_WAIT);
                LogLines log = new LogLines()) {
            // Unlike missing permissions, this also stops root.
            Files.createDirectories(membersFile(ensemble, 1).resolveSibling("zoo.cfg.members.new"));
            growToThree(ensemble);
            ensemble.stop(1);

            assertEquals(1, log.containing("Cannot keep the member list in").size());
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    void aShortenedListDoesNotLetAnEmptyServerFoundAnEnsemble() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3).with("bootstrap.wait", SHORT_WAIT);
                LogLines log = new LogLines()) {
            ensemble.form();
            ensemble.create(1, "/old");
            stopAndWipe(ensemble, 1);
            ensemble.stop(2);
            ensemble.stop(3);

            ensemble.listing(1, 1).start(1);
            assertRefusesClients(ensemble, 1);
            assertTrue(log.has("delete " + membersFile(ensemble, 1)));
            ensemble.stop(1);

            // A standalone server does not load these keys, so it cannot look for the others.
            ensemble.with(1, "sslQuorum", "true");
            Exception refusal = assertThrows(Exception.class, () -> ensemble.start(1));
            assertTrue(refusal.getMessage().contains("delete " + membersFile(ensemble, 1)), refusal::toString);

            ensemble.with(1, "sslQuorum", "false").start(1);
            ensemble.start(2);
            ensemble.start(3);
            assertTrue(ensemble.has(1, "/old"));
        }
    }
}
