package org.lockstep.cli.history;

import static org.lockstep.cli.history.Cells.text;
import static org.lockstep.cli.history.Cells.time;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.backup.Moment;
import org.lockstep.server.admin.Fields;

/** Formats events for a terminal. The columns have fixed widths, so that later lines can follow. */
@NullMarked
public final class EventsText {
    private static final String FORMAT =
            "%-" + Moment.format(System.currentTimeMillis()).length() + "s  %-6s  %-10s  %s";
    public static final String HEADING = FORMAT.formatted("TIME", "SERVER", "KIND", "EVENT");

    private EventsText() {}

    public static String line(Fields event) {
        return FORMAT.formatted(time(event, "time"), text(event, "server"), text(event, "kind"), text(event, "text"));
    }

    /** Says how far back the events reach, for each server whose events begin after {@code sinceMillis}. */
    public static List<String> reach(Fields response, long sinceMillis) {
        List<String> notes = new ArrayList<>();
        for (Fields server : response.objects("servers")) {
            if (server.number("events_since") > sinceMillis) {
                notes.add("The events of server " + text(server, "id") + " reach back to its start at "
                        + time(server, "events_since") + ".");
            }
            Fields dropped = server.object("events_dropped_until");
            for (Object kind : dropped.map().keySet()) {
                if (dropped.number(kind.toString()) >= sinceMillis) {
                    notes.add("Server " + text(server, "id") + " has dropped its events of the kind " + kind + " up to "
                            + time(dropped, kind.toString()) + ". Its log has them.");
                }
            }
        }
        return notes;
    }

    /** Names the servers that have not answered. */
    public static List<String> missing(Fields response) {
        return response.list("missing").stream()
                .map(id -> "Server " + id + " has not answered, so its events are missing.")
                .toList();
    }
}
