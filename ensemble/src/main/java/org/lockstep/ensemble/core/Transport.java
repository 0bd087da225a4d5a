package org.lockstep.ensemble.core;

import java.util.List;
import java.util.UUID;

/**
 * Carries messages to the other servers: to each of them one connection at a time, on which messages arrive whole and in the
 * order in which they were sent, as long as it holds. What is under way when it breaks is lost; the core sends again what matters.
 *
 * <p><b>Threads.</b> One thread calls everything and is called back: the event loop that the transport was opened on. A callback
 * of {@link TransportListener} never comes from within a call to the transport, but for {@link #close}, which calls back no more.
 */
public interface Transport extends AutoCloseable {
    /** The most guests that a server accepts at once. A guest is a server that is not among {@link #setPeers} and connects by itself. */
    int GUESTS_MAX = 16;

    /**
     * Queues {@code message}; {@link #flush} sends what is queued. To a server that is not connected
     * it is dropped without a word. A message is shared with the caller until it is sent and must not change.
     *
     * <p>Of a row that is not on its way yet only the newest is kept, and it goes behind all data queued before it. When a peer
     * takes so little that the queue for it is full, its connection is closed: {@link TransportListener#onConnection} tells, and
     * {@link Message.Resume} goes on from what it has.
     *
     * @throws IllegalArgumentException for the own server id, for a {@link Message.Transfer}, which goes as a stream ({@link
     *     #openBulk}), and for a message that is larger than a frame may be
     */
    void send(int serverId, Message message);

    /** Writes what was queued for all peers: once a turn. */
    void flush();

    /**
     * These are the other servers from here on, in place of those that the transport was opened with. One that is no longer listed
     * keeps its connection, as a guest, and is not dialed again; one whose address is another is found there from the next connection on.
     */
    void setPeers(List<PeerAddress> peers);

    /** The ensemble's id is known from here on: it is checked on every connection, those that stand included. */
    void setEnsembleId(UUID ensembleId);

    /** The ensemble has reached this feature level: servers that cannot take part in it are refused from here on. */
    default void setFeatureLevel(int level) {}

    /**
     * This process is a live member of {@code view} from here on: what it sends to the other members in it may take a quicker
     * way, as long as it comes as {@link #send} promises, but that rows may overtake data. Told again with each view, and with the
     * first one that leaves this process out if it becomes standby.
     */
    default void beginView(ViewRecord view) {}

    /** See {@link Input.SteadyHeartbeat}. */
    default boolean needsSteadyHeartbeat() {
        return false;
    }

    /**
     * Begins a stream of bulk data to a server, on a connection of its own, so that slots and rows do not wait behind it.
     *
     * @param head says what the stream is, at most {@link BulkSender#HEAD_BYTES_MAX} bytes; it arrives before the first chunk
     */
    BulkSender openBulk(int serverId, byte[] head, BulkSender.Listener listener);

    /**
     * Sends a whole bulk stream at once on the connection for messages, which saves the round trips of a handshake. It arrives like
     * any other stream, but is never confirmed, and is lost if the connection breaks.
     *
     * @param chunk the stream's only chunk; empty for none
     * @return false if the stream is too large or the peer cannot take it this way; use {@link #openBulk} then
     */
    default boolean sendShortStream(int serverId, byte[] head, byte[] chunk) {
        return false;
    }

    /** Closes the door and all connections. No callback comes afterwards, not even for what this closes. Idempotent. */
    @Override
    void close();
}
