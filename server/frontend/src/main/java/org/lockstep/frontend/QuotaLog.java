package org.lockstep.frontend;

import java.util.concurrent.TimeUnit;
import org.lockstep.metrics.LogLimiter;
import org.lockstep.state.tree.QuotaExcess;
import org.lockstep.state.tree.Quotas;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.RequestType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the quotas that this server's clients exceed, in ZooKeeper's words. The lines are limited for each quota, because a client
 * that exceeds one does so with every write.
 */
final class QuotaLog {
    private static final int QUOTAS_MAX = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(QuotaLog.class);

    private final LogLimiter limiter = new LogLimiter(1, QUOTAS_MAX);

    void note(QuotaExcess excess, long sessionId, RequestType type, long nowMillis) {
        String line = line(excess, sessionId, type, nowMillis);
        if (line != null) {
            LOG.warn(ClientText.inOneLine(line));
        }
    }

    static void noteCountedInPart() {
        LOG.warn("A quota from the live migration was counted only in part: {}", Quotas.COUNTED_IN_PART);
    }

    /** The line for the log; null while it is too soon for another one. */
    String line(QuotaExcess excess, long sessionId, RequestType type, long nowMillis) {
        long untold = limiter.admit(excess.path(), TimeUnit.MILLISECONDS.toNanos(nowMillis));
        if (untold == LogLimiter.SUPPRESSED) {
            return null;
        }
        String unit = excess.ofBytes() ? "bytes" : "count";
        String limit = (excess.hard() ? "hard " : "soft ") + (excess.ofBytes() ? "ByteLimit" : "CountLimit");
        return "Quota exceeded: " + excess.path() + " [current " + unit + "=" + excess.wanted() + ", " + limit + "="
                + excess.limit() + "] by session 0x" + Long.toHexString(sessionId) + " in " + type.label() + (excess.refused() ? ", refused" : "")
                + (untold == 0 ? "" : "; " + untold + " more times since the last such line");
    }
}
