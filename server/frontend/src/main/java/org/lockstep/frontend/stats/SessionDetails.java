package org.lockstep.frontend.stats;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What one server knows about a session.
 *
 * @param timeoutMillis 0 if it is unknown
 * @param serverId the server of its last handshake; 0 if that is unknown
 * @param host the IP address of that handshake; null if this process has not seen it
 * @param client null unless that handshake was with this process
 * @param end null while the session lives
 */
@NullMarked
public record SessionDetails(
        long id,
        int timeoutMillis,
        int serverId,
        @Nullable String host,
        int ephemeralCount,
        @Nullable Client client,
        @Nullable End end) {

    /**
     * @param users each as {@code scheme:name}, separated by commas
     * @param lastContactMillis the wall clock at its last request or ping; 0 if it has sent none since a handover
     */
    public record Client(int port, String users, long lastContactMillis, boolean isConnected, long watchCount) {}

    /**
     * @param timeMillis by the ensemble's clock
     * @param reason why it expired, which only the server that decided it knows; otherwise empty
     */
    public record End(long timeMillis, boolean isExpiry, String reason) {}

    public SessionDetails withEnd(End value) {
        return new SessionDetails(id, timeoutMillis, serverId, host, ephemeralCount, client, value);
    }
}
