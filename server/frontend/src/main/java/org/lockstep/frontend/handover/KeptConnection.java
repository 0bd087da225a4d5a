package org.lockstep.frontend.handover;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.door.DetachedSocket;

/**
 * A connection on its way to the server's next process.
 *
 * @param client null if its handshake has yet to be handled
 */
@NullMarked
public record KeptConnection(
        DetachedSocket socket, @Nullable KeptClient client) {}
