package org.lockstep.server.takeover;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.server.config.EnsembleConfig;

/** Finds out whether another voter has a data directory. A server that waits for a takeover answers no probe. */
@NullMarked
final class PeerProbe {
    private PeerProbe() {}

    /** A running server refuses the empty message. One that requires TLS answers only a TLS handshake. */
    static boolean findsRunningVoter(EnsembleConfig ensemble) throws IOException {
        for (PeerAddress peer : ensemble.peers()) {
            if (ensemble.voterIds().contains(peer.serverId())
                    && (answers(peer, LegacyTalk.head(0)) || answers(peer, tlsHello()))) {
                return true;
            }
        }
        return false;
    }

    private static boolean answers(PeerAddress peer, byte[] message) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(peer.host(), peer.port()), LegacyTalk.TIMEOUT_MILLIS);
            socket.setSoTimeout(LegacyTalk.TIMEOUT_MILLIS);
            socket.getOutputStream().write(message);
            return socket.getInputStream().read() >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static byte[] tlsHello() throws IOException {
        try {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            return Arrays.copyOf(hello.array(), hello.position());
        } catch (NoSuchAlgorithmException e) {
            return new byte[0]; // without TLS here, the peers have none either
        }
    }
}
