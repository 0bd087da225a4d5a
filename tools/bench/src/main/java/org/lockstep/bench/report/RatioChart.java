package org.lockstep.bench.report;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.report.Headlines.Headline;

/** Draws the README's chart: one bar per result, on a logarithmic axis with Apache ZooKeeper at 1. */
@NullMarked
final class RatioChart {
    // The background is transparent. These mid-tones are legible on both white and near-black pages.
    private static final String TEXT_COLOR = "#737c86";
    private static final String BETTER_COLOR = "#2b7de0";
    private static final String WORSE_COLOR = "#d1651a";

    private static final int WIDTH = 900;
    private static final int MARGIN = 8;
    private static final int ZOOKEEPER_RIGHT = 335;
    private static final int LOCKSTEP_RIGHT = 420;
    private static final int CENTER = 665;
    private static final int HALF_AXIS = 190;
    private static final int BAR_HEIGHT = 16;
    private static final int LINE_HEIGHT = 26;
    private static final String BOLD = " font-weight=\"bold\"";

    private final StringBuilder shapes = new StringBuilder();
    /** The powers of ten on each side of the axis. */
    private final int decades;

    private RatioChart(List<Headline> headlines) {
        double longest = headlines.stream()
                .mapToDouble(headline -> Math.abs(Math.log10(headline.advantage())))
                .reduce(1, Math::max);
        decades = (int) Math.ceil(longest);
    }

    static String draw(List<Headline> headlines) {
        RatioChart chart = new RatioChart(headlines);
        chart.header();
        chart.axis(headlines.size() + 1);
        for (int i = 0; i < headlines.size(); i++) {
            chart.row(i + 1, headlines.get(i));
        }
        return """
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s" role="img"
                     font-family="system-ui, Helvetica, Arial, sans-serif" font-size="13" fill="%3$s">
                <title>How many times better or worse Lockstep is than Apache ZooKeeper, on a logarithmic axis</title>
                %4$s</svg>
                """.formatted(WIDTH, (headlines.size() + 2) * LINE_HEIGHT, TEXT_COLOR, chart.shapes);
    }

    private void header() {
        text(ZOOKEEPER_RIGHT, 0, "end", BOLD, "ZooKeeper");
        text(LOCKSTEP_RIGHT, 0, "end", BOLD, "Lockstep");
        text(CENTER - MARGIN, 0, "end", BOLD + fill(WORSE_COLOR), "← Lockstep is worse");
        text(CENTER + MARGIN, 0, "start", BOLD + fill(BETTER_COLOR), "Lockstep is better →");
    }

    private void axis(int line) {
        for (int power = -decades; power <= decades; power++) {
            int x = CENTER + power * HALF_AXIS / decades;
            shapes.append("<path d=\"M%s %sV%s\" stroke=\"%s\" opacity=\"%s\"/>\n"
                    .formatted(x, LINE_HEIGHT, line * LINE_HEIGHT, TEXT_COLOR, power == 0 ? 1 : 0.25));
            text(x, line, "middle", "", power == 0 ? "equal" : Math.round(Math.pow(10, Math.abs(power))) + "×");
        }
    }

    private void row(int line, Headline headline) {
        text(MARGIN, line, "start", "", headline.label() + " (" + headline.unit() + ")");
        text(ZOOKEEPER_RIGHT, line, "end", "", headline.zooKeeper());
        text(LOCKSTEP_RIGHT, line, "end", "", headline.lockstep());

        boolean better = headline.advantage() >= 1;
        double factor = better ? headline.advantage() : 1 / headline.advantage();
        int length = (int) Math.round(Math.log10(factor) * HALF_AXIS / decades);
        String color = fill(better ? BETTER_COLOR : WORSE_COLOR);
        int top = line * LINE_HEIGHT + (LINE_HEIGHT - BAR_HEIGHT) / 2;
        shapes.append("<rect x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\"%s/>\n"
                .formatted(better ? CENTER : CENTER - length, top, length, BAR_HEIGHT, color));
        String label = String.format(Locale.ROOT, factor < 10 ? "%.1f×" : "%.0f×", factor);
        int offset = length + MARGIN / 2;
        text(better ? CENTER + offset : CENTER - offset, line, better ? "start" : "end", BOLD + color, label);
    }

    private static String fill(String color) {
        return " fill=\"" + color + "\"";
    }

    private void text(int x, int line, String anchor, String attributes, String content) {
        String escaped = content.replace("&", "&amp;").replace("<", "&lt;");
        shapes.append("<text x=\"%s\" y=\"%s\" dy=\"0.38em\" text-anchor=\"%s\"%s>%s</text>\n"
                .formatted(x, line * LINE_HEIGHT + LINE_HEIGHT / 2, anchor, attributes, escaped));
    }
}
