package org.lockstep.replica.sim;

import java.io.IOException;
import java.util.SplittableRandom;

/** Which of the things that the real log asks of its files fail. Drawn from the seed, apart from everything else. */
final class IoErrors {
    /** For what is asked for so much less often than a write to the tail. */
    private static final int SELDOM = 10;

    private final SplittableRandom random;
    private final int oneIn;
    private boolean over;
    private boolean heard;
    private boolean nextFlushFails;

    /** Half of all runs have none. */
    IoErrors(SplittableRandom random) {
        this.random = random;
        this.oneIn = random.nextBoolean() ? 0 : 50 + random.nextInt(1000);
    }

    private boolean strikes(int one) {
        return !over && oneIn > 0 && random.nextInt(Math.max(2, one)) == 0;
    }

    /** Whether the next flush of the tail fails. More likely than a failed write, because its effects are harder to recover from. */
    boolean failsFlush() {
        boolean fails = nextFlushFails || strikes(oneIn / SELDOM);
        nextFlushFails = false;
        return fails;
    }

    void failNextFlush() {
        nextFlushFails = true;
    }

    /** Whether the next write to the tail fails. */
    boolean failsOften() {
        return strikes(oneIn);
    }

    /** As {@link #failsOften}, of a commit to the main log, or a read at the start. */
    boolean failsSeldom() {
        return strikes(oneIn / SELDOM);
    }

    /** What the log is told. */
    IOException error() {
        heard = true;
        return new IOException(random.nextBoolean() ? "Input/output error" : "No space left on device");
    }

    /** Whether the log was told of one since the last call. */
    boolean takeHeard() {
        boolean was = heard;
        heard = false;
        return was;
    }

    SplittableRandom random() {
        return random;
    }

    /** From here on everything goes well. */
    void end() {
        over = true;
    }
}
