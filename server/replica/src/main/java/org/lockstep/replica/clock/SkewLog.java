package org.lockstep.replica.clock;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs when this server's wall clock leaves the ensemble's time, and when it returns. */
@NullMarked
public final class SkewLog {
    /** From this skew on, a clock counts as wrong. */
    public static final long WRONG_MILLIS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(SkewLog.class);
    /** While servers start, or their clocks are corrected together, a right clock can be outvoted for a moment. */
    private static final long SETTLE_MICROS = 1_500_000;

    private long loggedMillis;
    private boolean changing;
    private long changingSince;

    /** For example {@code 120.0 s behind the ensemble's time}. */
    public static String describe(long skewMillis) {
        return String.format(
                Locale.ROOT,
                "%.1f s %s the ensemble's time",
                Math.abs(skewMillis) / 1000.0,
                skewMillis < 0 ? "behind" : "ahead of");
    }

    void check(long skewMillis, boolean agreed, long nowMicros) {
        boolean wrong = Math.abs(skewMillis) >= (loggedMillis == 0 ? WRONG_MILLIS : WRONG_MILLIS / 2);
        long current = wrong ? skewMillis : 0;
        // A drifting clock is logged again only when its skew has grown by half.
        if (Math.abs(current - loggedMillis) <= Math.abs(loggedMillis) / 2) {
            changing = false;
        } else if (!changing) {
            changing = true;
            changingSince = nowMicros;
        } else if (nowMicros - changingSince >= SETTLE_MICROS) {
            changing = false;
            loggedMillis = current;
            log(current, agreed);
        }
    }

    private static void log(long skewMillis, boolean agreed) {
        if (skewMillis == 0) {
            LOG.info("This server's clock agrees with the ensemble's time again");
        } else if (agreed) {
            LOG.warn(
                    "This server's clock is {}, which znodes and TTLs use instead. Check NTP on this machine",
                    describe(skewMillis));
        } else {
            LOG.warn(
                    "This server's clock is {}, but too few voters agree to tell which is right, so znode times may be"
                            + " wrong. Check NTP on all machines, and start the missing voters",
                    describe(skewMillis));
        }
    }
}
