package org.lockstep.cli.top;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.ClientText;

/**
 * Lays out the response to {@code /commands/ensemble} as text. Scripts get fixed column widths, unless a cell is
 * wider. Where those do not fit, the columns shrink and the tables wrap, so that no column is lost. Paths and names
 * come from clients, so control characters are removed.
 */
@NullMarked
public final class TopText {
    private static final int PATHS_MAX = 10;
    private static final int OTHERS_MAX = 8;
    private static final int RANKING_WIDTH = 34;
    private static final String RATE = "requests/s";
    private static final String GAP = "  ";
    private static final double BYTES_PER_GB = 1e9;

    private static final Column STATE = new Column("state", -12, server -> text(server, "state"));
    private static final Column ROLE =
            new Column("role", -12, server -> text(server, "state").replaceFirst("^(leader|follower)$", "member"));
    private static final List<Column> COLUMNS = List.of(
            new Column("id", -3, server -> text(server, "id")),
            new Column("host", -22, server -> text(server, "host")),
            STATE,
            new Column("restart?", -8, server -> text(metric(server, "restart"), "answer")),
            new Column("reads/s", 8, server -> rate(metric(server, "reads"))),
            new Column("writes/s", 8, server -> rate(metric(server, "writes"))),
            new Column("read p99", 9, server -> millis(metric(server, "reads"), "p99_us")),
            new Column("write p50 / p99", 17, server -> percentiles(metric(server, "writes"))),
            new Column("flush p50 / p99", 17, server -> percentiles(metric(server, "flushes"))),
            new Column("clients", 8, server -> text(map(server, "figures"), "connections")),
            new Column("waiting", 8, server -> text(map(server, "figures"), "outstanding_requests")),
            new Column(
                    "free disk", 9, server -> gigabytes(map(server, "figures").get("disk_free_bytes"))));

    private final Map<?, ?> response;
    private final List<Column> layout;

    /** A negative {@code width} aligns the column on the left, as in a format string. */
    private record Column(String title, int width, Function<Map<?, ?>, String> value) {
        List<String> cells(List<Map<?, ?>> servers, boolean compact) {
            List<String> cells =
                    Stream.concat(Stream.of(title), servers.stream().map(value)).toList();
            int padding = Integer.signum(width) * Math.max(widest(cells), compact ? 0 : Math.abs(width));
            return cells.stream().map(cell -> format("%" + padding + "s", cell)).toList();
        }
    }

    /** @param roles whether to show roles in place of ZooKeeper's modes, which scripts expect */
    public TopText(Map<?, ?> response, boolean roles) {
        this.response = response;
        layout = COLUMNS.stream()
                .map(column -> roles && column.equals(STATE) ? ROLE : column)
                .toList();
    }

    /** The lines for a screen of this size. The rankings get shorter when there are few rows. */
    List<String> lines(int width, int height) {
        List<String> lines = new ArrayList<>(servers(width));
        for (Map<?, ?> server : list(response, "servers")) {
            if (server.get("standby") instanceof Map<?, ?> standby) {
                lines.add("Server " + text(server, "id") + " is on standby: " + text(standby, "why") + ".");
            }
        }
        Map<?, ?> self = map(response, "self");
        if (Boolean.FALSE.equals(self.get("ready"))) {
            lines.addAll(fold(ClientText.inOneLine(Objects.toString(self.get("summary"), "")), width));
        } else if (list(response, "servers").stream().anyMatch(server -> "unknown".equals(server.get("state")))) {
            lines.add("This server is outside the view and cannot see all others. Query another.");
        }
        Map<?, ?> top = map(response, "top");
        int freeRows = height - lines.size() - 4; // two blank lines and two headers
        int pathRows = Math.min(PATHS_MAX, list(top, "paths").size());
        int otherRows = Math.max(1, Math.min(OTHERS_MAX, Math.max(freeRows / 2, freeRows - pathRows)));
        List<String> others = others(top, otherRows, width);
        pathRows = Math.max(1, Math.min(pathRows, freeRows - (others.size() - 1)));
        lines.add("");
        lines.addAll(ranking(
                RATE, "busiest znodes (each includes its unlisted descendants)", list(top, "paths"), "path", pathRows));
        lines.add("");
        lines.addAll(others);
        return lines;
    }

    /** Breaks a text at spaces, because the screen would cut off the end of a long line. */
    private static List<String> fold(String text, int width) {
        List<String> lines = new ArrayList<>();
        String rest = text;
        while (rest.length() > width && rest.lastIndexOf(' ', width) > 0) {
            int space = rest.lastIndexOf(' ', width);
            lines.add(rest.substring(0, space));
            rest = rest.substring(space + 1);
        }
        lines.add(rest);
        return lines;
    }

