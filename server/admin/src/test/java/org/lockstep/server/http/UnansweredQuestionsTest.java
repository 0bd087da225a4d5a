package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.FakeServer;
import org.lockstep.server.admin.ServerFacts;

/**
 * A server that stops, or stands still, leaves a question of its admin server unanswered, and that may be any of those that one request
 * needs. It must be taken neither for a no, which ends a continuous backup for good, nor for a yes.
 */
class UnansweredQuestionsTest {
    private static final String USER = "digest a:b";

    private final FakeServer server = new FakeServer();
    private int askedCount;
    private int unanswered;
    private final Facts facts = new Facts() {
        @Override
        public <T> T ask(Function<ServerFacts, T> question) {
            T answer = question.apply(server); // also one whose answer comes too late is run
            return ++askedCount == unanswered ? null : answer;
        }

        @Override
        public long standsStillMillis() {
            return 0;
        }

        @Override
        public void onNote(BiConsumer<Integer, byte[]> listener) {
            // nobody tells anything
        }
    };
    private final CommandPages commands = new CommandPages(facts, "/commands", new ServerCommands("").all(Map::of, new BackupToken(facts)));

    private static Query get(String path, Map<String, String> parameters, String authorization) {
        Origin origin = new Origin(InetAddress.getLoopbackAddress(), true, false, false, "");
        return new Query("GET", path, parameters, authorization, origin, null);
    }

    /** With all answers the status is {@code usual}; without any one of them the client hears that nobody serves now. */
    private void requireNotServing(Function<Query, Answer> pages, Query query, int usual) {
        askedCount = 0;
        unanswered = 0;
        assertEquals(usual, pages.apply(query).status());
        int questions = askedCount;
        assertTrue(questions > 0);
        for (unanswered = 1; unanswered <= questions; unanswered++) {
            askedCount = 0;
            String said = new String(pages.apply(query).body(), StandardCharsets.UTF_8);
            assertTrue(said.contains(CommandPages.NOT_SERVING), "question " + unanswered + " of " + questions + ": " + said);
        }
    }

    @Test
    void anAdministratorIsNotRefused() {
        server.mayAdminister = true;
        server.settings.setProperty("admin.snapshot.enabled", "true");
        requireNotServing(commands::answer, get("/commands/snapshot", Map.of("after", "nowhere"), USER), 400);
        requireNotServing(commands::answer, get("/commands/stat_reset", Map.of(), USER), 200);
    }

    @Test
    void nobodyElseIsLetIn() {
        requireNotServing(commands::answer, get("/commands/stat_reset", Map.of(), USER), 403);
        requireNotServing(commands::answer, get("/commands/stat_reset", Map.of(), "digest nobody"), 401);
    }

    @Test
    void whatWasTakenTooLateIsReleased() {
        AtomicInteger heldCount = new AtomicInteger();
        Hold hold = new Hold(facts);
        unanswered = 1;
        assertFalse(hold.take(asked -> {
            heldCount.incrementAndGet();
            return heldCount::decrementAndGet;
        }));
        assertEquals(1, heldCount.get());
        hold.release();
        assertEquals(0, heldCount.get());
    }

    @Test
    void figuresAreWholeOrMissing() {
        requireNotServing(commands::answer, get("/commands/monitor", Map.of(), null), 200);
    }

    @Test
    void whoMustSignInSeesNoZnodeWithout() {
        server.settings.setProperty("enforce.auth.enabled", "true");
        server.settings.setProperty("enforce.auth.schemes", "digest");
        requireNotServing(new ZnodePages(facts)::answer, get("/page/znode", Map.of(), null), 403);
    }

    @Test
    void whoHasSignedInIsNotAskedForHisPasswordAgain() {
        requireNotServing(new ZnodePages(facts)::answer, get("/page/znode", Map.of(), USER), 200);
    }
}
