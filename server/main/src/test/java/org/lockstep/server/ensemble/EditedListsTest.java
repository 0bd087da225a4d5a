package org.lockstep.server.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.StartException;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.FreePorts;

/** Membership as charts change it: by editing the server lists and restarting one server at a time. */
@Tag("slow")
class EditedListsTest {
    private static final long INITIAL_VERSION = 0x1_0000_0000L;
    private static final String STALE = "is not adopted: it is older than that membership";

    @TempDir
    Path dir;

    private final LogLines log = new LogLines();
    private EmbeddedEnsemble ensemble;

    @BeforeEach
    void configure() {
        ensemble = new EmbeddedEnsemble(dir, "no-sync", 3).with("restartGrace", "200");
    }

    @AfterEach
    void stop() {
        ensemble.close();
        log.close();
        assertEquals(List.of(), ensemble.failures);
    }

    @Test
    void aServerIsReplacedWithReconfigOff() throws Exception {
        ensemble.form();
        write(1, "/before");

        edit(1, 1, 2, 4);
        ensemble.await("the reason is logged", () -> log.has("1 of the voters [1, 2, 3] have been restarted with it"));
        assertEquals(lines(1, 2, 3) + "version=0", config(1));
        ensemble.with(4, "server.4", wildcard(4)).listing(4, 4, 2, 1).start(4);
        ensemble.with(2, "server.2", wildcard(2));
        edit(2, 1, 2, 4);
        awaitMembership(1, 2, 4);
        assertTrue(log.has("Adopting the server list that the voters [1, 2] are configured with"));
        ensemble.await("server 3 is told", () -> log.has("does not include server 3"));

        ensemble.stop(3);
        ensemble.stop(2);
        write(4, "/after");
        assertEquals("/before", read(4, "/before"));
    }

    @Tag("release")
    @Test
    void threeGrowToFiveAndShrinkInTheOrderOfAStatefulSet() throws Exception {
        ensemble.form();
        write(1, "/three");
        for (int id = 4; id <= 5; id++) {
            ensemble.listing(id, 1, 2, 3, 4, 5).start(id);
        }
        for (int id = 3; id >= 1; id--) {
            edit(id, 1, 2, 3, 4, 5);
        }
        awaitMembership(1, 2, 3, 4, 5);
        write(5, "/five");

        ensemble.stop(5);
        ensemble.stop(4);
        for (int id = 3; id >= 1; id--) {
            edit(id, 1, 2, 3);
        }
        awaitMembership(1, 2, 3);
        ensemble.stop(1);
        write(2, "/three-again");
        assertEquals("/three", read(3, "/three"));
        assertEquals("/five", read(3, "/five"));
    }

    @Tag("release")
    @Test
    void rolesAndAddressesChange() throws Exception {
        ensemble.listing(4, 1, 2, 3, 4);
        for (int id = 1; id <= 4; id++) {
            ensemble.listing(id, 1, 2, 3, 4)
                    .with(id, "server.4", ensemble.address(4) + ":observer")
                    .start(id);
        }
        ensemble.awaitView(1, 1, 2, 3);
        write(4, "/before");

        // The first change, while the ensemble stores no addresses. The server that moves goes first.
        String moved = "127.0.0.1:" + FreePorts.next() + ":1";
        for (int id = 3; id >= 1; id--) {
            ensemble.with(id, "server.3", moved);
            edit(id, 1, 2, 3, 4);
            ensemble.awaitView(1, 1, 2, 3);
        }
        ensemble.await("the address is adopted", () -> config(4).contains(moved));

        for (int id = 4; id >= 1; id--) {
            ensemble.with(id, "server.3", moved)
                    .with(id, "server.4", ensemble.address(4))
                    .with(id, "server.1", ensemble.address(1) + ":observer");
            edit(id, 1, 2, 3, 4);
        }
        ensemble.awaitView(1, 2, 3, 4);
        ensemble.await("server 1 observes", () -> ensemble.word(1, "srvr").contains("Mode: observer"));
        ensemble.stop(2);
        write(1, "/after");
        assertEquals("/before", read(3, "/before"));
    }

