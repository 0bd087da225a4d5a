package org.lockstep.bench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Draws the README's charts: a pair of bars per result, on a linear scale. */
@NullMarked
final class BarChart {
    // The background is transparent. These mid-tones are legible on both white and near-black pages.
    private static final String TEXT_COLOR = "#737c86";
    private static final String APACHE_COLOR = "#c77c1e";
    private static final String LOCKSTEP_COLOR = "#2b7de0";

    private static final int WIDTH = 800;
    private static final int MARGIN = 10;
    private static final int BARS_LEFT = 250;
    private static final int LONGEST_BAR = 410;
    private static final int BAR_HEIGHT = 15;
    private static final int LINE_HEIGHT = 24;
    private static final int PAIR_HEIGHT = 42;
    private static final int LEGEND_SPACING = 170;

    private final StringBuilder shapes = new StringBuilder();
    private int top;

    private BarChart(String caption) {
        heading(caption);
        legend();
    }

    /** @param groups throughput results by heading, in the order in which they are drawn, all on one scale */
    static String throughput(Map<String, List<Score>> groups, int cores) {
        BarChart chart = new BarChart("Operations per second, with servers and clients sharing " + cores + " cores");
        double scale = scale(groups.values().stream().flatMap(List::stream).toList());
        groups.forEach((heading, rows) -> {
            chart.heading(heading);
            for (Score row : rows) {
                chart.pair(row.title(), row, scale, ratio(row));
            }
        });
        return chart.svg("Throughput of Lockstep and Apache ZooKeeper");
    }

    /** Draws the throughput of the {@link SizeLoad}s, each pair on a scale of its own. */
    static String sizes(List<Score> rows) {
        BarChart chart = new BarChart("Requests per second at one server; each pair has its own scale");
        for (Score row : rows) {
            if (row.unit().equals("ops/s")) {
                chart.pair(row.title(), row, scale(List.of(row)), ratio(row));
            }
        }
        return chart.svg("Lockstep and Apache ZooKeeper with large trees, large values and many clients");
    }

    private static String ratio(Score row) {
        return row.baselineMedian() > 0 ? String.format(Locale.ROOT, " (%.1f×)", row.ratio()) : "";
    }

    /** Draws the main results of the {@link Scenario}s, each group on a scale of its own. */
    static String sickServer(List<Score> rows) {
        BarChart chart = new BarChart("Milliseconds at the two healthy servers of three; shorter is better");
        chart.roles(
                "One server stops for 200 ms each second: p99 of writes", SickServer.PAUSES + ": p99 of writes", rows);
        chart.roles("One server is 20 ms away: p50 of writes", SickServer.DISTANT + ": p50 of writes", rows);
        chart.roles("One server freezes: longest gap between writes", "SIGSTOP: " + ScenarioRunner.GAP, rows);
        chart.roles("One server is killed: longest gap between writes", "kill -9: " + ScenarioRunner.GAP, rows);
        chart.roles("One server is shut down: longest gap between writes", "planned stop: " + ScenarioRunner.GAP, rows);
        return chart.svg("What one sick server costs the clients of Lockstep and Apache ZooKeeper");
    }

    private void roles(String heading, String label, List<Score> all) {
        List<Score> rows = all.stream()
                .filter(row ->
                        row.label().equals(label + ", follower") || row.label().equals(label + ", leader"))
                .toList();
        if (!rows.isEmpty()) {
            heading(heading);
        }
        for (Score row : rows) {
            pair(row.label().endsWith("leader") ? "the leader, or rank 0" : "another server", row, scale(rows), "");
        }
    }

    /** Pixels per unit, so that the longest of these bars fits. */
    private static double scale(List<Score> rows) {
        return LONGEST_BAR
                / rows.stream()
                        .mapToDouble(row -> Math.max(row.baselineMedian(), row.candidateMedian()))
                        .reduce(1, Math::max);
    }

    private String svg(String title) {
        return """
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s" role="img"
                     font-family="system-ui, Helvetica, Arial, sans-serif" font-size="14" fill="%3$s">
                <title>%4$s</title>
                %5$s</svg>
                """.formatted(WIDTH, top, TEXT_COLOR, title, shapes);
    }

    private void heading(String heading) {
        text(MARGIN, top + LINE_HEIGHT / 2, " font-weight=\"bold\"", heading);
        top += LINE_HEIGHT;
    }

    private void legend() {
        top += MARGIN / 2;
        bar(BARS_LEFT, top, BAR_HEIGHT, APACHE_COLOR, Side.APACHE.title());
        bar(BARS_LEFT + LEGEND_SPACING, top, BAR_HEIGHT, LOCKSTEP_COLOR, Side.LOCKSTEP.title());
        top += LINE_HEIGHT;
    }

    private void pair(String title, Score row, double scale, String suffix) {
        double apache = row.baselineMedian();
        double lockstep = row.candidateMedian();
        text(BARS_LEFT - MARGIN, top + BAR_HEIGHT, " text-anchor=\"end\"", title);
        bar(BARS_LEFT, top, apache * scale, APACHE_COLOR, ReportTables.number(apache));
        bar(BARS_LEFT, top + BAR_HEIGHT + 1, lockstep * scale, LOCKSTEP_COLOR, ReportTables.number(lockstep) + suffix);
        top += PAIR_HEIGHT;
    }

    private void bar(int x, int y, double width, String color, String label) {
        shapes.append(String.format(
                Locale.ROOT,
                "<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"%s\"/>%n",
                x,
                y,
                width,
                BAR_HEIGHT,
                color));
        text(x + (int) width + MARGIN / 2, y + BAR_HEIGHT / 2, "", label);
    }

    private void text(int x, int middle, String attributes, String content) {
        String escaped = content.replace("&", "&amp;").replace("<", "&lt;");
        shapes.append("<text x=\"%s\" y=\"%s\" dy=\"0.38em\"%s>%s</text>%n".formatted(x, middle, attributes, escaped));
    }
}
