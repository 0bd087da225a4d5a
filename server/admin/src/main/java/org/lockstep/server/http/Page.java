package org.lockstep.server.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.lockstep.server.admin.Facts;

/** The pages for people, at {@code /}, {@code /znodes} and {@code /sessions}. The files never change: scripts ask for what is shown. */
final class Page {
    private final Map<String, Answer> files = Map.of(
            "/", file("page.html", "text/html; charset=utf-8"),
            "/page.css", file("page.css", "text/css; charset=utf-8"),
            "/element.js", file("element.js", "text/javascript; charset=utf-8"),
            "/page.js", file("page.js", "text/javascript; charset=utf-8"),
            "/znodes", file("znodes.html", "text/html; charset=utf-8"),
            "/znodes.js", file("znodes.js", "text/javascript; charset=utf-8"),
            "/events.js", file("events.js", "text/javascript; charset=utf-8"),
            "/sign-in.js", file("sign-in.js", "text/javascript; charset=utf-8"),
            "/sessions", file("sessions.html", "text/html; charset=utf-8"),
            "/sessions.js", file("sessions.js", "text/javascript; charset=utf-8"));
    private final Facts facts;
    private final Timeline timeline;
    private final Members members;

    Page(Facts facts, Timeline timeline, Members members) {
        this.facts = facts;
        this.members = members;
        this.timeline = timeline;
    }

    private static Answer file(String name, String type) {
        try (InputStream in = Page.class.getResourceAsStream(name)) {
            return new Answer(200, type, in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the server's jar", e);
        }
    }

    /** The answer, or null when {@code query} is for something else. */
    Answer answer(Query query) {
        return query.path().equals("/page/status") ? status(query) : files.get(query.path());
    }

    /** {@code after}: the time of the last sample that the browser has. */
    private Answer status(Query query) {
        Map<String, Object> data = new LinkedHashMap<>();
        Map<String, Object> glance = facts.ask(Glance::at);
        Map<String, Object> all = glance == null ? null : members.all(query, false);
        if (all == null) { // it starts, or starts over in this moment
            data.put("serving", false);
        } else {
            data.putAll(glance);
            data.putAll(all);
        }
        data.putIfAbsent("restart", RestartAdvice.NOT_SERVING.toMap());
        data.putAll(Disk.figures(facts));
        data.put("measured", Timeline.MEASURED);
        data.put("samples", timeline.after(query.number("after", 0)));
        return Answer.json(200, data);
    }
}