    @Tag("release")
    @Test
    void staleFilesDoNotUndoAReconfigButLaterEditsCount() throws Exception {
        ensemble.with("reconfigEnabled", "true").with("skipACL", "yes").form();
        ensemble.listing(4, 1, 2, 3, 4).start(4);
        assertEquals(ErrorCode.BAD_VERSION, reconfig(1, ensemble.line(4, "participant"), INITIAL_VERSION + 1));
        assertEquals(ErrorCode.OK, reconfig(1, ensemble.line(4, "participant"), INITIAL_VERSION));
        ensemble.awaitView(1, 1, 2, 3, 4);
        String four = config(1);

        ensemble.stop(1);
        ensemble.wipe(1);
        ensemble.start(1);
        ensemble.awaitView(1, 1, 2, 3, 4);
        for (int id = 1; id <= 3; id++) {
            ensemble.stop(id);
        }
        int reasons = log.containing(STALE).size();
        ensemble.with(2, "server.2", wildcard(2)).startAll();
        ensemble.await(
                "all three reject their lists", () -> log.containing(STALE).size() >= reasons + 3);
        ensemble.awaitView(1, 1, 2, 3, 4);
        assertEquals(four, config(2));
        assertFalse(log.has("Adopting"));

        ensemble.listing(5, 1, 2, 3, 4, 5).start(5);
        for (int id = 1; id <= 3; id++) {
            edit(id, 1, 2, 3, 4, 5);
        }
        awaitMembership(1, 2, 3, 4, 5);
    }

    @Tag("release")
    @Test
    void hostsThatAlwaysHadTheirOwnAddressesGetNoAdvice() throws Exception {
        for (int id = 1; id <= 3; id++) {
            ensemble.with(id, "server." + id, ensemble.address(id).replace("127.0.0.1", "localhost"));
        }
        ensemble.form();
        write(1, "/before");
        for (int id = 1; id <= 3; id++) { // each new view has the lists compared
            edit(id, 1, 2, 3);
            ensemble.awaitView(1, 1, 2, 3);
        }
        assertEquals(List.of(), log.containing("is not adopted"));
        assertFalse(ensemble.word(1, "srvr").contains("not in force"));

        edit(1, 1, 2);
        ensemble.await("an edit is still shown", () -> ensemble.word(2, "srvr").contains("not in force"));
    }

    @Test
    void aStandaloneServerGrowsUnderAnotherId() throws Exception {
        ensemble.listing(3).start(3);
        TestClient before = ensemble.client(3);
        assertEquals(ErrorCode.OK, before.create("/kept", "/kept").err());
        before.close();
        ensemble.stop(3);

        ensemble.listing(3, 1, 2, 3).start(3);
        ensemble.await("it waits for the others", () -> log.has("[1, 2] cannot be reached"));
        assertThrows(IOException.class, () -> new TestClient(ensemble.clientPort(3)), "the data may be a copy");
        ensemble.start(1);
        ensemble.start(2);
        awaitMembership(1, 2, 3);
        ensemble.stop(3);
        assertEquals("/kept", read(1, "/kept"));
        try (TestClient resumed = new TestClient(ensemble.clientPort(1), before.sessionId, before.password, 0)) {
            assertEquals(ErrorCode.OK, resumed.create("/more", "").err());
        }
    }

    /** As the chart scales: down by reconfig, and up by a list that the new servers get first. */
    @Test
    void oneVoterServesAfterAReconfigButNotOnceItsListNamesMoreAgain() throws Exception {
        ensemble.reconfigurable().with("bootstrap.wait", "0").form();
        ensemble.reconfig(1, null, "2,3");
        ensemble.stop(2);
        ensemble.stop(3);
        ensemble.restart(1);
        write(1, "/with-the-old-list");
        edit(1, 1);

        int[] five = {1, 2, 3, 4, 5};
        ensemble.listing(4, five).start(4);
        write(4, "/through-a-new-server");
        ensemble.listing(1, five).restart(1);
        ensemble.await("it waits or serves", () -> ensemble.word(1, "srvr").matches("(?s).*(only voter|Mode:).*"));
        assertThrows(IOException.class, () -> new TestClient(ensemble.clientPort(1)), "a write would have one copy");
        ensemble.await("its follower waits too", () -> ensemble.word(4, "srvr").contains("server 1 is the only voter"));
        ensemble.listing(5, five).start(5);
        write(4, "/with-a-majority");
    }

    @Test
    void emptyServersThatStartFirstWaitForTheStandaloneServersData() throws Exception {
        ensemble.listing(1).start(1);
        write(1, "/kept");
        ensemble.start(2);
        ensemble.start(3);
        ensemble.await("they wait", () -> log.containing("bootstrap.expect").size() >= 2);
        edit(1, 1, 2, 3);
        awaitMembership(1, 2, 3);
        for (int id = 1; id <= 3; id++) {
            assertEquals("/kept", read(id, "/kept"));
        }
    }

