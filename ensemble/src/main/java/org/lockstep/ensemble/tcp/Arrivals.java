package org.lockstep.ensemble.tcp;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The connections to the peer port that have not completed the handshake. Their number is limited, because they use
 * the file descriptors that are reserved for storage and peers. A new one displaces the oldest from the address that
 * has the most, so idle connections cannot keep a server out. Runs on the event loop.
 */
@NullMarked
final class Arrivals {
    static final int MAX = 64;

    /** Oldest first. */
    private final Map<Channel, @Nullable InetAddress> addresses = new LinkedHashMap<>();

    /** Adds a connection. Returns one that the caller must close to stay within the limit, or null. */
    @Nullable
    Channel add(Channel channel) {
        addresses.put(channel, Sockets.remoteIp(channel));
        channel.closeFuture().addListener(closed -> remove(channel));
        return addresses.size() > MAX ? oldestOfBusiestAddress() : null;
    }

    private Channel oldestOfBusiestAddress() {
        Map<@Nullable InetAddress, Integer> counts = new HashMap<>();
        addresses.values().forEach(address -> counts.merge(address, 1, Integer::sum));
        Channel oldest = Collections.max(
                        addresses.entrySet(),
                        Map.Entry.comparingByValue((a, b) -> counts.getOrDefault(a, 0) - counts.getOrDefault(b, 0)))
                .getKey();
        remove(oldest);
        return oldest;
    }

    void remove(Channel channel) {
        addresses.remove(channel);
    }

    void closeAll() {
        List.copyOf(addresses.keySet()).forEach(Channel::close);
    }
}
