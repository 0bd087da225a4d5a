package org.lockstep.wire.door;

import io.netty.channel.ChannelConfig;
import org.jspecify.annotations.NullMarked;

/**
 * Turns reading on and off for a socket on an I/O thread. The socket is read while its {@link ClientConnection} wants
 * that, and not too much is on the way to it. Otherwise input would pile up whenever the main thread is busy.
 */
@NullMarked
final class ReadSwitch {
    static final int MAX_BYTES_IN_TRANSIT = 128 << 10;

    private final ChannelConfig socket;
    private boolean wanted = true;
    private int bytesInTransit;

    ReadSwitch(ChannelConfig socket) {
        this.socket = socket;
    }

    /** The I/O thread has read this many bytes for the main thread. */
    void sent(int bytes) {
        addInTransit(bytes);
    }

    /** The main thread has taken this many bytes. */
    void arrived(int bytes) {
        addInTransit(-bytes);
    }

    synchronized void setWanted(boolean value) {
        wanted = value;
        update();
    }

    private synchronized void addInTransit(int bytes) {
        bytesInTransit += bytes;
        update();
    }

    private void update() {
        boolean reads = wanted && bytesInTransit < MAX_BYTES_IN_TRANSIT;
        if (reads != socket.isAutoRead()) {
            socket.setAutoRead(reads);
        }
    }
}
