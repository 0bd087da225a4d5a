package org.lockstep.ensemble.tcp;

import java.util.regex.Pattern;
import org.lockstep.metrics.LogLimiter;
import org.slf4j.Logger;

/**
 * Log lines about what may go wrong many times a second: each kind once in ten seconds, then with the number of those left out.
 * Bounded: strangers cannot fill the heap. On the event loop.
 */
final class RateLimitedLog {
    private static final int KINDS_MAX = 256;
    /** Lines quote strangers: their tokens, certificates and refusals. None may begin a line of his own. */
    private static final Pattern UNFIT = Pattern.compile("[\\p{Cc}\\p{Cf}\\v]");

    private final LogLimiter limiter = new LogLimiter(1, KINDS_MAX);
    private final Logger log;

    RateLimitedLog(Logger log) {
        this.log = log;
    }

    /** Warns, unless a line of this {@code kind} was logged of late. */
    void warn(String kind, String line) {
        long suppressed = limiter.admit(kind, System.nanoTime());
        if (suppressed != LogLimiter.SUPPRESSED) {
            log.warn("{}{}", UNFIT.matcher(line).replaceAll("?"),
                    suppressed == 0 ? "" : " (and " + suppressed + " more like this)");
        }
    }
}
