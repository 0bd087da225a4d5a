package org.lockstep.cli;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.AdminResponse;
import org.lockstep.cli.history.EventFeed;
import org.lockstep.cli.history.EventsText;
import org.lockstep.server.admin.Fields;
import org.lockstep.server.http.Json;
import org.lockstep.wire.ClientText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep events}. */
@NullMarked
@Command(
        name = "events",
        header = "Show what has recently happened to the ensemble.",
        description =
                "Lists view changes, outages, disk troubles, starts, changed settings and waves of lost clients, oldest first. One admin server collects them from all servers that it reaches, also without a majority.",
        exitCodeOnInvalidInput = Target.INVALID,
        exitCodeList = {
            "0:Success, even if some servers are missing.",
            "1:No server responded with its events.",
            "3:Invalid arguments or configuration."
        },
        footer = Tool.TLS_HELP)
final class EventsCommand extends Tool {
    private static final long POLL_MILLIS = 1_000;

    @Mixin
    private Target target;

    @Mixin
    private ServerOption server = ServerOption.optional(AdminAddress.OPTION_HELP);

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description =
                    "Leave out earlier events. Give a duration such as 30s, 15m, 24h or 7d, or a time such as 2026-02-28T13:45:00. It is local, unless Z or an offset follows.")
    private @Nullable String since;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new events until interrupted. With -o json, each is one line.")
    private boolean follows;

    @Mixin
    private OutputOption output;

    @Override
    int run() throws InterruptedException {
        boolean isJson = output.isJson(this);
        long sinceMillis = sinceMillis();
        AdminPages pages = new AdminPages(this, target, server, null);
        AdminResponse first = fetch(pages, sinceMillis, this::warn);
        if (first == null) {
            return 1;
        }
        if (isJson && !follows) {
            out().println(first.json());
            return 0;
        }
        if (!isJson) {
            out().println(EventsText.HEADING);
        }
        EventFeed feed = new EventFeed(sinceMillis);
        print(feed.takeNew(first.fields()), isJson);
        EventsText.reach(first.fields(), sinceMillis).forEach(err()::println);
        EventsText.missing(first.fields()).forEach(err()::println);
        return follows ? follow(pages, feed, EventsText.missing(first.fields()), isJson) : 0;
    }

    /** Outlasts restarts of the servers, and says only what has changed about them. Ends with its reader. */
    private int follow(AdminPages pages, EventFeed feed, List<String> firstNotes, boolean isJson)
            throws InterruptedException {
        List<String> lastNotes = firstNotes;
        while (!out().checkError()) {
            Thread.sleep(POLL_MILLIS);
            List<String> failures = new ArrayList<>();
            AdminResponse response = fetch(pages, feed.sinceMillis(), failures::add);
            List<String> notes = failures;
            if (response != null) {
                print(feed.takeNew(response.fields()), isJson);
                notes = EventsText.missing(response.fields());
            }
            if (!notes.equals(lastNotes)) {
                (notes.isEmpty() ? List.of("All servers answer again.") : notes).forEach(err()::println);
            }
            lastNotes = notes;
        }
        return 0;
    }

    private static @Nullable AdminResponse fetch(AdminPages pages, long sinceMillis, Consumer<String> failures) {
        return pages.fetch("/page/events?since=" + sinceMillis, "events", "events", failures);
    }

    private void print(List<Fields> events, boolean isJson) {
        events.forEach(event -> out().println(isJson ? Json.line(event.map()) : EventsText.line(event)));
    }

    private long sinceMillis() {
        if (since == null) {
            return 0;
        }
        try {
            Duration ago = Durations.parse(since);
            return Math.max(
                    0,
                    ago == null
                            ? RestoreCommand.parseTime(since).toEpochMilli()
                            : System.currentTimeMillis() - ago.toMillis());
        } catch (DateTimeParseException | ArithmeticException e) {
            throw usageError("Invalid --since '" + ClientText.shown(since)
                    + "'; expected a duration such as 15m, or a time such as 2026-02-28T13:45:00.");
        }
    }
}
