package org.lockstep.compat.soak;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The series have 40 samples, like those of an hour's soak, with three faults between two samples. */
class SeriesTest {
    private static final int SAMPLES = 40;

    private static boolean levelsOff(Resource resource, int samples, IntToLongFunction value) {
        Series series = new Series();
        IntStream.range(0, samples).mapToLong(value).forEach(series::add);
        return series.levelsOff(resource.allowance());
    }

    @Test
    void warmUpSpikesAndSawteethAreNoLeaks() {
        assertTrue(levelsOff(Resource.NATIVE_KB, SAMPLES, i -> 10_000L * Math.min(i, 12)));
        assertTrue(levelsOff(Resource.DESCRIPTORS, SAMPLES, i -> i == 33 || i >= 38 ? 500 : 80 + i % 3));
        assertTrue(levelsOff(Resource.DISK_KB, SAMPLES, i -> 50_000 + i % 7 * 30_000));
    }

    @Test
    void oneLeakPerFaultIsFound() {
        for (Resource resource : List.of(Resource.DESCRIPTORS, Resource.THREADS, Resource.MAPS)) {
            assertFalse(levelsOff(resource, SAMPLES, i -> 100 + 3 * i + i % 4), resource::name);
        }
    }

    @Test
    void sixtyFourBytesPerRequestAreFound() {
        int requestsPerSample = 4000;
        assertFalse(levelsOff(Resource.HEAP_KB, SAMPLES, i -> 20_000 + 64L * requestsPerSample * i / 1024));
    }

    @Test
    void aLeakThatStartsLateIsFound() {
        assertFalse(levelsOff(Resource.THREADS, SAMPLES, i -> 40 + Math.max(0, i - 28)));
    }

    @Test
    void aFewSamplesProveNothing() {
        assertFalse(levelsOff(Resource.THREADS, 5, i -> 40));
    }
}
