package org.lockstep.cli.history;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.backup.Moment;
import org.lockstep.server.admin.Fields;
import org.lockstep.wire.ClientText;

/** Makes the cells of a table from a server's JSON, and aligns them. What is unknown shows as a dash. */
@NullMarked
final class Cells {
    private Cells() {}

    static String text(Fields fields, String name) {
        return fields.text(name).isEmpty() ? "-" : ClientText.inOneLine(fields.text(name));
    }

    /** In the local zone. */
    static String time(Fields fields, String name) {
        return fields.has(name) ? Moment.format(fields.number(name)) : "-";
    }

    /** The last column is not padded, so a client's text there cannot shift another. */
    static List<String> align(List<List<String>> rows) {
        StringBuilder format = new StringBuilder();
        for (int column = 0; column < rows.get(0).size() - 1; column++) {
            int width = 0;
            for (List<String> row : rows) {
                width = Math.max(width, row.get(column).length());
            }
            format.append("%-").append(width).append("s  ");
        }
        String pattern = format + "%s";
        return rows.stream().map(row -> pattern.formatted(row.toArray())).toList();
    }
}
