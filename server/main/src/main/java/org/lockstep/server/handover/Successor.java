package org.lockstep.server.handover;

import io.netty.channel.epoll.Epoll;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The new process's side of the conversation with the old one. */
@NullMarked
public final class Successor {
    private static final Logger LOG = LoggerFactory.getLogger(Successor.class);
    private static final long EXIT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long EXIT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Closeable lock;
    private final HandoverChannel channel;
    private final Message.Offer offer;

    private Successor(Closeable lock, HandoverChannel channel, Message.Offer offer) {
        this.lock = lock;
        this.channel = channel;
        this.offer = offer;
    }

    /** Finds the process that serves from {@code dataDir}. That changes nothing for it. */
    public static Successor connect(Path dataDir) throws HandoverException {
        if (!Epoll.isAvailable()) {
            throw HandoverException.unsupported("Netty's epoll library, which passes sockets, cannot be loaded");
        }
        HandoverDirectory directory = new HandoverDirectory(dataDir);
        try {
            if (directory.belongsToAnotherUser()) {
                throw HandoverException.failed(
                        directory.path() + " belongs to another user; restart the server as the user that runs it");
            }
            Closeable lock = directory.tryLock();
            if (lock == null) {
                throw HandoverException.failed("another restart of this server is in progress; wait for it to finish");
            }
            HandoverChannel channel = new HandoverChannel(directory.connect());
            long pid = ProcessHandle.current().pid();
            channel.send(new Message.Hello(HandoverFormat.OLDEST_VERSION, HandoverFormat.VERSION, pid));
            return new Successor(lock, channel, expect(Message.Offer.class, channel.receive()));
        } catch (IOException e) {
            LOG.debug("Cannot reach a server through {}", directory.path(), e);
            throw HandoverException.unsupported("no server that can hand over its clients runs on " + dataDir);
        }
    }

    private static <T extends Message> T expect(Class<T> type, Message message) throws HandoverException {
        if (type.isInstance(message)) {
            return type.cast(message);
        }
        throw HandoverException.unsupported(
                message instanceof Message.Refused refused
                        ? refused.reason()
                        : "the running server has sent an unexpected message");
    }

    public Message.Offer offer() {
        return offer;
    }

    /** Makes the old process stop, and returns when it has released the data directory or has died. */
    public void takeOver(StatusFile status, Inheritance inheritance)
            throws HandoverException, OutOfDescriptorsException {
        try {
            status.begin();
        } catch (IOException e) {
            throw HandoverException.failed("the status of the restart cannot be written: " + e);
        }
        try {
            channel.send(new Message.Begin());
            expect(Message.Accepted.class, channel.receive());
        } catch (IOException e) {
            throw HandoverException.unsupported("the running server has ended meanwhile");
        }
        inheritance.begin();
        try {
            receiveUntilReleased(inheritance);
        } catch (OutOfDescriptorsException e) {
            // This process could not open the data either. Closing frees a descriptor for the status file.
            closeQuietly(channel);
            throw e;
        } catch (IOException e) {
            // Each connection that has arrived is complete, and the log has all that its client was told.
            LOG.warn("Process {} has not finished the handover: {}", offer.pid(), e.getMessage());
            closeQuietly(channel);
            awaitExit();
        }
        Step.RELEASED.reached();
    }

    private void receiveUntilReleased(Inheritance inheritance) throws IOException {
        while (true) {
            switch (channel.receive()) {
                case Message.Listener listener -> inheritance.add(listener.listener());
                case Message.Client client -> inheritance.add(client.connection());
                case Message.Released released -> {
                    inheritance.countClosed(released.closedSessions());
                    return;
                }
                case Message.Hello _, Message.Refused _, Message.Offer _, Message.Begin _, Message.Accepted _ ->
                    throw new IOException("it has sent an unexpected message");
            }
        }
    }

    /** Waits until the old process has closed all its files and ports. Any thread may call this. */
    public void awaitExit() {
        long start = System.nanoTime();
        while (isRunning(offer.pid()) && System.nanoTime() - start < EXIT_WAIT_NANOS) {
            LockSupport.parkNanos(EXIT_CHECK_NANOS);
        }
    }

    /** Unlike {@link ProcessHandle#isAlive}, false for a process that only waits for its parent to notice its end. */
    public static boolean isRunning(long pid) {
        try {
            List<String> status = Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"));
            return !status.contains("Threads:\t1") || status.stream().noneMatch(line -> line.startsWith("State:\tZ"));
        } catch (IOException gone) {
            return false;
        }
    }

    /** Lets the next restart begin. */
    public void close() {
        closeQuietly(channel);
        closeQuietly(lock);
    }

    private static void closeQuietly(Closeable resource) {
        try {
            resource.close();
        } catch (IOException e) {
            LOG.debug("Cannot close {}", resource, e);
        }
    }
}
