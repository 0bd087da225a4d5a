package org.lockstep.server;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import jnr.ffi.LibraryLoader;
import jnr.ffi.annotations.Out;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks Linux how much of a socket's output its peer has not acknowledged. Netty does not offer that. */
@NullMarked
public final class SendQueue {
    private static final Logger LOG = LoggerFactory.getLogger(SendQueue.class);
    private static final long SIOCOUTQ = 0x5411;
    private static final AtomicBoolean LOADING = new AtomicBoolean();

    private static volatile @Nullable Sockets sockets;

    /** The C library's call; public because a proxy is made of it. */
    public interface Sockets {
        int ioctl(int descriptor, long request, @Out int[] result);
    }

    private SendQueue() {}

    /** Returns 0 if it is unknown, as on other systems and for a moment after the first call. */
    static long bytes(Channel channel) {
        if (!(channel instanceof EpollSocketChannel socket)) {
            return 0;
        }
        Sockets library = sockets;
        if (library == null) {
            loadInBackground();
            return 0;
        }
        int[] bytes = new int[1];
        return library.ioctl(socket.fd().intValue(), SIOCOUTQ, bytes) == 0 ? bytes[0] : 0;
    }

    /** Generating the binding would stall the event loop, and most servers never need it. */
    private static void loadInBackground() {
        if (LOADING.compareAndSet(false, true)) {
            Thread thread = new Thread(SendQueue::load, "lockstep-send-queue");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private static void load() {
        try {
            sockets = LibraryLoader.create(Sockets.class).load("c");
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("Cannot query the send queues of sockets", e);
        }
    }
}
