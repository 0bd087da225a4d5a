package org.lockstep.cli.history;

import static org.lockstep.cli.history.Cells.text;
import static org.lockstep.cli.history.Cells.time;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.Passwords;
import org.lockstep.server.admin.Fields;

/** Formats a history for a terminal, with times in the local zone. */
@NullMarked
public final class HistoryText {
    private static final List<String> HEADINGS = List.of("TIME", "ZXID", "CHANGE", "BY", "PATH");

    private HistoryText() {}

    /** One line per change, below a heading. Empty if there is no change. */
    public static List<String> table(Fields history) {
        List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
        for (Fields change : history.objects("changes")) {
            rows.add(List.of(
                    time(change, "time"),
                    text(change, "zxid"),
                    text(change, "change"),
                    text(change, "by"),
                    text(change, "path")));
        }
        return rows.size() == 1 ? List.of() : Cells.align(rows);
    }

    /**
     * Says what the table may lack.
     *
     * @param user the {@code USER:PASSWORD} that was sent, or null
     */
    public static List<String> notes(Fields history, @Nullable String user) {
        List<String> notes = new ArrayList<>();
        if (history.isTrue("truncated")) {
            notes.add("Older changes are left out. Raise --limit, or give a longer path.");
        } else if (history.list("changes").isEmpty()) {
            notes.add("No changes at or below " + text(history, "path") + " that you may read.");
        }
        if (history.isTrue("hidden")) {
            notes.add("ACLs hide changes from you: " + Passwords.explainDenial(user) + ".");
            return notes;
        }
        if (!history.has("hidden")) {
            notes.add("ACLs may hide changes from anybody but the super user, and a wrong password counts as none.");
        }
        notes.add("The journal has all changes after zxid " + text(history, "complete_after_zxid")
                + (history.has("oldest_time") ? ", and reaches back to " + time(history, "oldest_time") + "." : "."));
        return notes;
    }
}
