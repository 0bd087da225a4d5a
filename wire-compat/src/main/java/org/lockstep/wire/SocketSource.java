package org.lockstep.wire;

import java.io.IOException;
import java.net.Socket;
import org.jspecify.annotations.NullMarked;

/** Opens client connections to one server. */
@NullMarked
public interface SocketSource {
    Socket connect() throws IOException;
}
