package org.lockstep.cli.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.Moment;
import org.lockstep.backup.Passwords;
import org.lockstep.wire.ClientText;

/** Formats a history for a terminal, with times in the local zone. */
@NullMarked
public final class HistoryText {
    private static final List<String> HEADINGS = List.of("TIME", "ZXID", "CHANGE", "BY", "PATH");

    private HistoryText() {}

    /** One line per change, below a heading. Empty if there is no change. */
    public static List<String> table(HistoryResponse history) {
        List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
        for (Object entry : changes(history)) {
            if (entry instanceof Map<?, ?> change) {
                rows.add(Stream.concat(
                                Stream.of(time(change.get("time"))),
                                Stream.of("zxid", "change", "by", "path").map(key -> text(change.get(key))))
                        .toList());
            }
        }
        return rows.size() == 1 ? List.of() : align(rows);
    }

    /**
     * Says what the table may lack.
     *
     * @param user the {@code USER:PASSWORD} that was sent, or null
     */
    public static List<String> notes(HistoryResponse history, @Nullable String user) {
        List<String> notes = new ArrayList<>();
        Map<?, ?> fields = history.fields();
        if (Boolean.TRUE.equals(fields.get("truncated"))) {
            notes.add("Older changes are left out. Raise --limit, or give a longer path.");
        } else if (changes(history).isEmpty()) {
            notes.add("No changes at or below " + text(fields.get("path")) + " that you may read.");
        }
        if (Boolean.TRUE.equals(fields.get("hidden"))) {
            notes.add("ACLs hide changes from you: " + Passwords.explainDenial(user) + ".");
            return notes;
        }
        if (fields.get("hidden") == null) { // also from an older server
            notes.add("ACLs may hide changes from anybody but the super user, and a wrong password counts as none.");
        }
        Object oldest = fields.get("oldest_time");
        notes.add("The journal has all changes after zxid " + text(fields.get("complete_after_zxid"))
                + (oldest == null ? "." : ", and reaches back to " + time(oldest) + "."));
        return notes;
    }

    private static List<?> changes(HistoryResponse history) {
        return history.fields().get("changes") instanceof List<?> changes ? changes : List.of();
    }

    /** The path comes last and is not padded, so that a client's text cannot shift another column. */
    private static List<String> align(List<List<String>> rows) {
        StringBuilder format = new StringBuilder();
        for (int column = 0; column < HEADINGS.size() - 1; column++) {
            int width = 0;
            for (List<String> row : rows) {
                width = Math.max(width, row.get(column).length());
            }
            format.append("%-").append(width).append("s  ");
        }
        String pattern = format + "%s";
        return rows.stream().map(row -> pattern.formatted(row.toArray())).toList();
    }

    private static String time(@Nullable Object millis) {
        return millis instanceof Number number ? Moment.format(number.longValue()) : "-";
    }

    private static String text(@Nullable Object value) {
        return value == null ? "-" : ClientText.inOneLine(value.toString());
    }
}
