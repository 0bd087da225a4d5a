package org.lockstep.frontend.connection;

import io.netty.util.internal.PlatformDependent;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.lockstep.wire.MemoryShare;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;

/**
 * Bounds what waits in this server for clients that do not read: for each, and for all together. Answers are held back at their
 * source, by reading no more requests; watch events cannot be, so clients must go, and first the one that most waits for. As one
 * request can cause any number of events, this is looked at with each. Belongs to the event loop.
 */
public final class UnreadOutput {
    private static final ClientLog LOG = ClientLog.of(UnreadOutput.class);
    public static final long OF_ONE_BYTES_MAX = 64L << 20;
    /** So much less is left when clients had to go, or the next event would send the next. */
    private static final int RELIEF_SHARE = 8;
    private static final int NEARLY_EMPTY_PARTS = 8;

    private final Collection<Connection> connections;
    private final long ofAllBytesMax;
    private final Runnable beforeEarlyFlush;
    /** As each connection was when last looked at: clients may have read since. */
    private long totalBytes;

    /** @param connections all that are open; not changed here */
    public UnreadOutput(Collection<Connection> connections, long ofAllBytesMax, Runnable beforeEarlyFlush) {
        this.connections = connections;
        this.ofAllBytesMax = ofAllBytesMax;
        this.beforeEarlyFlush = beforeEarlyFlush;
    }

    /** The bound over all clients that suits this JVM, in bytes. */
    public static long bytesMaxOfThisJvm() {
        return MemoryShare.OUTPUT.ofDirect(PlatformDependent.maxDirectMemory());
    }

    /** Output was gathered for {@code connection}: ends it, or others, if that is too much. */
    public void check(Connection connection) {
        note(connection);
        if (connection.unreadBytes > OF_ONE_BYTES_MAX) {
            drop(connection, "more than the limit of " + OF_ONE_BYTES_MAX + " for one client");
        }
        if (totalBytes > ofAllBytesMax) {
            relieve();
        }
    }

    /**
     * As {@link #check}, for an event, whose flush may be far off. If memory is short, a connection with more than its share is flushed
     * now, so that no client is dropped for output that it could not have read.
     */
    void checkEvent(Connection connection) {
        long halfBytes = ofAllBytesMax / 2;
        // A full socket is left alone: if it drained, its waiting requests would run in the middle of the event.
        if (totalBytes > halfBytes && connection.channel.outputMemoryBytes() * connections.size() > halfBytes
                && connection.channel.isWritable()) {
            beforeEarlyFlush.run();
            connection.channel.flush();
        }
        check(connection);
    }

    /** The connection is closed: nothing waits for it any more. */
    public void closed(Connection connection) {
        totalBytes -= connection.unreadBytes;
        connection.unreadBytes = 0;
    }

    /** The unsent output, as of each connection's last check. */
    public long usedBytes() {
        return totalBytes;
    }

    /** Brings {@link #usedBytes} up to date. */
    public void refresh() {
        connections.forEach(this::note);
    }

    /** Large replies may fill half of the limit. The rest is for output that cannot wait. */
    boolean hasRoomForLargeReply() {
        if (totalBytes >= ofAllBytesMax / 2) {
            refresh();
        }
        return totalBytes < ofAllBytesMax / 2;
    }

    boolean isNearlyEmpty() {
        return totalBytes < ofAllBytesMax / NEARLY_EMPTY_PARTS;
    }

    StalledReaders watchReaders() {
        return new StalledReaders(connections);
    }

    /** Stalled clients may keep half of the room for large replies. The rest is freed as the others read. */
    void makeRoomForLargeReplies(StalledReaders readers) {
        List<Connection> stalled = readers.stalled(ofAllBytesMax / 4);
        long stalledBytes = stalled.stream().mapToLong(connection -> connection.unreadBytes).sum();
        dropLargest(stalled, totalBytes - stalledBytes + ofAllBytesMax / 4,
                "and the replies of other clients are waiting for that memory");
    }

    private void note(Connection connection) {
        long bytes = connection.channel.outputMemoryBytes();
        totalBytes += bytes - connection.unreadBytes;
        connection.unreadBytes = bytes;
    }

    private void relieve() {
        refresh();
        if (totalBytes > ofAllBytesMax) {
            dropLargest(connections, ofAllBytesMax - ofAllBytesMax / RELIEF_SHARE,
                    "the most of any client; all clients together have " + totalBytes + " queued, and the limit is " + ofAllBytesMax);
        }
    }

    private void dropLargest(Collection<Connection> candidates, long remainingBytes, String why) {
        List<Connection> largestFirst = candidates.stream()
                .sorted(Comparator.comparingLong((Connection connection) -> connection.unreadBytes).reversed()).toList();
        for (Connection connection : largestFirst) {
            if (totalBytes <= remainingBytes) {
                return;
            }
            drop(connection, why);
        }
    }

    private void drop(Connection connection, String why) {
        LOG.warn(connection.channel.refused(Refusal.UNREAD_OUTPUT),
                "Closing {}: the client is not reading, and {} bytes are queued for it, {}",
                connection.describe(), connection.unreadBytes, why);
        connection.channel.abort();
        closed(connection);
    }
}
