package org.lockstep.bench;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The options of the three-server scenarios.
 *
 * @param turns which servers become the sick one: 1 and 2 are the followers, 3 is the leader
 * @param coldSeconds how long the single writer is measured on new servers
 * @param candidateOnly whether the baseline is left out
 * @param logs receives the servers' logs
 */
@NullMarked
record ScenarioOptions(
        List<Integer> turns,
        double coldSeconds,
        double overloadSeconds,
        boolean candidateOnly,
        @Nullable Path logs) {}
