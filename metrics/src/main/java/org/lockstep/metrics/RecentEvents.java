package org.lockstep.metrics;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Keeps the newest events of each kind, so that a storm of one kind pushes out no other. Thread-safe. */
@NullMarked
public final class RecentEvents implements Events.Listener {
    static final int EVENTS_PER_KIND = 200;
    static final int TEXT_CHARS_MAX = 600;
    /** An event that repeats the newest of its kind within this time only raises that one's count. */
    static final long FOLD_MILLIS = 60_000;

    /** @param number counts the events of this process */
    public record Event(long number, long timeMillis, EventTag tag, boolean isWarning, String text, int times) {}

    private final LongSupplier wallMillis;
    private final long startMillis;
    private final Map<String, Deque<Event>> byKind = new HashMap<>();
    private final Map<String, Long> droppedUntil = new TreeMap<>();
    private long count;

    public RecentEvents(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        startMillis = wallMillis.getAsLong();
    }

    @Override
    public synchronized void onEvent(EventTag tag, boolean isWarning, String text) {
        Deque<Event> events = byKind.computeIfAbsent(tag.kind(), kind -> new ArrayDeque<>());
        String kept = text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "...";
        long nowMillis = wallMillis.getAsLong();
        Event last = events.peekLast();
        if (last != null
                && tag.pauseMillis() == 0 // the charts show each pause
                && nowMillis - last.timeMillis() < FOLD_MILLIS
                && last.tag().equals(tag)
                && last.text().equals(kept)) {
            events.removeLast();
            events.add(new Event(last.number(), last.timeMillis(), tag, isWarning, kept, last.times() + 1));
            return;
        }
        if (events.size() == EVENTS_PER_KIND) {
            droppedUntil.put(tag.kind(), events.remove().timeMillis());
        }
        events.add(new Event(++count, nowMillis, tag, isWarning, kept, 1));
    }

    /** Oldest first. */
    public synchronized List<Event> all() {
        return byKind.values().stream()
                .flatMap(Deque::stream)
                .sorted(Comparator.comparingLong(Event::number))
                .toList();
    }

    /** When the recording began. */
    public long startMillis() {
        return startMillis;
    }

    /** For each kind that has lost events, the time of the newest lost one. */
    public synchronized Map<String, Long> droppedUntil() {
        return new TreeMap<>(droppedUntil);
    }
}
