package org.lockstep.ensemble.tcp;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.PeerAddress;

/**
 * The address that a server states in its hello. A guest is authenticated for it, and dialed there if it cannot call
 * back.
 */
@NullMarked
final class AnnouncedAddress {
    /** A host name or an IP address. Anything else must stay out of log lines and DNS queries. */
    private static final Pattern HOST = Pattern.compile("[\\p{L}\\p{N}._:%-]+");

    private AnnouncedAddress() {}

    /** The address in the hello; empty if it is invalid. */
    static Optional<PeerAddress> of(Hello hello, Channel channel) {
        PeerAddress claimed = hello.address();
        InetAddress remote = Sockets.remoteIp(channel);
        if (remote == null || !HOST.matcher(claimed.host()).matches()) {
            return Optional.empty();
        }
        String host = isWildcard(claimed) ? remote.getHostAddress() : claimed.host();
        return Optional.of(new PeerAddress(hello.member().serverId(), host, claimed.port()));
    }

    static boolean isWildcard(PeerAddress address) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
        return literal != null && literal.isAnyLocalAddress();
    }
}
