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

    /** @param number counts the events of this process */
    public record Event(long number, long timeMillis, EventTag tag, boolean isWarning, String text) {}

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
        if (events.size() == EVENTS_PER_KIND) {
            droppedUntil.put(tag.kind(), events.remove().timeMillis());
        }
        String kept = text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "...";
        events.add(new Event(++count, wallMillis.getAsLong(), tag, isWarning, kept));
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
