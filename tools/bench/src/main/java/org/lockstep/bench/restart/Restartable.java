package org.lockstep.bench.restart;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** A running ensemble. */
@NullMarked
interface Restartable extends Closeable {
    List<InetSocketAddress> addresses();

    /** Restarts every server once, and returns when the last one serves again. */
    void restartAll() throws IOException;

    default String connectString() {
        return addresses().stream()
                .map(address -> address.getHostString() + ":" + address.getPort())
                .collect(Collectors.joining(","));
    }
}
