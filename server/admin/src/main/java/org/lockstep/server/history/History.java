package org.lockstep.server.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.journal.Cause;
import org.lockstep.state.journal.JournalRecord;
import org.lockstep.wire.EventType;

/**
 * The recent changes at and below a path.
 *
 * @param changes newest first
 * @param truncated whether the search stopped before the journal's oldest record
 * @param hidden whether ACLs have hidden a change; null if the caller may not learn that
 * @param completeAfterZxid the journal has every change with a higher zxid
 * @param oldestTimeMillis the time of the journal's oldest record; 0 if it is empty
 */
@NullMarked
public record History(
        String path,
        List<JournalRecord> changes,
        boolean truncated,
        @Nullable Boolean hidden,
        long completeAfterZxid,
        long oldestTimeMillis) {

    /** The form for JSON. Zxids and session ids are text, because browsers would round them. */
    public Map<String, @Nullable Object> toMap() {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("path", path);
        map.put("changes", changes.stream().map(History::describe).toList());
        map.put("truncated", truncated);
        map.put("hidden", hidden);
        map.put("complete_after_zxid", hex(completeAfterZxid));
        map.put("oldest_time", oldestTimeMillis == 0 ? null : oldestTimeMillis);
        return map;
    }

    private static Map<String, @Nullable Object> describe(JournalRecord record) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("time", record.timeMillis());
        map.put("zxid", hex(record.zxid()));
        map.put("change", change(record.type()));
        map.put("path", record.path());
        map.put("session", record.cause() == Cause.SERVER ? null : hex(record.sessionId()));
        map.put("cause", record.cause().name().toLowerCase(Locale.ROOT));
        map.put("by", author(record));
        return map;
    }

    private static String change(int type) {
        return switch (type) {
            case EventType.NODE_CREATED -> "created";
            case EventType.NODE_DELETED -> "deleted";
            default -> "changed";
        };
    }

    private static String author(JournalRecord record) {
        String session = "session " + hex(record.sessionId());
        return switch (record.cause()) {
            case REQUEST -> session;
            case SESSION_CLOSED -> "close of " + session;
            case SESSION_EXPIRED -> "expiry of " + session;
            case SERVER ->
                record.type() == EventType.NODE_DELETED
                        ? "container or TTL cleanup, or migration"
                        : "reconfig or migration";
        };
    }

    private static String hex(long value) {
        return "0x" + Long.toHexString(value);
    }
}
