package org.lockstep.server.http;

import org.jspecify.annotations.NullMarked;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.history.History;
import org.lockstep.server.history.HistorySearch;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Paths;

/** Answers {@code /page/history?path=…&limit=…}, for the znode browser and {@code lockstep history}. */
@NullMarked
final class HistoryPage {
    static final String URL = "/page/history";

    private HistoryPage() {}

    static Answer answer(Facts facts, Query query, Identities caller) {
        String path = query.parameters().getOrDefault("path", "/");
        if (!Paths.isValid(path)) {
            return Answer.error(400, "path must be a valid znode path, such as /app/config");
        }
        long limit = query.parameters().containsKey("limit") ? query.number("limit", 0) : HistorySearch.DEFAULT_LIMIT;
        if (limit < 1 || limit > HistorySearch.LIMIT_MAX) {
            return Answer.error(400, "limit must be a number from 1 to " + HistorySearch.LIMIT_MAX);
        }
        History history = HistorySearch.run(facts, path, (int) limit, caller);
        if (history != null) {
            return Answer.json(200, history.toMap());
        }
        return Boolean.TRUE.equals(facts.ask(HistoryPage::isJournalOff))
                ? Answer.error(409, "the event journal is off; set eventJournalBytes above 0 on every voter and reload")
                : Answer.error(503, CommandPages.NOT_SERVING);
    }

    private static boolean isJournalOff(ServerFacts server) {
        return server.isServing() && !server.journal().isEnabled();
    }
}
