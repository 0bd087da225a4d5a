package org.lockstep.wire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.jspecify.annotations.NullMarked;

/** Opens connections to servers' ports, so that its users need not know whether a port speaks TLS. */
@NullMarked
public interface Dialer {
    /** Never uses TLS. */
    Dialer PLAIN = (server, timeoutMillis) -> {
        Socket socket = new Socket();
        try {
            socket.connect(server, timeoutMillis);
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    };

    Socket connect(InetSocketAddress server, int timeoutMillis) throws IOException;

    /** The dialer for connections that will carry a password. It may insist on TLS. */
    default Dialer forPassword() {
        return this;
    }
}
