package org.lockstep.bench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Draws the README's chart: a pair of bars per workload, all on one linear scale. */
@NullMarked
final class ThroughputChart {
    // The background is transparent. These mid-tones are legible on both white and near-black pages.
    private static final String TEXT_COLOR = "#737c86";
    private static final String APACHE_COLOR = "#c77c1e";
    private static final String LOCKSTEP_COLOR = "#2b7de0";

    private static final int WIDTH = 800;
    private static final int MARGIN = 10;
    private static final int BARS_LEFT = 230;
    private static final int LONGEST_BAR = 410;
    private static final int BAR_HEIGHT = 15;
    private static final int LINE_HEIGHT = 24;
    private static final int PAIR_HEIGHT = 42;
    private static final int LEGEND_SPACING = 170;

    private final StringBuilder shapes = new StringBuilder();
    private int top;

    private ThroughputChart() {}

    /** @param groups throughput results by heading, in the order in which they are drawn */
    static String svg(Map<String, List<Score>> groups, int cores) {
        double max = groups.values().stream()
                .flatMap(List::stream)
                .mapToDouble(row -> Math.max(row.baselineMedian(), row.candidateMedian()))
                .reduce(1, Math::max);
        ThroughputChart chart = new ThroughputChart();
        chart.heading("Operations per second, with servers and clients sharing " + cores + " cores");
        chart.legend();
        groups.forEach((heading, rows) -> {
            chart.heading(heading);
            rows.forEach(row -> chart.pair(row, LONGEST_BAR / max));
        });
        return """
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s" role="img"
                     font-family="system-ui, Helvetica, Arial, sans-serif" font-size="14" fill="%3$s">
                <title>Throughput of Lockstep and Apache ZooKeeper</title>
                %4$s</svg>
                """.formatted(WIDTH, chart.top, TEXT_COLOR, chart.shapes);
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

    private void pair(Score row, double scale) {
        double apache = row.baselineMedian();
        double lockstep = row.candidateMedian();
        String ratio = apache > 0 ? String.format(Locale.ROOT, " (%.1f×)", row.ratio()) : "";
        text(BARS_LEFT - MARGIN, top + BAR_HEIGHT, " text-anchor=\"end\"", row.title());
        bar(BARS_LEFT, top, apache * scale, APACHE_COLOR, ReportTables.number(apache));
        bar(BARS_LEFT, top + BAR_HEIGHT + 1, lockstep * scale, LOCKSTEP_COLOR, ReportTables.number(lockstep) + ratio);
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
