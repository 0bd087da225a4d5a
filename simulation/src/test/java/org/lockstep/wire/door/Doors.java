package org.lockstep.wire.door;

import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;

/** Connections without a socket. */
public final class Doors {
    private Doors() {}

    /** One client's end of the server. */
    public static ChannelHandler connection(EventLoop loop, DoorOptions options, Reception reception) {
        return new ClientConnection(reception, options, new FrameScratch(), new TimeSlices(loop),
                reception.inputBudget(), new WordListings());
    }
}
