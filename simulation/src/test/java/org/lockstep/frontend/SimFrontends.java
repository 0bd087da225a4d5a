package org.lockstep.frontend;

import com.codahale.metrics.MetricRegistry;
import io.netty.channel.EventLoop;
import java.util.SplittableRandom;
import org.lockstep.frontend.config.AuthRules;
import org.lockstep.frontend.config.ClientLimits;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.frontend.config.SessionPasswords;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.loop.MainLoop;

/** Front ends that know nothing of the JVM they run in: neither its clocks nor its heap. */
public final class SimFrontends {
    public static final int TICK_MILLIS = 200;
    public static final int SYNC_LIMIT_MILLIS = 10_000;
    private static final int TIMEOUT_MILLIS_MIN = 2_000;
    private static final int TIMEOUT_MILLIS_MAX = 30_000;
    private static final int HANDSHAKE_MILLIS = 4_000;
    private static final int SLOW_REQUEST_MILLIS = 1_000;
    private static final long BYTES_MAX = 1 << 20;

    /** The memory for all clients' unread output, and for their watches. */
    public record Budgets(long outputBytes, long watchBytes) {
        public static final Budgets AMPLE = new Budgets(BYTES_MAX, 4 * BYTES_MAX);
    }

    private SimFrontends() {}

    /** @param tight whether one read that waits is enough to have connections paused */
    public static Frontend open(int serverId, EventLoop loop, MainLoop clocks, RequestOrder order, LostWrites lostWrites,
            boolean tight, Budgets budgets) {
        ClientLimits limits = ClientLimits.of(64, 1000, budgets.watchBytes(), 4 * BYTES_MAX).withEventReplay(true, false);
        FrontendOptions options = new FrontendOptions(serverId, TICK_MILLIS, TIMEOUT_MILLIS_MIN, TIMEOUT_MILLIS_MAX, 0, 0,
                HANDSHAKE_MILLIS, true, "SHA1", null, false, limits, AuthRules.NONE, 0, SLOW_REQUEST_MILLIS,
                SessionPasswords.ZOOKEEPERS.drawingFrom(new SplittableRandom(clocks.nanoTime())), ThrottleConfig.OFF, SYNC_LIMIT_MILLIS);
        return new Frontend(loop, order, options, lostWrites, new MetricRegistry(),
                new FrontendClock(clocks::nanoTime, clocks::timeMillis), budgets.outputBytes(), tight ? 1 : BYTES_MAX);
    }

    /** When {@code frontend} believes that its last request has come. */
    public static long burstNanos(Frontend frontend) {
        return frontend.clock().nanos();
    }
}
