package org.lockstep.server.http;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;

/**
 * One of ZooKeeper's admin commands.
 *
 * @param names the name, then its aliases
 * @param needs what must be there for it
 * @param work answers, on a thread that may wait; what it returns goes before {@code command} and {@code error}
 */
record Command(List<String> names, Need needs, Work work) {
    /** What must be there for a command. */
    enum Need {
        /** The process. */
        NOTHING,
        /** A caller that passes the {@link Admission}. */
        ADMISSION,
        /** A server that serves clients. */
        SERVING,
        /** Both, and the caller may administer the root znode. */
        ADMINISTRATOR,
        /** The same, with every permission on the root znode. */
        ALL_PERMISSIONS
    }

    /** What a command does. */
    interface Work {
        /** @return the fields of the answer in their order; null when the server has gone meanwhile */
        Map<String, Object> answer(Facts facts, Query query);
    }

    /** A command that asks the server one question. */
    static Command of(Need needs, Function<ServerFacts, Map<String, Object>> question, String... names) {
        return new Command(List.of(names), needs, (facts, query) -> facts.ask(question));
    }

    String name() {
        return names.get(0);
    }
}
