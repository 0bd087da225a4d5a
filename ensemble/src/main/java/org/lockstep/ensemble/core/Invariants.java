package org.lockstep.ensemble.core;

import org.jspecify.annotations.NullMarked;

/**
 * Checks that stay on in production. A failed one ends the process, before a bug can reach the disk or a client.
 *
 * <p>Check only what the protocol guarantees about this member's own state. Late and repeated messages, older releases
 * and lost disks are normal. A check that holds allocates nothing, as long as its arguments already exist.
 */
@NullMarked
public final class Invariants {
    private Invariants() {}

    /** @param violation what is wrong otherwise, with a {@code %s} for each value */
    public static void check(boolean holds, String violation, long first, long second) {
        if (!holds) {
            fail(violation, first, second);
        }
    }

    /** The same for objects. */
    public static void check(boolean holds, String violation, Object first, Object second) {
        if (!holds) {
            fail(violation, first, second);
        }
    }

    private static void fail(String violation, Object first, Object second) {
        throw new IllegalStateException(
                "a bug has broken an invariant of the replication protocol: " + violation.formatted(first, second));
    }
}
