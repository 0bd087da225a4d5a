package org.lockstep.bench.load;

import org.jspecify.annotations.NullMarked;

/** A second workload, on connections of its own, that is paced to a fixed share of all requests. */
@NullMarked
public final class MinorityLoad {
    private final Workload workload;
    private final Meter meter;
    private final int connections;
    private final int percent;
    private long sent;

    public MinorityLoad(Workload workload, Meter meter, int connections, int percent) {
        this.workload = workload;
        this.meter = meter;
        this.connections = connections;
        this.percent = percent;
    }

    Workload workload() {
        return workload;
    }

    public Meter meter() {
        return meter;
    }

    int connections() {
        return connections;
    }

    /** How many requests to send now, at most {@code room}, given the replies to the main workload so far. */
    int take(int room, long mainReplies) {
        int due = (int) Math.min(room, mainReplies * percent / (100 - percent) - sent);
        sent += due;
        return due;
    }
}
