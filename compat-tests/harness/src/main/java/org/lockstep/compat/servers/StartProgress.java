package org.lockstep.compat.servers;

import org.jspecify.annotations.NullMarked;

/** An embedded server that can tell when its start is complete. It answers {@code srvr} a little earlier. */
@NullMarked
public interface StartProgress {
    boolean isStartComplete();
}