    private List<String> servers(int width) {
        List<Map<?, ?>> servers = list(response, "servers");
        List<String> wide = sideBySide(
                layout.stream().map(column -> column.cells(servers, false)).toList(), " ");
        if (widest(wide) <= width) {
            return wide;
        }
        List<List<String>> columns =
                layout.stream().map(column -> column.cells(servers, true)).toList();
        return wrap(columns.subList(0, 1), columns.subList(1, columns.size()), width);
    }

    private static List<String> others(Map<?, ?> top, int rows, int width) {
        List<String> wide = sideBySide(
                others(top, RATE, rows).stream()
                        .map(block -> pad(block, Math.max(RANKING_WIDTH, widest(block) + GAP.length())))
                        .toList(),
                "");
        if (widest(wide) <= width) {
            return wide;
        }
        return wrap(
                List.of(),
                others(top, "req/s", rows).stream()
                        .map(block -> pad(block, widest(block)))
                        .toList(),
                width);
    }

    private static List<List<String>> others(Map<?, ?> top, String rateTitle, int rows) {
        return List.of(
                ranking(rateTitle, "clients", list(top, "addresses"), "address", rows),
                ranking(rateTitle, "sessions", list(top, "sessions"), "session", rows),
                ranking(rateTitle, "operations", list(top, "operations"), "operation", rows));
    }

    private static List<String> ranking(String rateTitle, String title, List<Map<?, ?>> entries, String key, int rows) {
        List<Map<?, ?>> shown = entries.subList(0, Math.min(rows, entries.size()));
        List<String> rates = new Column(rateTitle, 1, entry -> text(entry, "requests_per_second")).cells(shown, true);
        List<String> names = new Column(title, -1, entry -> text(entry, key)).cells(shown, true);
        return sideBySide(List.of(rates, names), GAP);
    }

    /** Puts as many blocks side by side as fit, and the rest below. Each group starts with {@code repeated}. */
    private static List<String> wrap(List<List<String>> repeated, List<List<String>> blocks, int width) {
        List<String> lines = new ArrayList<>();
        List<List<String>> group = new ArrayList<>(repeated);
        for (List<String> block : blocks) {
            int used =
                    group.stream().mapToInt(each -> widest(each) + GAP.length()).sum();
            if (group.size() > repeated.size() && used + widest(block) > width) {
                lines.addAll(sideBySide(group, GAP));
                lines.add("");
                group = new ArrayList<>(repeated);
            }
            group.add(block);
        }
        lines.addAll(sideBySide(group, GAP));
        return lines;
    }

    /** Joins padded blocks of lines. Below its last line, a block is as wide as its header. */
    private static List<String> sideBySide(List<List<String>> blocks, String gap) {
        int rows = blocks.stream().mapToInt(List::size).max().orElse(0);
        return IntStream.range(0, rows)
                .mapToObj(row -> blocks.stream()
                        .map(block -> row < block.size()
                                ? block.get(row)
                                : " ".repeat(block.get(0).length()))
                        .collect(Collectors.joining(gap))
                        .stripTrailing())
                .toList();
    }

    private static List<String> pad(List<String> lines, int width) {
        return lines.stream().map(line -> format("%-" + width + "s", line)).toList();
    }

    private static int widest(List<String> lines) {
        return lines.stream().mapToInt(String::length).max().orElse(0);
    }

    private static String rate(Map<?, ?> metric) {
        return metric.get("per_second") instanceof Number rate ? format("%.0f", rate.doubleValue()) : "-";
    }

    private static String percentiles(Map<?, ?> metric) {
        return metric.get("p50_us") == null ? "-" : millis(metric, "p50_us") + " / " + millis(metric, "p99_us");
    }

    /** Requests are timed in whole milliseconds, so 0 means less than one. */
    private static String millis(Map<?, ?> metric, String name) {
        if (!(metric.get(name) instanceof Number micros)) {
            return "-";
        }
        double millis = micros.doubleValue() / 1000;
        return millis == 0 ? "<1 ms" : format(millis < 10 ? "%.1f ms" : "%.0f ms", millis);
    }

    private static String gigabytes(@Nullable Object bytes) {
        return bytes instanceof Number number ? format("%.1f GB", number.doubleValue() / BYTES_PER_GB) : "-";
    }

    private static String text(Map<?, ?> map, String name) {
        return ClientText.shown(Objects.toString(map.get(name), "-"));
    }

    private static Map<?, ?> metric(Map<?, ?> server, String name) {
        return map(map(server, "figures"), name);
    }

    private static Map<?, ?> map(Map<?, ?> map, String name) {
        return map.get(name) instanceof Map<?, ?> found ? found : Map.of();
    }

    private static List<Map<?, ?>> list(Map<?, ?> map, String name) {
        List<Map<?, ?>> maps = new ArrayList<>();
        if (map.get(name) instanceof List<?> found) {
            found.forEach(element -> maps.add(element instanceof Map<?, ?> entry ? entry : Map.of()));
        }
        return maps;
    }

    private static String format(String format, Object... arguments) {
        return String.format(Locale.ROOT, format, arguments);
    }
}
