package org.lockstep.ensemble.sim;

import java.util.List;

/** A release, with the highest feature level and peer protocol version that it knows. */
public record Release(String name, int level, int protocolVersion) {
    /**
     * This build and what can run beside it, newest first. The first entry describes this build. {@link
     * LevelPlan} derives the seeds' shares from this list.
     */
    public static final List<Release> ALL = List.of(
            new Release("0.10.0", 9, 10), new Release("0.9.0", 8, 9), new Release("0.9.0 with featureLevel=7", 7, 9));
}
