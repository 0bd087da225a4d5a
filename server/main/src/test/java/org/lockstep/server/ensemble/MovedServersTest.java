package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.wire.door.FreePorts;

/** Servers whose zoo.cfg differs from the stored membership, and that must not be mistaken for copies. */
@Tag("slow")
class MovedServersTest {
    @TempDir
    Path dir;

    private EmbeddedEnsemble ensemble;

    @BeforeEach
    void startWithAStoredMembership() throws Exception {
        ensemble = new EmbeddedEnsemble(dir, "no-sync", 3).reconfigurable();
        ensemble.form();
        ensemble.create(1, "/before");
        ensemble.reconfig(1, ensemble.line(3, "participant"), null);
    }

    @AfterEach
    void stop() {
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    @Tag("release")
    @Test
    void allAddressesChangeAtOnce() throws Exception {
        restartAllAt(id -> newAddress());
    }

    @Tag("release")
    @Test
    void theAddressesRotate() throws Exception {
        restartAllAt(id -> ensemble.address(id % 3 + 1));
    }

    @Test
    void oneAddressChangesInARollingRestart() throws Exception {
        String moved = newAddress();
        for (int id = 3; id >= 1; id--) {
            ensemble.with(id, "server.3", moved).restart(id);
            ensemble.awaitView(1, 1, 2, 3);
        }
        awaitShown(2, "server.3=" + moved);
    }

    @Tag("release")
    @Test
    void unchangedFilesDoNotUndoReconfigsOfEveryAddress() throws Exception {
        List<String> moved = List.of(newAddress(), newAddress(), newAddress());
        for (int id = 1; id <= 3; id++) {
            String line = ensemble.line(id, "participant").replace(ensemble.address(id), moved.get(id - 1));
            ensemble.reconfig(1, line, null);
            for (int other = 1; other <= 3; other++) {
                awaitShown(other, line);
            }
        }
        ensemble.close();
        ensemble.form();

        for (int id = 1; id <= 3; id++) {
            assertTrue(ensemble.has(id, "/before"));
            assertTrue(moved.stream().allMatch(ensemble.word(id, "conf")::contains));
        }
    }

    /** The ensemble does not record an observer's file, so nothing stored shows that this one is unchanged. */
    @Tag("release")
    @Test
    void anObserverWithAWildcardOutlivesEveryServerInItsFile() throws Exception {
        String wildcard = ensemble.address(9).replace("127.0.0.1", "0.0.0.0") + ":observer";
        ensemble.listing(9, 1, 2, 3, 9).with(9, "server.9", wildcard).start(9);
        ensemble.reconfig(1, ensemble.line(9, "observer"), null);
        for (int id = 4; id <= 5; id++) {
            ensemble.listing(id, 1, 2, 3, id).start(id);
            assertTrue(ensemble.has(id, "/before"));
            ensemble.reconfig(1, ensemble.line(id, "participant"), null);
        }
        ensemble.awaitView(1, 1, 2, 3, 4, 5);
        ensemble.reconfig(4, null, "1,2,3");
        ensemble.awaitView(1, 4, 5);
        ensemble.create(9, "/after");
        ensemble.close();

        for (int id : List.of(9, 4, 5)) {
            ensemble.start(id);
        }
        assertTrue(ensemble.has(9, "/after"));
        awaitShown(9, ensemble.line(5, "participant"));
    }

    @Tag("release")
    @Test
    void anObserverThatSpellsTheVotersDifferentlyShowsTheMembership() throws Exception {
        ensemble.reconfig(1, ensemble.line(9, "observer"), null);
        for (int id = 1; id <= 3; id++) {
            ensemble.with(9, "server." + id, ensemble.address(id).replace("127.0.0.1", "localhost"));
        }
        ensemble.with(9, "server.9", ensemble.address(9) + ":observer").start(9);
        awaitShown(9, ensemble.line(3, "participant"));
    }

    private void restartAllAt(IntFunction<String> addresses) throws Exception {
        List<String> moved = List.of(addresses.apply(1), addresses.apply(2), addresses.apply(3));
        ensemble.close();
        for (int id = 1; id <= 3; id++) {
            for (int peer = 1; peer <= 3; peer++) {
                ensemble.with(id, "server." + peer, moved.get(peer - 1));
            }
        }
        ensemble.form();
        for (int id = 1; id <= 3; id++) {
            assertTrue(ensemble.has(id, "/before"));
            awaitShown(id, "server.2=" + moved.get(1));
        }
    }

    private void awaitShown(int id, String line) throws Exception {
        ensemble.await(
                "server " + id + " shows " + line,
                () -> ensemble.word(id, "conf").contains(line));
    }

    private static String newAddress() {
        return "127.0.0.1:" + FreePorts.next() + ":1";
    }
}
