package org.lockstep.server.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.NullMarked;

/**
 * Where an HTTP request comes from, and how.
 *
 * @param isOwnHost whether the caller runs on the server's host
 * @param isEncrypted whether it uses HTTPS
 * @param hasCertificate whether it has presented a certificate that the port trusts
 * @param hostName the name or address by which it calls the server, without the port; empty if it gives none
 */
@NullMarked
record Origin(InetAddress address, boolean isOwnHost, boolean isEncrypted, boolean hasCertificate, String hostName) {
    /**
     * A proxy on this host speaks for others. An HTTP proxy says so in a header. A service mesh's sidecar, and the port
     * forwarder of a rootless container, connect from the host's address, or from one such as 127.0.0.6. So the host's
     * address counts only on a port that listens on nothing else, where a local caller has no choice.
     */
    static Origin of(Channel channel, HttpHeaders headers, boolean isOnlyAddress) {
        InetAddress from = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        InetAddress bound = ((InetSocketAddress) channel.parent().localAddress()).getAddress();
        boolean isForwarded = headers.contains("Forwarded") || headers.contains("X-Forwarded-For");
        boolean isLoopback = from.equals(NetUtil.LOCALHOST4) || from.equals(NetUtil.LOCALHOST6);
        boolean isOwnHost = !isForwarded && (isLoopback || isOnlyAddress && from.equals(bound));
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        String hostName = headers.get("Host", "").replaceFirst(":\\d*$", "");
        return new Origin(from, isOwnHost, tls != null, tls != null && hasCertificate(tls), hostName);
    }

    private static boolean hasCertificate(SslHandler tls) {
        try {
            return tls.engine().getSession().getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException none) {
            return false;
        }
    }
}
