package org.lockstep.wire.door;

import io.netty.channel.unix.FileDescriptor;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The listening sockets of an earlier process, which a {@link ClientDoor} uses instead of binding new ones. They accept
 * nothing until {@link #startAccepting}, so that new clients wait for the server instead of being turned away.
 * Thread-safe.
 */
@NullMarked
public final class InheritedListeners {
    private final List<DetachedListener> unused = new ArrayList<>();
    private final CompletableFuture<Boolean> accepting = new CompletableFuture<>();

    public synchronized void add(DetachedListener listener) {
        unused.add(listener);
    }

    /** Removes the listener that was configured with this address, if there is one. */
    synchronized @Nullable FileDescriptor take(InetSocketAddress address) {
        for (int i = 0; i < unused.size(); i++) {
            if (unused.get(i).address().equals(address)) {
                return unused.remove(i).descriptor();
            }
        }
        return null;
    }

    public void startAccepting() {
        accepting.complete(true);
    }

    /** Lets no new client wait any longer. A listener that no door has taken yet is closed, and will be bound anew. */
    public synchronized void stopQueueing() {
        unused.forEach(listener -> DetachedSocket.close(listener.descriptor()));
        unused.clear();
        startAccepting();
    }

    void whenAccepting(Runnable task) {
        accepting.thenRun(task);
    }
}
