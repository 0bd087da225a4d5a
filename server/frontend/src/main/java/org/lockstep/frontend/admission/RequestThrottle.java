package org.lockstep.frontend.admission;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.Refusal;

/** Limits the number of ordered requests in flight ({@code request_throttle_max_requests}). */
@NullMarked
final class RequestThrottle extends Gate implements Stage {
    private static final int STEPS_PER_REQUEST = 16;

    private final ThrottleConfig config;
    private final FrontendClock clock;
    private int inFlight;

    RequestThrottle(ThrottleConfig config, BackgroundTasks tasks, FrontendClock clock) {
        super(tasks, STEPS_PER_REQUEST);
        this.config = config;
        this.clock = clock;
    }

    @Override
    boolean isOpen() {
        return inFlight < config.requestsMax();
    }

    @Override
    public Outcome process(Request request) {
        if (config.requestsMax() == 0) {
            return Outcome.NEXT;
        }
        Connection connection = request.connection;
        // A client that closes its session may hang up at once, which would drop a waiting request.
        if (request.opcode() != OpCode.CLOSE_SESSION) {
            boolean wasWaiting = isWaiting(connection);
            if (!tryPass(connection)) {
                connection.pipelineStats().throttledRequests += wasWaiting ? 0 : 1;
                return Outcome.NOT_YET;
            }
            if (config.dropsLate() && isOlderThan(request, connection.session().timeoutMillis())) {
                request.close(Refusal.STALE, "its request has waited longer than the session timeout");
                return Outcome.DONE;
            }
        }
        request.holdsThrottlePermit = true;
        inFlight++;
        return Outcome.NEXT;
    }

    /** Whether the request has waited longer than {@code throttled_op_wait_time}. */
    boolean isTooOld(Request request) {
        return config.waitMillisMax() > 0 && isOlderThan(request, config.waitMillisMax());
    }

    private boolean isOlderThan(Request request, int millis) {
        return clock.nanos() - request.receivedNanos() > TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void release(Request request) {
        if (request.holdsThrottlePermit) {
            request.holdsThrottlePermit = false;
            inFlight--;
            signal();
        }
    }
}
