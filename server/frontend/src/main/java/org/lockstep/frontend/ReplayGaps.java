package org.lockstep.frontend;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.state.watches.EventReplay;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;

/** Counts and logs the clients that have missed more events than a replay sends. */
@NullMarked
final class ReplayGaps {
    private static final ClientLog LOG = ClientLog.of(ReplayGaps.class);

    private final BooleanSupplier expires;
    private final LongConsumer expireSession;
    private final Counter count;

    /** @param expires whether {@code expireOnEventGap} is set */
    ReplayGaps(BooleanSupplier expires, LongConsumer expireSession, MetricRegistry metrics) {
        this.count = metrics.counter("journal.gaps");
        this.expires = expires;
        this.expireSession = expireSession;
    }

    /** Nothing is logged, because without replays every reconnect is a gap. */
    void countWithoutReplay() {
        count.inc();
    }

    void report(Connection connection, EventReplay replay) {
        count.inc();
        LOG.warn(
                "Session 0x{} from {} may have missed watch events: {}",
                Long.toHexString(connection.sessionId()),
                connection.channel.remoteAddress(),
                replay.isTruncated()
                        ? "a replay sends only the newest " + ReplayStage.EVENTS_MAX + "; its client should reload"
                                + " what it watches"
                        : "the event journal no longer reaches back to zxid 0x" + Long.toHexString(replay.afterZxid())
                                + "; raise eventJournalBytes");
    }

    /** Returns true if it has reported the gap, closed the connection and asked for the session's expiry. */
    boolean expireIfConfigured(Connection connection, EventReplay replay) {
        if (!expires.getAsBoolean() || connection.session().isReadOnly()) {
            return false;
        }
        report(connection, replay);
        expireSession.accept(connection.sessionId());
        connection.close(Refusal.SESSION_GONE, "its session is being expired because of expireOnEventGap");
        return true;
    }
}
