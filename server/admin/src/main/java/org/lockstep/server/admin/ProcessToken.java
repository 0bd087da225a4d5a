package org.lockstep.server.admin;

import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/** Shows that a client port and an admin port lead to the same process. It is no secret. */
@NullMarked
public final class ProcessToken {
    public static final String HEADER = "Lockstep-Process";
    public static final String VALUE =
            Long.toHexString(ThreadLocalRandom.current().nextLong());

    private ProcessToken() {}
}
