package org.lockstep.bench.small;

import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Choice;

/** The limits of one server's container. */
@NullMarked
public enum Pod implements Choice {
    BITNAMI(0.375, "375 millicores, 384 MiB and a fixed heap of 1024 MB, as in Bitnami's chart"),
    QUARTER_CORE(0.25, "250 millicores"),
    HALF_CORE(0.5, "500 millicores"),
    ONE_CORE(1, "1,000 millicores");

    private final double cores;
    private final String description;

    Pod(double cores, String description) {
        this.cores = cores;
        this.description = description;
    }

    double cores() {
        return cores;
    }

    public String description() {
        return description;
    }
}
