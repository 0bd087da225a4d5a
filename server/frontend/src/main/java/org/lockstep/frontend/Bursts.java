package org.lockstep.frontend;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.frontend.stats.SlowRequests;
import org.lockstep.frontend.stats.Traffic;
import org.lockstep.frontend.stats.TrafficCounts;
import org.lockstep.metrics.Meters;
import org.lockstep.wire.RequestType;

/**
 * Dates and measures the requests that arrive. A burst is what one read from a socket delivers. The clock is read once
 * per burst, not once per request.
 */
@NullMarked
final class Bursts {
    /** The length prefix, xid and opcode. */
    private static final int REQUEST_FRAMING_BYTES = 3 * Integer.BYTES;

    private final FrontendClock clock;
    private final ServerStats stats;
    private final SlowRequests slow;
    private final ClientActivity activity;
    private final Traffic traffic;
    private final Timer decodeTime;
    private boolean inBurst;
    private boolean hasWrites;

    Bursts(FrontendClock clock, ServerStats stats, SlowRequests slow, FrontendOptions options, MetricRegistry metrics) {
        this.clock = clock;
        this.stats = stats;
        this.slow = slow;
        this.activity = new ClientActivity(clock.nanos());
        this.traffic = new Traffic(options.topSamplesPerSecond(), clock.nanos());
        this.decodeTime = Meters.timer(metrics, "write.decode");
    }

    void setOptions(FrontendOptions options) {
        traffic.setSamplesPerSecond(options.topSamplesPerSecond());
        slow.setLimit(options.slowRequestMillis());
    }

    /** Counts a request. The first of a burst refreshes the clock. */
    void onRequest(Connection connection, int opcode, byte[] frame, int offset, int length) {
        stats.received();
        stats.pipeline().receivedBytes += REQUEST_FRAMING_BYTES + length;
        if (!inBurst) {
            inBurst = true;
            clock.refresh();
            activity.heard(connection, clock.nanos());
        }
        traffic.heard(connection.address, connection.sessionId(), opcode, frame, offset, length, clock.nanos());
        slow.begins(opcode, frame, offset, length);
        hasWrites |= RequestType.of(opcode).isOrdered();
    }

    /** Ends the current burst, if there is one. */
    void end(Connection connection) {
        if (hasWrites) {
            decodeTime.update(clock.exactNanos() - clock.nanos(), TimeUnit.NANOSECONDS);
        } else if (inBurst) {
            stats.pipeline().readBurstNanos.update(clock.exactNanos() - clock.nanos());
        }
        stats.pipeline().burstEnded(connection.queue.size(), connection.queue.bytes());
        if (inBurst) {
            slow.burstEnds(connection.channel.remoteAddress(), connection.sessionId(), clock.nanos());
        }
        inBurst = false;
        hasWrites = false;
    }

    void closed(Connection connection) {
        activity.closed(connection);
    }

    ClientActivity activity() {
        return activity;
    }

    TrafficCounts traffic() {
        clock.refresh();
        return traffic.counts(clock.nanos());
    }
}
