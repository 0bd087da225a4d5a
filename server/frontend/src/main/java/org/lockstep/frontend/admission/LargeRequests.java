package org.lockstep.frontend.admission;

import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.wire.door.Refusal;

/** Limits the total size of unanswered large requests ({@code largeRequestMaxBytes}). */
@NullMarked
final class LargeRequests implements Stage {
    private static final int HEADER_BYTES = 8;

    private final ThrottleConfig config;
    private long bytes;

    LargeRequests(ThrottleConfig config) {
        this.config = config;
    }

    @Override
    public Outcome process(Request request) {
        int frameBytes = HEADER_BYTES + request.length();
        if (config.largeBytes() == 0 || frameBytes <= config.largeBytes()) {
            return Outcome.NEXT;
        }
        if (bytes + frameBytes > config.largeBytesMax()) {
            request.close(
                    Refusal.LARGE_REQUEST, "its request would take the requests in flight above largeRequestMaxBytes");
            return Outcome.DONE;
        }
        request.largeRequestBytes = frameBytes;
        bytes += frameBytes;
        return Outcome.NEXT;
    }

    void release(Request request) {
        bytes -= request.largeRequestBytes;
        request.largeRequestBytes = 0;
    }
}
