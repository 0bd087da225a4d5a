package org.lockstep.wire.door;

import java.util.concurrent.atomic.AtomicLongArray;

/** How often one server has refused its clients since its start, by kind. For any thread. */
public final class Refusals {
    private final AtomicLongArray counts = new AtomicLongArray(Refusal.values().length);
    private final TlsHandshakeCounts tlsHandshakes = new TlsHandshakeCounts();

    public TlsHandshakeCounts tlsHandshakes() {
        return tlsHandshakes;
    }

    /** Counts one; returns {@code kind}, for the line in the {@link ClientLog}. */
    public Refusal add(Refusal kind) {
        counts.incrementAndGet(kind.ordinal());
        return kind;
    }

    public long count(Refusal kind) {
        return counts.get(kind.ordinal());
    }
}