    @Test
    void theDynamicFileFollowsAReconfig() throws Exception {
        ensemble.with("reconfigEnabled", "true").with("skipACL", "yes").with("standaloneEnabled", "false");
        ensemble.with("bootstrap.wait", "0");
        String first = ensemble.line(1, "participant") + "\n";
        useDynamicFile(1, first);
        ensemble.start(1);
        useDynamicFile(2, first + ensemble.line(2, "observer") + "\n");
        ensemble.start(2);
        Files.createDirectories(Path.of(ensemble.configFile(1) + ".tmp", "in-the-way")); // stops root, too

        assertEquals(ErrorCode.OK, reconfig(2, ensemble.line(2, "observer"), INITIAL_VERSION));
        assertEquals(ErrorCode.OK, reconfig(1, ensemble.line(2, "participant"), -1));
        String published = config(1);
        String version = published.substring(published.lastIndexOf('=') + 1);
        Path written = Path.of(ensemble.configFile(2) + ".dynamic." + version);
        ensemble.await(
                "zoo.cfg names the new file",
                () -> Files.readString(ensemble.configFile(2))
                        .contains(written.getFileName() + System.lineSeparator()));
        assertEquals(published, Files.readString(written) + "version=" + version);
        assertTrue(ensemble.word(2, "conf").endsWith(published));

        ensemble.close();
        assertEquals(1, log.containing("Cannot update dynamicConfigFile").size());
    }

    private void useDynamicFile(int id, String lines) throws IOException {
        Path file = Files.writeString(dir.resolve("dynamic" + id), lines);
        ensemble.listing(id).with(id, "dynamicConfigFile", file.toString());
    }

    /** Restarts a server with this list, and waits until it is ready. */
    private void edit(int id, int... listedIds) throws Exception {
        ensemble.listing(id, listedIds).restart(id);
        ensemble.client(id).close();
    }

    private void awaitMembership(int... ids) throws Exception {
        ensemble.awaitView(1, IntStream.of(ids).boxed().toArray(Integer[]::new));
        for (int id : ids) {
            ensemble.await(
                    "server " + id + " shows the new list",
                    () -> config(id).replaceAll(";.*", "").startsWith(lines(ids) + "version="));
        }
    }

    private String wildcard(int id) {
        return ensemble.address(id).replace("127.0.0.1", "0.0.0.0");
    }

    private String lines(int... ids) {
        return IntStream.of(ids)
                .mapToObj(id -> "server." + id + "=" + ensemble.address(id) + ":participant\n")
                .collect(Collectors.joining());
    }

    private String config(int id) throws Exception {
        return read(id, "/zookeeper/config");
    }

    private String read(int id, String path) throws Exception {
        TestClient.Frame reply = call(id, OpCode.GET_DATA, TestClient.getBody(path, false));
        assertEquals(ErrorCode.OK, reply.err());
        return new String(reply.body().readBuffer(), UTF_8);
    }

    private void write(int id, String path) throws Exception {
        int err = call(id, OpCode.CREATE, TestClient.createBody(path, path)).err();
        assertTrue(err == ErrorCode.OK || err == ErrorCode.NODE_EXISTS, "error " + err);
    }

    private int reconfig(int id, String joining, long version) throws Exception {
        try (TestClient client = ensemble.client(id)) {
            JuteWriter request = new JuteWriter()
                    .writeString(joining)
                    .writeString(null)
                    .writeString(null)
                    .writeLong(version);
            return client.call(OpCode.RECONFIG, request).err();
        }
    }

    /** A server drops its clients when its role changes, so a request may have to be repeated. */
    private TestClient.Frame call(int id, int opcode, JuteWriter body) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try (TestClient client = ensemble.client(id)) {
                return client.call(opcode, body);
            } catch (IOException e) {
                if (attempt == 5) {
                    throw e;
                }
            }
        }
    }

    @Test
    void aMemberOfAChangedEnsembleThatLosesItsServerLinesIsToldToRecover() throws Exception {
        ensemble.form();
        edit(1, 1, 2);
        edit(2, 1, 2);
        awaitMembership(1, 2);
        ensemble.stop(2);

        StartException refusal =
                assertThrows(StartException.class, () -> ensemble.listing(2).start(2));
        assertTrue(refusal.getMessage().contains("zkServer.sh recover"), refusal.getMessage());
    }
}
