package org.lockstep.bench.results;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A Markdown table. Every table of a comparison or a report is written by this class. */
@NullMarked
public final class Table {
    private final TableStyle style;
    private final List<String> header;
    private final List<List<String>> rows = new ArrayList<>();

    /** @param corner the heading above the rows' titles */
    public Table(TableStyle style, String corner, List<String> columns) {
        this.style = style;
        header = join(corner, columns);
    }

    /** Splits a line of a table into its cells. */
    public static List<String> cells(String line) {
        return Stream.of(line.substring(1).split("\\|")).map(String::strip).toList();
    }

    /** Appends a row with a cell for each column. */
    public void add(String title, List<String> cells) {
        rows.add(join(title, cells));
    }

    /** Sets one cell. If no row has this title yet, appends one whose other cells have no value. */
    public void put(String title, String column, String cell) {
        List<String> titles = rows.stream().map(row -> row.get(0)).toList();
        int index = titles.indexOf(title);
        if (index < 0) {
            index = rows.size();
            add(title, Collections.nCopies(header.size() - 1, style.none()));
        }
        rows.get(index).set(header.indexOf(column), cell);
    }

    /** The text, without a final line break. */
    public String markdown() {
        StringBuilder text = new StringBuilder(line(header)).append("\n|---|");
        for (String column : header.subList(1, header.size())) {
            // A column without a heading holds words, not numbers.
            text.append(style == TableStyle.PAGE && !column.isEmpty() ? "--:|" : "---|");
        }
        rows.forEach(row -> text.append('\n').append(line(row)));
        return text.toString();
    }

    private static List<String> join(String first, List<String> rest) {
        List<String> cells = new ArrayList<>(List.of(first));
        cells.addAll(rest);
        return cells;
    }

    private static String line(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.isEmpty() ? " |" : " " + cell + " |")
                .collect(Collectors.joining("", "|", ""));
    }
}
