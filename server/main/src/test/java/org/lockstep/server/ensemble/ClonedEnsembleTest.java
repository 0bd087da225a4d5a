package org.lockstep.server.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.server.StartException;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.OpCode;

/**
 * An ensemble's data and configuration directories are started on other ports. Nothing may dial the original's ports,
 * and neither a client nor a file may learn of them. The original has an observer that the clone does not list.
 */
@Tag("slow")
class ClonedEnsembleTest {
    @TempDir
    Path dir;

    private final List<ServerSocketChannel> originalPorts = new ArrayList<>();
    private EmbeddedEnsemble original;
    private EmbeddedEnsemble clone;

    @BeforeEach
    void configure() {
        original = new EmbeddedEnsemble(dir, "no-sync", 3).reconfigurable();
        clone = new EmbeddedEnsemble(dir, "no-sync", 3).reconfigurable();
    }

    @AfterEach
    void assertNoContact() throws Exception {
        original.close();
        clone.close();
        for (ServerSocketChannel port : originalPorts) {
            try (port) {
                assertNull(port.accept(), "the clone has dialed the original");
            }
        }
        assertEquals(List.of(), clone.failures);
    }

    @Test
    void twoCopiesAndAnEmptyServerAdoptTheirList() throws Exception {
        runOriginal();
        clone.wipe(3);
        clone.start(3);
        clone.start(1);
        clone.start(2);
        assertServesByItself();
        clone.form();
        assertServesByItself();
    }

    /** A versioned file that the ensemble has not seen before usually counts as outdated. */
    @Test
    void theListMayBeInAnotherKindOfFile() throws Exception {
        runOriginal();
        adoptDynamicFiles(clone);
        assertServesByItself();
    }

    @Test
    void aCopyWithoutServerLinesIsToldToRecover() throws Exception {
        runOriginal();
        StartException refusal = assertThrows(
                StartException.class,
                () -> clone.with("standaloneEnabled", "true").listing(1).start(1));
        assertTrue(refusal.getMessage().contains("zkServer.sh recover"), refusal.getMessage());
    }

    /** The clone's list is one that the original once had. */
    @Test
    void theOriginalsFormerHostsMayRunTheClone() throws Exception {
        clone.form();
        clone.reconfig(1, clone.line(3, "participant"), null);
        clone.create(1, "/before");
        clone.close();
        adoptDynamicFiles(original);
        watchOriginalPorts();

        for (int id = 1; id <= 3; id++) {
            DirectoryReplacement.deleteTree(clone.configFile(id).getParent());
        }
        clone.form();
        assertServesByItself();
    }

    private static void adoptDynamicFiles(EmbeddedEnsemble ensemble) throws Exception {
        List<String> lines =
                Stream.of(1, 2, 3).map(id -> ensemble.line(id, "participant")).toList();
        for (int id = 1; id <= 3; id++) {
            Path file = Files.write(Path.of(ensemble.configFile(id) + ".dynamic.100000000"), lines);
            ensemble.listing(id).with(id, "dynamicConfigFile", file.toString());
        }
        ensemble.form();
        for (int id = 1; id <= 3; id++) {
            Path zooCfg = ensemble.configFile(id);
            ensemble.await(
                    "the list is adopted", () -> !Files.readString(zooCfg).contains("dynamic.100000000"));
        }
    }

    private void runOriginal() throws Exception {
        original.form();
        original.reconfig(1, original.line(4, "observer"), null);
        original.create(1, "/before");
        watchOriginalPorts();
    }

    private void watchOriginalPorts() throws Exception {
        original.close();
        for (int id = 1; id <= 4; id++) {
            ServerSocketChannel port = ServerSocketChannel.open();
            originalPorts.add(port);
            port.bind(new InetSocketAddress("127.0.0.1", original.peerPort(id))).configureBlocking(false);
        }
    }

    /** Stops the clone. */
    private void assertServesByItself() throws Exception {
        for (int id = 1; id <= 3; id++) {
            try (TestClient client = clone.client(id)) {
                TestClient.Frame config = client.call(OpCode.GET_DATA, TestClient.getBody("/zookeeper/config", false));
                assertNamesNoOriginal(new String(config.body().readBuffer(), UTF_8));
            }
            assertNamesNoOriginal(clone.word(id, "conf"));
            assertTrue(clone.has(id, "/before"));
        }
        clone.awaitView(1, 1, 2, 3);
        clone.close();
        for (int id = 1; id <= 3; id++) {
            try (Stream<Path> files = Files.list(clone.configFile(id).getParent())) {
                for (Path file : files.toList()) {
                    assertNamesNoOriginal(Files.readString(file));
                }
            }
        }
    }

    private void assertNamesNoOriginal(String text) {
        for (int id = 1; id <= 4; id++) {
            assertFalse(text.contains("127.0.0.1:" + original.peerPort(id)), text);
        }
    }
}
