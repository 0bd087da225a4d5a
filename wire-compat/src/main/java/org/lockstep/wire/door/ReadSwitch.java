package org.lockstep.wire.door;

import io.netty.channel.Channel;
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
    private final InputBudget budget;
    private final ReadSizes readSizes;
    private boolean wanted = true;
    private int bytesInTransit;

    ReadSwitch(Channel channel, InputBudget budget) {
        this.socket = channel.config();
        this.budget = budget;
        this.readSizes = ReadSizes.of(channel, budget);
    }

    /** The I/O thread has read this many bytes for the main thread. */
    void sent(int bytes) {
        addInTransit(bytes);
    }

    /** The main thread has taken this many bytes. */
    void arrived(int bytes) {
        addInTransit(-bytes);
    }

    /** As {@link ReadSizes#isOverrun}. */
    boolean isOverrun() {
        return readSizes.isOverrun();
    }

    synchronized void setWanted(boolean value) {
        wanted = value;
        update();
    }

    private synchronized void addInTransit(int bytes) {
        bytesInTransit += bytes;
        budget.add(bytes);
        update();
    }

    private void update() {
        boolean reads = wanted && bytesInTransit < Math.min(MAX_BYTES_IN_TRANSIT, readSizes.allowedBytes());
        if (reads != socket.isAutoRead()) {
            socket.setAutoRead(reads);
        }
    }
}
