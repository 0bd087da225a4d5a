package org.lockstep.server.events;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.EventTag;
import org.lockstep.server.admin.Fields;

/** Puts the events of several {@linkplain EventReport reports} in order, and drops those that repeat another. */
@NullMarked
public final class MergedEvents {
    private static final Comparator<Fields> BY_TIME = Comparator.comparingLong(event -> event.number("time"));

    private MergedEvents() {}

    /** Oldest first. */
    public static List<Fields> of(Collection<Fields> reports) {
        Map<String, Fields> byId = new LinkedHashMap<>();
        reports.stream()
                .flatMap(report -> report.objects("events").stream())
                .sorted(BY_TIME)
                .forEach(event -> byId.merge(event.text("id"), event, MergedEvents::withLongerPause));
        List<Fields> merged = new ArrayList<>();
        Fields lastPause = null;
        for (Fields event : byId.values().stream().sorted(BY_TIME).toList()) {
            if (!event.text("kind").equals(EventTag.PAUSE.kind())) {
                merged.add(event);
            } else if (lastPause == null || !isSamePause(lastPause, event)) {
                merged.add(event);
                lastPause = event;
            }
        }
        return merged;
    }

    /** A server that joins a view has not seen why writes paused, or for how long. */
    private static Fields withLongerPause(Fields earlier, Fields later) {
        return later.number("pause_ms") > earlier.number("pause_ms") ? later : earlier;
    }

    /** Each member measures a pause by itself, so they agree only roughly. */
    private static boolean isSamePause(Fields earlier, Fields later) {
        return earlier.number("server") != later.number("server")
                && later.number("time") - earlier.number("time") < later.number("pause_ms") / 2;
    }
}
