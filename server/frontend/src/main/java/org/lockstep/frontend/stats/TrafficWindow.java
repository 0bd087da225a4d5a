package org.lockstep.frontend.stats;

import org.lockstep.metrics.HeavyHitters;

/** What was counted since a moment. Together the keys take less than a megabyte, whatever clients send. */
final class TrafficWindow {
    /** A path counts for itself and for each node above it. */
    private static final int PATHS_MAX = 2048;
    private static final int CLIENTS_MAX = 512;
    private static final int OPERATIONS_MAX = 64;

    final HeavyHitters paths = new HeavyHitters(PATHS_MAX);
    final HeavyHitters sessions = new HeavyHitters(CLIENTS_MAX);
    final HeavyHitters addresses = new HeavyHitters(CLIENTS_MAX);
    final HeavyHitters operations = new HeavyHitters(OPERATIONS_MAX);
    long requests;
    long beganNanos;

    TrafficWindow(long nowNanos) {
        beganNanos = nowNanos;
    }

    void begin(long nowNanos) {
        paths.clear();
        sessions.clear();
        addresses.clear();
        operations.clear();
        requests = 0;
        beganNanos = nowNanos;
    }
}
