package org.lockstep.server;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.LibC;
import org.lockstep.metrics.OptionalFacility;

/** Asks Linux how much of a socket's output its peer has not acknowledged. Netty does not offer that. */
@NullMarked
public final class SendQueue {
    private static final int NO_SOCKET = -1;
    private static final long NOT_LOADED_BYTES = Integer.MAX_VALUE;
    private static final Thread LOADER = new Thread(SendQueue::load, "lockstep-send-queue");
    private static final AtomicBoolean STARTED = new AtomicBoolean();
    private static final int LOAD_MILLIS_MAX = 2000;

    private static volatile boolean loaded;

    private SendQueue() {}

    /**
     * Returns a large number for a moment after the first call, because linking the function would stall the event
     * loop. Returns 0 on systems that cannot tell.
     */
    static long bytes(Channel channel) {
        if (!(channel instanceof EpollSocketChannel socket)) {
            return 0;
        }
        if (!loaded) {
            if (STARTED.compareAndSet(false, true)) {
                LOADER.setDaemon(true);
                LOADER.start();
            }
            return NOT_LOADED_BYTES;
        }
        try {
            return LibC.unacknowledgedBytes(socket.fd().intValue());
        } catch (IOException e) {
            if (socket.isOpen()) {
                OptionalFacility.SEND_QUEUE.reportFailure(String.valueOf(e.getMessage()));
            }
            return 0;
        }
    }

    /** Waits for the binding, if it is being loaded. */
    static void awaitLoaded() {
        try {
            LOADER.join(LOAD_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void load() {
        try {
            LibC.unacknowledgedBytes(NO_SOCKET);
        } catch (IOException expected) {
            // The call has linked the function. If it could not, the next one reports that.
        }
        loaded = true;
    }
}
