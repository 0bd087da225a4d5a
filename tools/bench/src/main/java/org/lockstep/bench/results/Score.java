package org.lockstep.bench.results;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One line of the comparison: what both sides measured in each round. Filled round by round, by one thread. */
public final class Score {
    private static final List<String> COUNTED_UNITS = List.of("connections", "writes", "times", "sessions", "events");

    private final String label;
    private final String unit;
    private String title;
    private Target target;
    private final List<Double> baseline = new ArrayList<>();
    private final List<Double> candidate = new ArrayList<>();
    private final List<Double> baselineBefore = new ArrayList<>();
    private final List<Double> candidateBefore = new ArrayList<>();
    private int timesBefore;

    public Score(String label, String unit, Target target) {
        this.label = label;
        this.title = label;
        this.unit = unit;
        this.target = target;
    }

    /** Sets the wording for tables. The label identifies the row in JSON output, so it must not change. */
    public Score titled(String newTitle) {
        title = newTitle;
        return this;
    }

    public String label() {
        return label;
    }

    public String title() {
        return title;
    }

    public String unit() {
        return unit;
    }

    /** Whether the values count incidents, so that a fraction or a ratio would mean nothing. */
    public boolean isCount() {
        return COUNTED_UNITS.contains(unit);
    }

    /** One side's result of each round. */
    public List<Double> values(boolean isBaseline) {
        return List.copyOf(isBaseline ? baseline : candidate);
    }

    /** The median of one side's values without the load. */
    public double medianBefore(boolean isBaseline) {
        return median(isBaseline ? baselineBefore : candidateBefore);
    }

    /** How many times better than Apache ZooKeeper Lockstep has to be says nothing about another pair. */
    public void forgetRatio() {
        if (target.kind() == Target.Kind.RATIO_AT_LEAST || target.kind() == Target.Kind.RATIO_AT_MOST) {
            target = Target.none();
        }
    }

    /** For a target that depends on other results of the same run. */
    public void setTarget(Target newTarget) {
        target = newTarget;
    }

    /** Keeps only the highest of a side's values. */
    public void addWorst(boolean isBaseline, double value) {
        List<Double> worst = isBaseline ? baseline : candidate;
        worst.add(worst.isEmpty() ? value : Math.max(value, worst.remove(0)));
    }

    public void add(boolean isBaseline, double value) {
        (isBaseline ? baseline : candidate).add(value);
    }

    /** A value under some load, and what it was before. */
    public void add(boolean isBaseline, double value, double before) {
        add(isBaseline, value);
        (isBaseline ? baselineBefore : candidateBefore).add(before);
    }

    /** Sums over the rounds what must never happen: a median would hide it. */
    public void count(boolean isBaseline, long times) {
        List<Double> sum = isBaseline ? baseline : candidate;
        sum.add(times + (sum.isEmpty() ? 0 : sum.remove(0)));
    }

    /** The line is met, too, by at most so many times the candidate's own value before. */
    public Score orTimesBefore(int times) {
        timesBefore = times;
        return this;
    }

    public double baselineMedian() {
        return median(baseline);
    }

    public double candidateMedian() {
        return median(candidate);
    }

    double ratio() {
        return candidateMedian() / baselineMedian();
    }

    public boolean isMet() {
        return !verdict().equals("MISSED");
    }

    public String json() {
        String before = baselineBefore.isEmpty() && candidateBefore.isEmpty() ? ""
                : ",\"baseline_before\":" + baselineBefore + ",\"candidate_before\":" + candidateBefore;
        return String.format(Locale.ROOT, "{\"label\":\"%s\",\"unit\":\"%s\",\"baseline\":%s,\"candidate\":%s%s,\"ratio\":%s,"
                + "\"target\":\"%s\",\"verdict\":\"%s\"}", label, unit, baseline, candidate, before, ratioText("%.4f", "null"),
                targetText(), verdict());
    }

    String verdict() {
        if (timesBefore > 0 && candidateMedian() <= timesBefore * median(candidateBefore)) {
            return "met";
        }
        return timesBefore > 0 && target.kind() == Target.Kind.NONE ? "MISSED"
                : target.verdict(baselineMedian(), candidateMedian());
    }

    String targetText() {
        return timesBefore == 0 ? target.text(unit)
                : "<= " + timesBefore + " x before" + (target.kind() == Target.Kind.NONE ? "" : ", or " + target.text(unit));
    }

    String ratioText(String format, String none) {
        return Double.isFinite(ratio()) ? String.format(Locale.ROOT, format, ratio()) : none;
    }

    private static double median(List<Double> values) {
        double[] sorted = values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        if (sorted.length == 0) {
            return Double.NaN;
        }
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
