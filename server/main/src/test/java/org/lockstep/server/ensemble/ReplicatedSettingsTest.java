package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** Servers with different settings must behave as one service. */
@Tag("slow")
class ReplicatedSettingsTest {
    private static final int[] ALL = {1, 2, 3};

    @TempDir
    Path dir;

    private static JuteWriter readOnlyNode(String path) {
        return new JuteWriter()
                .writeString(path)
                .writeBuffer(new byte[0])
                .writeInt(1)
                .writeInt(Perms.READ)
                .writeString("world")
                .writeString("anyone")
                .writeInt(0);
    }

    private static void awaitMetric(EmbeddedEnsemble ensemble, String name, int value, int... ids) throws Exception {
        ensemble.await(
                name + " is " + value,
                () -> IntStream.of(ids)
                        .allMatch(id -> ensemble.word(id, "mntr").contains("zk_" + name + "\t" + value + "\n")));
    }

    private static int create(EmbeddedEnsemble ensemble, int id, String path) throws Exception {
        try (TestClient client = ensemble.client(id)) {
            return client.create(path, "").err();
        }
    }

    private static void awaitEqualStates(EmbeddedEnsemble ensemble) throws Exception {
        ensemble.await(
                "the digests are equal",
                () -> IntStream.of(ALL)
                        .allMatch(id -> ensemble.server(id).digest()
                                == ensemble.server(1).digest()));
        assertEquals(List.of(), ensemble.failures);
    }

    @Test
    void theStricterValueIsInForceUntilAllVotersAskForTheOther() throws Exception {
        // Server 1 must be a member when its log changes its policy.
        try (LogLines log = new LogLines();
                EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3).withoutDemotions()) {
            ensemble.with(1, "skipACL", "yes").with(1, "fsyncPolicy", "no-sync").form();
            try (TestClient client = ensemble.client(1)) {
                assertEquals(
                        0, client.call(OpCode.CREATE, readOnlyNode("/closed")).err());
                assertEquals(ErrorCode.NO_AUTH, client.create("/closed/a", "").err());
                awaitMetric(ensemble, "fsync_policy", 0, ALL);
                awaitMetric(ensemble, "settings_differences", 2, ALL);
                String difference = "server 1 has skipACL=yes, but no is in force";
                assertTrue(ensemble.word(3, "srvr").contains(difference));
                ensemble.await("the difference is logged", () -> log.has(difference));

                ensemble.with("skipACL", "yes").with("fsyncPolicy", "no-sync").restart(2);
                ensemble.awaitView(2, 1, 2, 3);
                ensemble.stop(3);
                assertEquals(ErrorCode.NO_AUTH, client.create("/closed/a", "").err(), "an absent voter has not agreed");
                ensemble.with(3, "maxUnsyncedMillis", "250").start(3);
                awaitMetric(ensemble, "fsync_policy", 2, ALL);
                ensemble.await(
                        "srvr shows the largest loss window",
                        () -> ensemble.word(1, "srvr").contains("of the last 250 ms"));
                assertEquals(0, client.create("/closed/a", "").err());

                ensemble.with(2, "fsyncPolicy", "durable").reload(2);
                awaitMetric(ensemble, "fsync_policy", 0, ALL);
                assertEquals(0, client.create("/closed/b", "").err(), "the connection outlives the changes");
            }
            awaitEqualStates(ensemble);
            assertFalse(Files.exists(ensemble.dataDir(1).resolve("lockstep-3/tail.boot")), "its log fsyncs too");
        }
    }

    @Test
    void aStandaloneServerChangesItsPolicyWhileServingAndOtherSettingsAtARestart() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "no-sync", 1).listing(1)) {
            ensemble.with("skipACL", "yes").start(1);
            try (TestClient client = ensemble.client(1)) {
                assertEquals(
                        0, client.call(OpCode.CREATE, readOnlyNode("/closed")).err());
                ensemble.with("fsyncPolicy", "durable").reload(1);
                awaitMetric(ensemble, "fsync_policy", 0, 1);
                assertEquals(0, client.create("/closed/a", "").err());
            }
            ensemble.with("skipACL", "no").restart(1);
            assertEquals(ErrorCode.NO_AUTH, create(ensemble, 1, "/closed/b"));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Tag("release")
    @Test
    void aFeatureLevelIsActivatedOnlyWhenAllServersAllowIt() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 4).withObserver(4)) {
            ensemble.with(3, "featureLevel", "7")
                    .with(1, "featureLevel", "8")
                    .with(4, "featureLevel", "8")
                    .form();
            awaitMetric(ensemble, "feature_level", 7, ALL);
            assertFalse(Files.exists(ensemble.dataDir(1).resolve("lockstep-10")));

            awaitLimit(ensemble, "7 of 9 (limited by the release or featureLevel of server 3)");
            awaitObserversSettings(ensemble);

            ensemble.with(1, "featureLevel", null)
                    .with("featureLevelDelay", "0")
                    .with(3, "featureLevel", null);
            for (int id : ALL) {
                ensemble.reload(id);
            }
            awaitMetric(ensemble, "feature_level", 8, ALL);
            assertEquals(0, create(ensemble, 2, "/a"));
            awaitEqualStates(ensemble);
            assertTrue(Files.exists(ensemble.dataDir(1).resolve("lockstep-10")));
            awaitLimit(ensemble, "8 of 9 (limited by the release or featureLevel of server 4)");
            assertFalse(Files.exists(ensemble.dataDir(1).resolve("lockstep-11")));

            ensemble.with(4, "featureLevel", null).reload(4);
            awaitMetric(ensemble, "feature_level", 9, 1, 2, 3, 4);
            for (int id = 1; id <= 4; id++) {
                assertTrue(ensemble.has(id, "/a"));
            }
            assertFalse(ensemble.word(1, "srvr").contains("Feature level"));
        }
    }

    private static void awaitLimit(EmbeddedEnsemble ensemble, String text) throws Exception {
        ensemble.await(
                "srvr names the server that limits the level",
                () -> ensemble.word(2, "srvr").contains("Feature level: " + text));
    }

    /** The voters ignore an observer until they hear from it. A setting that differs shows that they have. */
    private static void awaitObserversSettings(EmbeddedEnsemble ensemble) throws Exception {
        ensemble.with(4, "barrierPaths", "/observer").reload(4);
        ensemble.await(
                "all voters know the observer's settings",
                () -> IntStream.of(ALL)
                        .allMatch(id -> ensemble.word(id, "srvr").contains("server 4 has barrierPaths")));
    }

    /** The observer forwards the request, and a restarted voter receives it from the log. */
    @Tag("release")
    @Test
    void aRequestThatOneServerAcceptsReachesServersWithASmallerMaxBuffer() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 4).withObserver(4)) {
            ensemble.with(4, "jute.maxbuffer", "20000000")
                    .with("failureTimeout", "2000")
                    .form();
            ensemble.stop(3);
            try (TestClient client = ensemble.client(4)) {
                assertEquals(0, client.create("/large", "x".repeat(17 << 20)).err());
            }
            ensemble.start(3);
            ensemble.awaitView(3, 1, 2, 3);
            awaitEqualStates(ensemble);
        }
    }
}
