package org.lockstep.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ZipfTest {
    @Test
    void eachTenfoldStepInPopularityGetsAboutTheSameShare() {
        int samples = 200_000;
        int[] counts = new int[10_000];
        Zipf zipf = new Zipf(counts.length);
        for (int i = 0; i < samples; i++) {
            counts[zipf.key(i / (double) samples)]++;
        }
        Arrays.sort(counts);
        for (int top = 10; top <= counts.length; top *= 10) {
            int requests =
                    Arrays.stream(counts, counts.length - top, counts.length).sum();
            assertEquals(Math.log10(top) / 4, requests / (double) samples, 0.03, "the top " + top);
        }
    }
}
