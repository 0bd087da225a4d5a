package org.lockstep.metrics;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Marks a log line as an event.
 *
 * @param kind each kind has its own share of memory
 * @param key equal on all servers that log the same event; empty if the event concerns only this server
 * @param pauseMillis for how long no write had committed when the event ended that; otherwise 0
 * @param lostServerIds the servers whose absence the event explains
 */
@NullMarked
public record EventTag(String kind, String key, long pauseMillis, List<Integer> lostServerIds) {
    public static final EventTag VIEW = new EventTag("view");
    public static final EventTag ROLE = new EventTag("role");
    public static final EventTag WRITES = new EventTag("writes");
    public static final EventTag PAUSE = new EventTag("pause");
    public static final EventTag PEER = new EventTag("peer");
    public static final EventTag FSYNC = new EventTag("fsync");
    public static final EventTag SPACE = new EventTag("space");
    public static final EventTag PROCESS = new EventTag("process");
    public static final EventTag MEMBERSHIP = new EventTag("membership");
    public static final EventTag SETTINGS = new EventTag("settings");
    public static final EventTag CLIENTS = new EventTag("clients");
    public static final EventTag EXPIRIES = new EventTag("expiries");

    private EventTag(String kind) {
        this(kind, "", 0, List.of());
    }

    public EventTag withKey(Object value) {
        return new EventTag(kind, kind + " " + value, pauseMillis, lostServerIds);
    }

    public EventTag withPause(long millis) {
        return new EventTag(kind, key, millis, lostServerIds);
    }

    public EventTag withLostServers(List<Integer> serverIds) {
        return new EventTag(kind, key, pauseMillis, serverIds);
    }
}
