package org.lockstep.wire.door;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Counts the TLS handshakes on all client ports of one server. Thread-safe. */
@NullMarked
public final class TlsHandshakeCounts {
    final AtomicLong outstanding = new AtomicLong();
    final AtomicLong rejected = new AtomicLong();

    /** Handshakes that are queued or in progress. */
    public long outstanding() {
        return outstanding.get();
    }

    /** Connections that were closed because their address had too many unfinished handshakes. */
    public long rejected() {
        return rejected.get();
    }
}
