package org.lockstep.cli.history;

import static org.lockstep.cli.history.Cells.text;
import static org.lockstep.cli.history.Cells.time;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.Passwords;
import org.lockstep.server.admin.Fields;
import org.lockstep.server.sessions.SessionFilter;
import org.lockstep.wire.ClientText;

/** Formats sessions for a terminal, with times in the local zone. */
@NullMarked
public final class SessionsText {
    private static final List<String> HEADINGS =
            List.of("SESSION", "STATE", "ADDRESS", "SERVER", "TIMEOUT", "LAST CONTACT", "EPHEMERALS", "WATCHES");

    private SessionsText() {}

    /** Empty if nothing was found. */
    public static List<String> lines(Fields response, SessionFilter filter) {
        List<Fields> sessions = response.objects("sessions");
        if (sessions.isEmpty()) {
            return List.of();
        }
        return filter instanceof SessionFilter.ById
                ? details(sessions.get(0), response)
                : table(sessions, response.isTrue("shows_users"), filter instanceof SessionFilter.ByPath);
    }

    private static List<String> table(List<Fields> sessions, boolean hasUsers, boolean hasZnodes) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(row(HEADINGS, hasUsers ? "USER" : null, hasZnodes ? "ZNODE" : null));
        for (Fields session : sessions) {
            List<String> cells = List.of(
                    text(session, "id"),
                    text(session, "state"),
                    text(session, "address"),
                    text(session, "server"),
                    timeout(session),
                    time(session, "last_contact"),
                    text(session, "ephemerals"),
                    text(session, "watches"));
            rows.add(row(cells, hasUsers ? text(session, "user") : null, hasZnodes ? text(session, "znode") : null));
        }
        return Cells.align(rows);
    }

    private static List<String> row(List<String> cells, @Nullable String user, @Nullable String znode) {
        List<String> row = new ArrayList<>(cells);
        if (user != null) {
            row.add(user);
        }
        if (znode != null) {
            row.add(znode);
        }
        return row;
    }

    private static List<String> details(Fields session, Fields response) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("Session", text(session, "id")));
        rows.add(List.of("State", state(session)));
        rows.add(List.of("Address", text(session, "address")));
        rows.add(List.of("Server", text(session, "server")));
        if (response.isTrue("shows_users")) {
            rows.add(List.of("User", text(session, "user")));
        }
        rows.add(List.of("Timeout", timeout(session)));
        rows.add(List.of("Last contact", time(session, "last_contact")));
        if (!session.has("ended")) {
            rows.add(List.of("Watches", text(session, "watches")));
            rows.add(List.of("Ephemerals", text(session, "ephemerals")));
            response.list("paths").forEach(path -> rows.add(List.of("", ClientText.inOneLine(path.toString()))));
        }
        List<String> lines = new ArrayList<>(Cells.align(rows));
        if (response.has("before_end")) {
            lines.add("");
            lines.addAll(eventsBeforeEnd(response.object("before_end")));
        }
        return lines;
    }

    private static String state(Fields session) {
        String state = text(session, "state");
        if (!session.has("ended")) {
            return state;
        }
        return state + (state.equals("closed") ? " by its client" : "") + " at " + time(session, "ended")
                + (session.has("reason") ? ", because " + text(session, "reason") : "");
    }

    private static List<String> eventsBeforeEnd(Fields period) {
        String between = "between " + time(period, "from") + " and " + time(period, "to");
        List<String> lines = new ArrayList<>();
        if (period.list("events").isEmpty()) {
            lines.add("The servers have no event " + between + ".");
        } else {
            lines.add("The ensemble's events " + between + ":");
            period.objects("events").forEach(event -> lines.add(EventsText.line(event)));
        }
        lines.addAll(EventsText.reach(period, period.number("from")));
        return lines;
    }

    private static String timeout(Fields session) {
        return session.has("timeout_ms") ? session.number("timeout_ms") + " ms" : "-";
    }

    /**
     * Says what the output may lack.
     *
     * @param user the {@code USER:PASSWORD} that was sent, or null
     */
    public static List<String> notes(Fields response, SessionFilter filter, @Nullable String user) {
        List<String> notes = new ArrayList<>();
        List<Fields> sessions = response.objects("sessions");
        if (filter instanceof SessionFilter.ByPath) {
            notes.add(describeZnodes(response, sessions.size()));
        } else if (sessions.isEmpty()) {
            notes.add(filter instanceof SessionFilter.All ? "There are no sessions." : describeNoMatch(response));
        } else if (response.has("next")) {
            notes.add("The ensemble has " + response.number("live") + " live sessions. For the next page, add --after "
                    + text(response, "next") + ".");
        }
        if (filter instanceof SessionFilter.ById
                && !sessions.isEmpty()
                && sessions.get(0).number("ephemerals") > response.list("paths").size()) {
            notes.add("Only the first ephemerals are listed, and only if you may find and read them.");
        }
        if (!sessions.isEmpty() && !response.isTrue("shows_users")) {
            notes.add("Only the super user sees users" + (user == null ? "" : ": " + Passwords.explainDenial(user))
                    + ".");
        }
        response.list("missing")
                .forEach(id -> notes.add("Server " + id
                        + " is not serving or has not answered, so details of its clients are missing."));
        return notes;
    }

    private static String describeNoMatch(Fields response) {
        return "No such session is alive or remembered. " + reach(response, "closed") + " "
                + reach(response, "expired");
    }

    private static String reach(Fields response, String state) {
        return response.has("oldest_" + state)
                ? "The servers remember " + state + " sessions back to " + time(response, "oldest_" + state) + "."
                : "The servers remember no " + state + " session.";
    }

    private static String describeZnodes(Fields response, int shown) {
        long count = response.number("znodes");
        if (count == 0) {
            return response.has("znodes")
                    ? "The znode is not ephemeral, and has no children."
                    : "There is no such znode. lockstep history shows who deleted it.";
        }
        return "In the usual lock recipe, the first line is the holder."
                + (count > shown ? " Only the first " + shown + " of " + count + " children are listed." : "");
    }
}
