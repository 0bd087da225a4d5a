package org.lockstep.server.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.FreePorts;

/** Three servers with what ZooKeeper has left agree on whose data is the newest, over real connections. */
@Tag("slow")
class LegacyTalkTest {
    private static final Legacy FIRST = new Legacy(1, 4, 4L << 32 | 900, 4, 0);
    /** It has followed a later leader, though that one has written nothing. */
    private static final Legacy SECOND = new Legacy(2, 5, 4L << 32 | 7, 5, 0);
    private static final Legacy THIRD = new Legacy(3, 4, 4L << 32 | 901, 6, 0);
    private static final Legacies ALL = Legacies.of(List.of(FIRST, SECOND, THIRD));

    @TempDir
    private Path directory;
    private final int[] ports = new int[4];

    @BeforeEach
    void findPorts() {
        Arrays.setAll(ports, i -> FreePorts.next());
    }

    private ServerConfig config(int id) throws Exception {
        Path data = Files.createDirectories(directory.resolve("server" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        Properties cfg = new Properties();
        cfg.setProperty("dataDir", data.toString());
        cfg.setProperty("clientPort", String.valueOf(ports[0]));
        cfg.setProperty("clientPortAddress", "127.0.0.1");
        cfg.setProperty("initLimit", "10");
        cfg.setProperty("syncLimit", "5");
        for (int peer = 1; peer < ports.length; peer++) {
            cfg.setProperty("server." + peer, "127.0.0.1:" + ports[peer] + ":1");
        }
        return ServerConfig.of(cfg);
    }

    /** One server's part; its thread ends when the talk does. */
    private CompletableFuture<Legacies> talk(Legacy own, Legacies stored, LegacyTalk.Memory memory) {
        return CompletableFuture.supplyAsync(() -> {
            try (LegacyTalk talk = new LegacyTalk(config(own.serverId()).ensemble(), own, stored, allowedLevel(own), memory)) {
                return talk.agree(false);
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        }, task -> new Thread(task, "server-" + own.serverId()).start());
    }

    private static int allowedLevel(Legacy server) {
        return server.equals(FIRST) ? 2 : 3;
    }

    private static void stored(Legacies all, int featureLevel) {
        assertEquals(ALL, all);
        assertEquals(2, featureLevel);
    }

    @Test
    void whoFollowedTheLastLeaderIsTheNewest() {
        assertEquals(SECOND, ALL.newest());
        assertEquals(THIRD, Legacies.of(List.of(FIRST, THIRD)).newest());
        assertEquals(6, ALL.highestEpoch());
        assertEquals(ALL, Legacies.parse(ALL.toString()));
    }

    @Test
    void nobodyGoesOnBeforeAllHaveWrittenEverythingDown() {
        CompletableFuture<Legacies> first = talk(FIRST, null, LegacyTalkTest::stored);
        CompletableFuture<Legacies> second = talk(SECOND, null, LegacyTalkTest::stored);
        CompletionException died = assertThrows(CompletionException.class, () -> talk(THIRD, null, (all, level) -> {
            throw new IOException("its disk has failed");
        }).join());
        assertEquals("its disk has failed", died.getCause().getMessage());
        assertFalse(first.isDone() || second.isDone());

        assertEquals(ALL, talk(THIRD, null, LegacyTalkTest::stored).join());
        assertEquals(ALL, first.join());
        assertEquals(ALL, second.join());
    }

    @Test
    void whoRemembersAnotherTakeoverIsToldSo() {
        Legacies others = Legacies.of(List.of(FIRST, SECOND, new Legacy(3, 1, 1, 1, 0)));
        CompletableFuture<Legacies> first = talk(FIRST, ALL, LegacyTalkTest::stored);
        Throwable why = assertThrows(CompletionException.class, () -> talk(SECOND, others, LegacyTalkTest::stored).join()).getCause();
        assertInstanceOf(StartException.class, why);
        assertTrue(why.getMessage().contains("delete the file zookeeper-takeover"), why.getMessage());
        assertThrows(CompletionException.class, first::join);
    }

    @Test
    void aServerThatServesAlreadyEndsTheTalk() throws Exception {
        LockstepServer serving = LockstepServer.start(config(2));
        try (serving) {
            assertEquals(ALL, talk(FIRST, ALL, LegacyTalkTest::stored).join());
            Throwable why = assertThrows(CompletionException.class, () -> talk(THIRD, null, LegacyTalkTest::stored).join()).getCause();
            assertTrue(why.getMessage().startsWith("server 2 is already serving"), why.getMessage());
        }
    }
}
