package org.lockstep.ensemble.sim;

import java.util.List;

/** A release, with the highest feature level and peer protocol version that it knows. */
public record Release(String name, int level, int protocolVersion) {
    /**
     * Every release that raised the level or the version, newest first. The first entry describes this build. {@link
     * LevelPlan} derives the seeds' shares from this list.
     */
    public static final List<Release> ALL = List.of(
            new Release("0.10.0", 9, 10),
            new Release("0.9.0", 8, 9),
            new Release("0.8.0", 7, 8),
            new Release("0.7.0", 6, 7),
            new Release("0.6.0", 5, 6),
            new Release("0.5.0", 4, 5),
            new Release("0.4.0", 3, 4),
            new Release("75ac7951", 2, 3),
            new Release("c6746b5c", 1, 2));
}
