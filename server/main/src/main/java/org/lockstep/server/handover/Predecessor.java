package org.lockstep.server.handover;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.wire.door.DetachedListener;
import org.lockstep.wire.door.DetachedSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The old process's part of a handover. It waits for new processes on a thread of its own, one at a time. */
@NullMarked
public final class Predecessor {
    private static final Logger LOG = LoggerFactory.getLogger(Predecessor.class);
    private static final long ACCEPT_RETRY_NANOS = 1_000_000_000;

    /** The running server. */
    public interface Server {
        Message.Offer offer(int version);

        /** Stops the server and releases its data directory. */
        void handOver(long successorPid, HandoverSink sink);

        /** Ends the process. {@code complete} is false if the new process has not taken everything. */
        void exit(boolean complete);
    }

    private final HandoverDirectory directory;
    private final Server server;
    /** Set by whichever comes first, a handover or an ordinary stop. */
    private final AtomicBoolean stopping = new AtomicBoolean();

    private @Nullable ServerSocketChannel listener;

    public Predecessor(Path dataDir, Server server) {
        this.directory = new HandoverDirectory(dataDir);
        this.server = server;
    }

    /** Begins to wait for a new process. The server runs just as well if that is impossible. */
    public synchronized void listen() {
        if (!Epoll.isAvailable() || stopping.get()) {
            return;
        }
        try {
            ServerSocketChannel opened = directory.listen();
            listener = opened;
            Thread thread = new Thread(() -> acceptAll(opened), "lockstep-handover");
            thread.setDaemon(true);
            thread.start();
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn(
                    "Cannot create a socket in {}, so restart --keep-clients will disconnect the clients: {}",
                    directory.path(),
                    e.toString());
        }
    }

    /** To be called before an ordinary stop. Returns false if a handover has begun, which will end the process. */
    public synchronized boolean tryStop() {
        if (!stopping.compareAndSet(false, true)) {
            return false;
        }
        if (listener != null) {
            try {
                listener.close();
                directory.delete();
            } catch (IOException e) {
                LOG.debug("Cannot remove {}", directory.path(), e);
            }
        }
        return true;
    }

    private void acceptAll(ServerSocketChannel opened) {
        while (opened.isOpen()) {
            try (SocketChannel socket = opened.accept()) {
                serve(socket);
            } catch (IOException e) {
                LOG.debug("Cannot accept a new process", e); // such as for lack of descriptors
                LockSupport.parkNanos(ACCEPT_RETRY_NANOS);
            }
        }
    }

    private void serve(SocketChannel socket) {
        try (HandoverChannel channel = new HandoverChannel(socket)) {
            if (channel.receive() instanceof Message.Hello hello && negotiate(channel, hello)) {
                handOver(channel, hello.pid());
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("A new process has given up before taking anything over", e);
        }
    }

    private boolean negotiate(HandoverChannel channel, Message.Hello hello) throws IOException {
        int version = Math.min(hello.newestVersion(), HandoverFormat.VERSION);
        if (version < Math.max(hello.oldestVersion(), HandoverFormat.OLDEST_VERSION)) {
            channel.send(new Message.Refused("the two releases have no handover format in common"));
            return false;
        }
        channel.send(server.offer(version));
        if (!(channel.receive() instanceof Message.Begin)) {
            return false;
        }
        if (!stopping.compareAndSet(false, true)) {
            channel.send(new Message.Refused("the running server is stopping"));
            return false;
        }
        return true;
    }

    /** Does not return. */
    private void handOver(HandoverChannel channel, long successorPid) {
        Sender sender = new Sender(channel);
        boolean complete = false;
        try {
            LOG.info("Handing the clients over to process {}", successorPid);
            sender.send(new Message.Accepted());
            Step.ACCEPTED.reached();
            server.handOver(successorPid, sender);
            sender.send(new Message.Released(sender.closedSessions));
            complete = !sender.failed;
        } catch (RuntimeException e) {
            LOG.error("The handover has failed", e);
        } finally {
            server.exit(complete);
        }
    }

    /** Once the new process is gone, this closes the sockets instead, so that their clients reconnect. */
    private static final class Sender implements HandoverSink {
        private final HandoverChannel channel;
        private boolean failed;
        private int closedSessions;

        Sender(HandoverChannel channel) {
            this.channel = channel;
        }

        @Override
        public void listeners(List<DetachedListener> listeners) {
            listeners.forEach(listener -> send(new Message.Listener(listener)));
            Step.LISTENERS_SENT.reached();
        }

        @Override
        public void connection(KeptConnection connection) {
            send(new Message.Client(connection));
        }

        @Override
        public void finished(int closed) {
            closedSessions = closed;
            Step.CONNECTIONS_SENT.reached();
        }

        void send(Message message) {
            try {
                if (!failed) {
                    channel.send(message);
                }
            } catch (IOException e) {
                failed = true;
                LOG.error("The new process has not taken the clients over ({}). Start this server again", e.toString());
            }
            FileDescriptor descriptor = HandoverFormat.descriptorOf(message);
            if (descriptor != null) {
                DetachedSocket.close(descriptor);
            }
        }
    }
}
