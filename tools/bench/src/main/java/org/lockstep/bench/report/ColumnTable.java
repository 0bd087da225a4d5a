package org.lockstep.bench.report;

import static org.lockstep.bench.results.TableStyle.PAGE;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.results.Scoreboard;
import org.lockstep.bench.results.Table;
import org.lockstep.bench.servers.Column;

/**
 * The table of a {@link ColumnTopic}, followed by the conditions of its runs. A run replaces whole columns, so the
 * table can be assembled from several runs and still says how each column was measured.
 */
@NullMarked
final class ColumnTable {
    private static final String TITLE_SEPARATOR = "; ";
    private static final Pattern CONDITIONS_OF_SOME = Pattern.compile("- (.*?): (.*)");

    /** @param cells by row title */
    private record Results(Map<String, String> cells, String conditions) {}

    private final ColumnTopic topic;
    private final Map<Column, Results> columns = new EnumMap<>(Column.class);

    /** @param text an earlier result of {@link #markdown}, or an empty string */
    ColumnTable(ColumnTopic topic, String text) {
        this.topic = topic;
        List<List<String>> rows = text.lines()
                .filter(line -> line.startsWith("| "))
                .map(Table::cells)
                .toList();
        for (Column column : Column.values()) {
            int index = rows.isEmpty() ? -1 : rows.get(0).indexOf(topic.title(column));
            if (index > 0) {
                Map<String, String> cells = new LinkedHashMap<>();
                rows.stream().skip(1).forEach(row -> cells.put(row.get(0), row.get(index)));
                cells.values().removeIf(PAGE.none()::equals);
                columns.put(column, new Results(cells, conditionsIn(text, topic.title(column))));
            }
        }
    }

    void put(Column column, Scoreboard board, String conditions) {
        Map<String, String> cells = new LinkedHashMap<>();
        board.rows().forEach(row -> cells.put(PAGE.title(row), PAGE.cell(row, false)));
        columns.put(column, new Results(cells, conditions.replace('\n', ' ')));
    }

    String markdown() {
        Table table =
                new Table(PAGE, "", columns.keySet().stream().map(topic::title).toList());
        // The fullest column gives the rows their order.
        columns.entrySet().stream()
                .sorted(Comparator.comparingInt(
                        column -> -column.getValue().cells().size()))
                .forEach(column -> column.getValue()
                        .cells()
                        .forEach((title, cell) -> table.put(title, topic.title(column.getKey()), cell)));
        Map<String, List<String>> titlesByConditions = new LinkedHashMap<>();
        columns.forEach((column, results) -> titlesByConditions
                .computeIfAbsent(results.conditions(), key -> new ArrayList<>())
                .add(topic.title(column)));
        List<String> lines = new ArrayList<>(List.of(table.markdown(), ""));
        titlesByConditions.forEach((conditions, titles) -> lines.add(
                titlesByConditions.size() == 1
                        ? conditions
                        : "- " + String.join(TITLE_SEPARATOR, titles) + ": " + conditions));
        return String.join("\n", lines);
    }

    private static String conditionsIn(String text, String title) {
        for (String line : text.lines().toList()) {
            Matcher some = CONDITIONS_OF_SOME.matcher(line);
            if (some.matches()) {
                if (List.of(some.group(1).split(TITLE_SEPARATOR)).contains(title)) {
                    return some.group(2);
                }
            } else if (!line.isBlank() && !line.startsWith("|")) {
                return line;
            }
        }
        return "";
    }
}
