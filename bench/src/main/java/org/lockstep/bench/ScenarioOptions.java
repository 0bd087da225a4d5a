package org.lockstep.bench;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The options of the benchmarks that run only when named.
 *
 * @param turns which servers become the sick one: 1 and 2 are the followers, 3 is the leader
 * @param coldSeconds how long the single writer is measured on new servers
 * @param candidateOnly whether the baseline is left out
 * @param logs receives the servers' logs
 * @param scale multiplies the numbers of znodes and clients of the {@link SizeLoad}s and of {@link Growth}
 */
@NullMarked
record ScenarioOptions(
        List<Integer> turns,
        double coldSeconds,
        double overloadSeconds,
        boolean candidateOnly,
        @Nullable Path logs,
        double scale) {
    int scaled(int count) {
        return (int) Math.max(1, Math.round(count * scale));
    }
}
