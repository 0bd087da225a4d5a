package org.lockstep.wire.door;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;

/** What the connections of one {@link ClientDoor} share, without its port. */
public final class SimDoor {
    private static final int BYTES_MAX = 1 << 20;
    private static final DoorOptions OPTIONS = new DoorOptions(new InetSocketAddress(0), 1, BYTES_MAX, false);

    private final FrameScratch scratch = new FrameScratch();
    private final WordListings listings = new WordListings();
    private final InputBudget budget;
    private final TimeSlices slices;
    private final Reception reception;

    public SimDoor(EventLoop loop, Reception reception) {
        this.budget = new InputBudget(loop, BYTES_MAX);
        this.slices = new TimeSlices(loop);
        this.reception = reception;
    }

    public void accept(Channel socket) {
        socket.config().setMessageSizeEstimator(BufferSizes.ESTIMATOR);
        socket.pipeline().addLast(newConnection());
    }

    public ChannelHandler newConnection() {
        return new ClientConnection(reception, OPTIONS, scratch, slices, budget, listings);
    }
}
