package org.lockstep.state.tables;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.state.sessions.Session;
import org.lockstep.wire.MalformedRecordException;

/** What the small tables of a state say, for those who read it without a state machine. */
public final class StateTables {
    private StateTables() {}

    /** The zxid of the last transaction in {@code base}; -1 when nothing was ever written there. */
    public static long lastZxid(StateBase base) {
        Meta counters = counters(base);
        return counters == null ? -1 : counters.lastZxid();
    }

    public static long nodeCount(StateBase base) {
        Meta counters = counters(base);
        return counters == null ? 0 : counters.nodeCount();
    }

    private static Meta counters(StateBase base) {
        Meta[] found = new Meta[1];
        base.forEach(StateBase.Table.META, (key, value) -> {
            if (Meta.isCounters(key)) {
                try {
                    found[0] = Meta.read(value);
                } catch (MalformedRecordException e) {
                    throw new IllegalStateException("damaged state: the counters cannot be read", e);
                }
            }
        });
        return found[0];
    }

    public static boolean hasTtlNodes(StateBase base) {
        List<String> reapable = new ArrayList<>();
        base.forEach(StateBase.Table.REAPABLES, (key, value) -> {
            try {
                reapable.add(TableChanges.readPath(value));
            } catch (MalformedRecordException e) {
                throw new IllegalStateException("damaged state: the path of a container or TTL node cannot be read", e);
            }
        });
        return reapable.stream().anyMatch(path -> Node.ttlMillis(base.find(path).owner) > 0);
    }

    /** The timeouts of all sessions in milliseconds, by their ids. */
    public static Map<Long, Integer> sessionTimeouts(StateBase base) {
        Map<Long, Integer> found = new TreeMap<>();
        base.forEach(StateBase.Table.SESSIONS, (key, value) -> {
            try {
                Session session = TableChanges.readSession(key, value);
                found.put(session.id, session.timeoutMillis);
            } catch (MalformedRecordException e) {
                throw new IllegalStateException("damaged state: a session record cannot be read", e);
            }
        });
        return found;
    }
}
