package org.lockstep.server.http;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.metrics.RecentEvents;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.Fields;
import org.lockstep.server.events.EventReport;
import org.lockstep.server.events.MergedEvents;

/** Answers {@code /page/events?since=…}, for the page and {@code lockstep events}. */
@NullMarked
final class EventsPage {
    static final String URL = "/page/events";
    private static final String TOPIC = "events";

    private final Facts facts;
    private final PeerQueries peers;
    private final RecentEvents recent;

    EventsPage(Facts facts, PeerQueries peers) {
        this.facts = facts;
        this.peers = peers;
        recent = facts.events();
        peers.register(TOPIC, question -> EventReport.of(facts, recent, question.number("since")));
    }

    /** Null if {@code query} is for something else. */
    @Nullable
    Answer answer(Query query) {
        if (!query.path().equals(URL)) {
            return null;
        }
        long sinceMillis = query.parameters().containsKey("since") ? query.number("since", -1) : 0;
        if (sinceMillis < 0) {
            return Answer.error(400, "since must be a time in milliseconds since 1970");
        }
        Map<String, Object> events = between(sinceMillis, Long.MAX_VALUE);
        return events == null
                ? Answer.error(503, "this server is starting or reopening its data, or its main loop has not responded")
                : Answer.json(200, events);
    }

    /** The events that touch that period, and the state of each server. Null if this server cannot be asked. */
    @Nullable
    Map<String, Object> between(long fromMillis, long toMillis) {
        PeerQueries.Answers answers = peers.askAll(TOPIC, Map.of("since", fromMillis));
        if (answers == null) {
            return null;
        }
        List<Map<?, ?>> servers = new ArrayList<>();
        answers.byServer()
                .values()
                .forEach(report -> servers.add(report.object("server").map()));
        answers.missing().forEach(id -> servers.add(missingServer(id)));
        servers.sort(Comparator.comparingLong(server -> Fields.of(server).number("id")));
        Map<String, Object> data = new LinkedHashMap<>();
        data.put(
                "events",
                MergedEvents.of(answers.byServer().values()).stream()
                        .filter(event -> event.number("time") - event.number("pause_ms") <= toMillis)
                        .map(Fields::map)
                        .toList());
        data.put("servers", servers);
        data.put("missing", answers.missing());
        data.put("time", System.currentTimeMillis());
        return data;
    }

    /** It is down if this server has seen it go, and does not hear it. */
    private Map<String, Object> missingServer(int serverId) {
        Map<String, Object> server = new LinkedHashMap<>(Map.of("id", serverId));
        boolean isSilent = Boolean.FALSE.equals(facts.ask(self -> self.hears(serverId)));
        for (RecentEvents.Event event : recent.all()) {
            if (isSilent && event.tag().lostServerIds().contains(serverId)) {
                server.put("state", "down");
                server.put("since", event.timeMillis());
                server.put("cause", event.text());
            }
        }
        return server;
    }
}
