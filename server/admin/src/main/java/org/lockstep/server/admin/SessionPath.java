package org.lockstep.server.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.watches.WatchCursor;

/** A path that a session watches or owns. */
@NullMarked
public record SessionPath(String path, long sessionId) {
    private static final int BATCH_SIZE = 4096;
    private static final int BATCH_CHARS = 1 << 20;

    /** The next few watches, or none at the end. On the main event loop. */
    public static List<SessionPath> nextBatch(WatchCursor cursor) {
        List<SessionPath> batch = new ArrayList<>();
        ObjLongConsumer<String> add = (path, sessionId) -> batch.add(new SessionPath(path, sessionId));
        long chars = 0;
        while (batch.size() < BATCH_SIZE && chars < BATCH_CHARS && cursor.advance(add)) {
            chars += batch.isEmpty() ? 0 : batch.get(batch.size() - 1).path.length();
        }
        return batch;
    }
}
