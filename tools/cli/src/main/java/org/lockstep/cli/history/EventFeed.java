package org.lockstep.cli.history;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.admin.Fields;

/** Picks the new events out of repeated responses, and keeps those responses short. */
@NullMarked
public final class EventFeed {
    /** Covers clocks that differ, and answers that are late. */
    private static final long OVERLAP_MILLIS = 60_000;
    /** Far more than all servers remember. */
    private static final int IDS_MAX = 50_000;

    private final Set<String> seen = new LinkedHashSet<>();
    private long sinceMillis;

    public EventFeed(long sinceMillis) {
        this.sinceMillis = sinceMillis;
    }

    /** What to ask for next. */
    public long sinceMillis() {
        return sinceMillis;
    }

    public List<Fields> takeNew(Fields response) {
        // A server that is missing now may return with older events.
        if (response.list("missing").isEmpty()) {
            sinceMillis = Math.max(sinceMillis, response.number("time") - OVERLAP_MILLIS);
        }
        List<Fields> fresh = response.objects("events").stream()
                .filter(event -> seen.add(event.text("id")))
                .toList();
        for (Iterator<String> oldest = seen.iterator(); seen.size() > IDS_MAX; oldest.remove()) {
            oldest.next();
        }
        return fresh;
    }
}
