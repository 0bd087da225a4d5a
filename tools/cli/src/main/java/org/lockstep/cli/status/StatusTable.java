package org.lockstep.cli.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** A table with a row for each server. */
@NullMarked
record StatusTable(String gap, List<Column> columns) {
    /** For scripts, which depend on these columns. */
    static final StatusTable MODES = new StatusTable(
            " ",
            List.of(
                    new Column("id", -3, StatusTable::id),
                    new Column("address", -24, StatusTable::address),
                    new Column("mode", -12, ServerStatus::mode),
                    new Column("zxid", -12, server -> server.field("Zxid")),
                    new Column("clients", 8, server -> server.field("Connections")),
                    new Column("waiting", 8, server -> server.field("Outstanding")),
                    new Column("latency ms", -14, server -> inOneWord(server.latency())),
                    new Column("view", -1, server -> server.field("View"))));

    /** For people, in the words of the manual. */
    static final StatusTable ROLES = new StatusTable(
            "  ",
            List.of(
                    new Column("id", -1, StatusTable::id),
                    new Column("address", -1, StatusTable::address),
                    new Column("role", -1, ServerStatus::shownRole),
                    new Column("zxid", -1, server -> server.field("Zxid")),
                    new Column("clients", 1, server -> server.field("Connections")),
                    new Column("waiting", 1, server -> server.field("Outstanding")),
                    new Column(
                            "avg latency", 1, server -> millis(server.latency().roundedAverage())),
                    new Column(
                            "max latency", 1, server -> millis(server.latency().max())),
                    new Column("view", -1, server -> server.field("View"))));

    /** {@code width} is the least width. A negative one aligns the column on the left, as in a format string. */
    record Column(String title, int width, Function<ServerStatus, String> value) {}

    List<String> lines(List<ServerStatus> servers) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(columns.stream().map(Column::title).toList());
        for (ServerStatus server : servers) {
            rows.add(
                    columns.stream().map(column -> column.value().apply(server)).toList());
        }
        StringBuilder format = new StringBuilder();
        for (int i = 0; i < columns.size(); i++) {
            int least = columns.get(i).width();
            int width = Math.abs(least);
            for (List<String> row : rows) {
                width = Math.max(width, row.get(i).length());
            }
            format.append('%').append(Integer.signum(least) * width).append('s').append(gap);
        }
        return rows.stream()
                .map(row -> format.toString().formatted(row.toArray()).stripTrailing())
                .toList();
    }

    private static String id(ServerStatus server) {
        return Objects.toString(server.id(), "-");
    }

    private static String address(ServerStatus server) {
        return server.endpoint() == null ? "-" : server.address();
    }

    private static String inOneWord(ServerStatus.Latency latency) {
        return latency.min().isEmpty() ? "" : String.join("/", latency.min(), latency.roundedAverage(), latency.max());
    }

    private static String millis(String number) {
        return number.isEmpty() ? "" : number + " ms";
    }
}
