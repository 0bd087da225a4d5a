package org.lockstep.bench.results;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Medians, ratios and verdicts of the comparison. */
class ScoreTest {
    @Test
    void medianOfOddAndEvenRoundsIgnoresTheOutlier() {
        Score row = row(Target.none(), new double[] {5, 1000, 6}, new double[] {1, 2, 3, 1000});
        assertEquals(6, row.baselineMedian());
        assertEquals(2.5, row.candidateMedian());
        assertEquals(2.5 / 6, row.ratio(), 1e-12);
    }

    @Test
    void throughputMustBeAtLeastSoManyTimes() {
        assertTrue(row(Target.ratioAtLeast(2.5), new double[] {100}, new double[] {250}).isMet());
        assertFalse(row(Target.ratioAtLeast(2.5), new double[] {100}, new double[] {249}).isMet());
    }

    @Test
    void latencyMustBeAtMostSoManyTimes() {
        assertTrue(row(Target.ratioAtMost(0.5), new double[] {100}, new double[] {50}).isMet());
        assertFalse(row(Target.ratioAtMost(0.5), new double[] {100}, new double[] {51}).isMet());
    }

    @Test
    void absoluteTargetLooksAtTheCandidateAlone() {
        assertTrue(row(Target.valueAtMost(60), new double[] {1}, new double[] {60}).isMet());
        assertFalse(row(Target.valueAtMost(60), new double[] {1000}, new double[] {61}).isMet());
    }

    @Test
    void rowThatWasNeverMeasuredIsNotMet() {
        assertFalse(new Score("get", "ops/s", Target.ratioAtLeast(1)).isMet());
    }

    @Test
    void markdownShowsBothSidesTheRatioAndTheVerdict() {
        assertEquals("| get, ops/s | 100 (90.0 .. 110) | 399 (398 .. 400) | 3.99 | >= 4.00 x | MISSED |",
                line(row(Target.ratioAtLeast(4), new double[] {100, 90, 110}, new double[] {400, 398, 399})));
        assertEquals("| get, ops/s | 1.50 | 60.0 | 40.00 | <= 60 ops/s | met |",
                line(row(Target.valueAtMost(60), new double[] {1.5}, new double[] {60})));
    }

    @Test
    void jsonKeepsTheLabelWhenTheTableHasAnotherTitle() {
        Score row = row(Target.none(), new double[] {1}, new double[] {2}).titled("reads");
        assertTrue(line(row).startsWith("| reads, ops/s |"), line(row));
        assertEquals("{\"label\":\"get\",\"unit\":\"ops/s\",\"baseline\":[1.0],\"candidate\":[2.0],\"ratio\":2.0000,"
                + "\"target\":\"-\",\"verdict\":\"-\"}", row.json());
    }

    private static String line(Score row) {
        return Tables.withTargets("A", "B", List.of(row)).lines().toList().get(2);
    }

    private static Score row(Target target, double[] baseline, double[] candidate) {
        Score row = new Score("get", "ops/s", target);
        for (double value : baseline) {
            row.add(true, value);
        }
        for (double value : candidate) {
            row.add(false, value);
        }
        return row;
    }
}
