package org.lockstep.server.sessions;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.FakeServer;
import org.lockstep.server.admin.Fields;
import org.lockstep.server.admin.ServerFacts;

class SessionSearchTest implements Facts {
    private final FakeServer server = new FakeServer();

    @Override
    public <T> T ask(Function<ServerFacts, T> question) {
        return question.apply(server);
    }

    @Override
    public long standsStillMillis() {
        return 0;
    }

    @Override
    public void onNote(BiConsumer<Integer, byte[]> listener) {}

    /** The majority may have given a lock to another session since. */
    @Test
    void aReadOnlyServerDoesNotAnswer() {
        server.becomeReadOnly();
        assertNull(SessionSearch.answer(this, Fields.of(SessionSearch.page("", 0, 1))));
    }
}
