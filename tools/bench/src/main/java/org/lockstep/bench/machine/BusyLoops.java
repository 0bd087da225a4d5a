package org.lockstep.bench.machine;

import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Background;

/** Threads that always want a processor, standing in for a machine's other work. */
@NullMarked
public final class BusyLoops {
    private volatile boolean stopped;

    public BusyLoops(int threads) {
        for (int i = 0; i < threads; i++) {
            Background.run("busy-loop", this::spin);
        }
    }

    public void stop() {
        stopped = true;
    }

    private void spin() {
        while (!stopped) {
            // No Thread.onSpinWait(): a hypervisor takes that as a cue to run something else.
        }
    }
}
