package org.lockstep.server;

import java.util.function.BiConsumer;
import java.util.function.Function;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;

/** Lets a test open the HTTP ports of an embedded standalone server. */
public record EmbeddedFacts(LockstepServer server) implements Facts {
    @Override
    public <T> T ask(Function<ServerFacts, T> question) {
        return server.ask(question);
    }

    @Override
    public long standsStillMillis() {
        return 0;
    }

    @Override
    public void onNote(BiConsumer<Integer, byte[]> listener) {
        // a standalone server gets none
    }
}
