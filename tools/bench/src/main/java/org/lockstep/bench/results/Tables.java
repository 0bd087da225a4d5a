package org.lockstep.bench.results;

import static org.lockstep.bench.results.TableStyle.CONSOLE;
import static org.lockstep.bench.results.TableStyle.PAGE;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The layouts that arrange results in a {@link Table}. On the performance page, Apache ZooKeeper is the baseline. */
@NullMarked
public final class Tables {
    private static final double SMALLEST_RATIO = 0.01;
    private static final List<String> ROLES = List.of("calm", "follower", "leader");

    private Tables() {}

    /** One row per result: both sides, their ratio, the target and whether it is met. */
    public static String withTargets(String baseline, String candidate, List<Score> rows) {
        Table table = new Table(CONSOLE, "", List.of(baseline, candidate, "ratio", "target", ""));
        for (Score row : rows) {
            String ratio = row.ratioText("%.2f", CONSOLE.none());
            table.add(
                    CONSOLE.title(row),
                    List.of(withBefore(row, true), withBefore(row, false), ratio, row.targetText(), row.verdict()));
        }
        return table.markdown();
    }

    /** One row per result: both sides and their ratio. */
    public static String withRatios(List<Score> rows) {
        Table table = new Table(PAGE, "", List.of("Apache ZooKeeper", "Lockstep", "Ratio"));
        for (Score row : rows) {
            table.add(PAGE.title(row), List.of(PAGE.cell(row, true), PAGE.cell(row, false), ratio(row)));
        }
        return table.markdown();
    }

    /** One column per scoreboard, with the candidate's values. */
    public static String columns(TableStyle style, Map<String, Scoreboard> boards) {
        Table table = new Table(style, "", List.copyOf(boards.keySet()));
        boards.forEach((column, board) -> {
            for (Score row : board.rows()) {
                table.put(style.title(row), column, style.cell(row, false));
            }
        });
        return table.markdown();
    }

    /** The candidate's cell with this label from each scoreboard. */
    public static List<String> cells(Map<String, Scoreboard> boards, String label) {
        return boards.values().stream()
                .map(board -> board.rows().stream()
                        .filter(score -> score.label().equals(label))
                        .map(score -> PAGE.cell(score, false))
                        .findFirst()
                        .orElse(PAGE.none()))
                .toList();
    }

    /** One table of the results that depend on the sick server's role, with a column per role, and one of the rest. */
    public static String byRole(List<Score> rows) {
        List<String> columns = new ArrayList<>();
        ROLES.forEach(role -> columns.addAll(List.of("ZooKeeper, " + role, "Lockstep, " + role)));
        Table table = new Table(PAGE, "", columns);
        List<Score> others = new ArrayList<>();
        for (Score row : rows) {
            String role = row.title().replaceFirst(".*, ", "");
            if (ROLES.contains(role)) {
                String title = PAGE.title(row).replace(", " + role, "");
                table.put(title, "ZooKeeper, " + role, PAGE.cell(row, true));
                table.put(title, "Lockstep, " + role, PAGE.cell(row, false));
            } else {
                others.add(row);
            }
        }
        return table.markdown() + "\n\n" + withRatios(others);
    }

    private static String withBefore(Score row, boolean isBaseline) {
        double before = row.medianBefore(isBaseline);
        return CONSOLE.cell(row, isBaseline) + (Double.isNaN(before) ? "" : ", before: " + CONSOLE.number(before));
    }

    private static String ratio(Score row) {
        if (row.isCount()) {
            return PAGE.none();
        }
        return row.ratio() < SMALLEST_RATIO ? "<" + SMALLEST_RATIO : PAGE.number(row.ratio());
    }
}
