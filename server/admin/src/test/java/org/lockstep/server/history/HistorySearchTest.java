package org.lockstep.server.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.state.AclList;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.journal.Journal;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.EventType;

class HistorySearchTest {
    private static final int RECORDS = 8;
    private static final int DEPTH = 100;
    private static final int LONGER_THAN_A_TURN_MILLIS = 10;

    private final Journal journal = new Journal();
    private int reads;
    private int mostReadsInOneTask;

    /** A server on which checking the ancestors of one record takes a whole turn. */
    private final ServerFacts server = (ServerFacts) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ServerFacts.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "journal" -> journal;
                case "isServing", "mayRead" -> true;
                case "exists" -> slowRead();
                default -> throw new UnsupportedOperationException(method.getName());
            });

    private final Facts facts = new Facts() {
        @Override
        public <T> T ask(Function<ServerFacts, T> question) {
            int before = reads;
            T answer = question.apply(server);
            mostReadsInOneTask = Math.max(mostReadsInOneTask, reads - before);
            return answer;
        }

        @Override
        public long standsStillMillis() {
            return 0;
        }

        @Override
        public void onNote(BiConsumer<Integer, byte[]> listener) {}
    };

    private int slowRead() throws InterruptedException {
        if (++reads % DEPTH == 0) {
            Thread.sleep(LONGER_THAN_A_TURN_MILLIS);
        }
        return ErrorCode.OK;
    }

    @Test
    void theRecordsOfOneChunkAreCheckedInSeveralTasks() {
        journal.setLimit(1 << 20, 0);
        for (int zxid = 1; zxid <= RECORDS; zxid++) {
            journal.append(zxid, EventType.NODE_DATA_CHANGED, "/d".repeat(DEPTH), AclList.OPEN, AclList.OPEN);
        }

        History history = HistorySearch.run(facts, "/", RECORDS, Identities.NONE);

        assertEquals(RECORDS, history.changes().size());
        assertFalse(history.truncated());
        // The last task also checks the root, to tell whether the caller may know of hidden changes.
        assertTrue(mostReadsInOneTask <= 2 * DEPTH + 1, mostReadsInOneTask + " reads in one task");
    }
}
