package org.lockstep.bench.greedy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Target;

/** The lines of the comparison for one kind of greed. */
public final class GreedyScores {
    static final String READ_TAIL = "reads, p99";
    static final String WRITE_TAIL = "writes, p99";
    private static final int PERCENT = 99;
    private static final double MILLIS = 1e6;
    private static final double DUE_TOLERANCE = 0.15;

    /** The latencies of the two well-behaved clients. */
    public record Felt(Histogram reads, Histogram writes) {}

    private final Greed greed;
    private final List<Score> always = new ArrayList<>();
    private final List<Score> rare = new ArrayList<>();
    private final Score readTail;
    private final Score readMax;
    private final Score writeTail;
    private final Score writeMax;
    private final List<Score> rates;
    private final Score lost;
    private final Score died;
    private final Score hung;
    private final Score unprepared;
    private final Score offPace;

    public GreedyScores(Greed greed) {
        this.greed = greed;
        readTail = row(always, READ_TAIL, "ms", Target.ratioAtMost(1.0 / 3)).orTimesBefore(2);
        readMax = row(always, "reads, max", "ms", Target.none());
        writeTail = row(always, WRITE_TAIL, "ms", Target.ratioAtMost(1.0 / 3)).orTimesBefore(2);
        writeMax = row(always, "writes, max", "ms", Target.none());
        String kind = greed.word() + ": ";
        lost = row(always, "reader and writer lost", "connections", Target.valueAtMost(0))
                .titled(kind + "the reader or writer lost its connection");
        rates = List.of(row(always, "the ten offered", "ops/s", Target.none()).titled(kind + "greedy requests sent"),
                row(always, "the ten were served", "ops/s", Target.none()).titled(kind + "greedy requests served"),
                row(rare, "the ten were refused", "ops/s", Target.none()).titled(kind + "greedy requests rejected"));
        died = row(rare, "a server DIED", "times", Target.valueAtMost(0)).titled(kind + "a server crashed");
        hung = row(rare, "a server HUNG", "times", Target.valueAtMost(0)).titled(kind + "a server hung");
        offPace = row(rare, "NOT COMPARABLE as the ten did not keep their pace", "times", Target.valueAtMost(0))
                .titled(kind + "not comparable, because the greedy clients missed their rate by more than 15 %");
        unprepared = row(rare, "NOT MEASURED as the ten could not prepare", "times", Target.valueAtMost(0))
                .titled(kind + "not measured, because the greedy clients could not set up");
    }

    private Score row(List<Score> rows, String what, String unit, Target target) {
        Score row = new Score(greed.word() + ": " + what, unit, target);
        rows.add(row);
        return row;
    }

    public void addLatencies(boolean isBaseline, Felt before, Felt during) {
        add(isBaseline, readTail, readMax, before.reads(), during.reads());
        add(isBaseline, writeTail, writeMax, before.writes(), during.writes());
    }

    private static void add(boolean isBaseline, Score tail, Score max, Histogram before, Histogram during) {
        tail.add(isBaseline, during.getValueAtPercentile(PERCENT) / MILLIS, before.getValueAtPercentile(PERCENT) / MILLIS);
        max.add(isBaseline, during.getMaxValue() / MILLIS, before.getMaxValue() / MILLIS);
    }

    /** @param counts as of {@link GreedyProcess#counts} */
    void addRates(boolean isBaseline, long[] counts, double seconds) {
        double due = GreedyProcess.CLIENTS * greed.due(seconds);
        offPace.count(isBaseline, due > 0 && Math.abs(counts[0] - due) > DUE_TOLERANCE * due ? 1 : 0);
        for (int i = 0; i < counts.length; i++) {
            rates.get(i).add(isBaseline, counts[i] / seconds);
        }
    }

    public void addOutcome(boolean isBaseline, boolean measured, int lostConnections, boolean alive, boolean calm) {
        unprepared.count(isBaseline, measured ? 0 : 1);
        lost.count(isBaseline, lostConnections);
        died.count(isBaseline, alive ? 0 : 1);
        hung.count(isBaseline, alive && !calm ? 1 : 0);
    }

    public List<Score> rows() {
        return Stream.concat(always.stream(), rare.stream().filter(row -> row.baselineMedian() > 0 || row.candidateMedian() > 0))
                .toList();
    }
}
