package org.lockstep.frontend;

import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.lockstep.replica.fetch.FetchQueue;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * Looks, every check interval, for containers that are empty and TTL nodes that have outlived their time, and has them deleted by
 * ordered requests that check again. Spread out so that no more than the allowed number go per minute. One server of the ensemble
 * does it for all.
 */
public final class Reaper {
    private static final long MINUTE_MILLIS = 60_000;
    /** As many as for one connection. Each queues behind those of all clients, so one at a time would fall behind. */
    private static final int FETCHES_MAX = 8;
    private static final int STEPS_PER_TURN = 1024;

    private final EventLoop loop;
    private final RequestOrder order;
    private final BooleanSupplier isInCharge;
    private final long intervalMillis;
    private final int maxPerMinute;
    private final long maxNeverUsedMillis;
    private final JuteWriter body = new JuteWriter();
    private final FetchQueue fetches;
    private boolean fetching;

    /**
     * @param isInCharge whether this is the server that does it at present
     * @param intervalMillis {@code znode.container.checkIntervalMs}
     * @param maxPerMinute {@code znode.container.maxPerMinute}
     * @param maxNeverUsedMillis {@code znode.container.maxNeverUsedIntervalMs}; 0: a container never used is kept
     */
    public Reaper(EventLoop loop, RequestOrder order, BooleanSupplier isInCharge, long intervalMillis, int maxPerMinute,
            long maxNeverUsedMillis) {
        this.loop = loop;
        this.order = order;
        this.isInCharge = isInCharge;
        this.intervalMillis = intervalMillis;
        this.maxPerMinute = maxPerMinute;
        this.maxNeverUsedMillis = maxNeverUsedMillis;
        this.fetches = new FetchQueue(order::fetch, FETCHES_MAX, STEPS_PER_TURN, task -> loop.schedule(task, 0, TimeUnit.MILLISECONDS));
    }

    /** Returns what is to be cancelled before the state is closed. */
    public Future<?> start() {
        return loop.scheduleWithFixedDelay(this::tick, intervalMillis, intervalMillis, TimeUnit.MILLISECONDS)
                .addListener(cancelled -> fetches.close());
    }

    private void tick() {
        if (fetching || !isInCharge.getAsBoolean()) {
            return;
        }
        if (order.state().mayNeedFetches()) {
            fetching = true;
            fetches.add(order.state().planReaping(), this::reapAll);
        } else {
            reapAll();
        }
    }

    private void reapAll() {
        fetching = false;
        if (!isInCharge.getAsBoolean()) {
            return;
        }
        int limit = (int) Math.max(1, maxPerMinute * Math.min(intervalMillis, MINUTE_MILLIS) / MINUTE_MILLIS);
        order.state().reapCandidates(order.expiryTimeMillis(), maxNeverUsedMillis, limit, this::reap);
    }

    private void reap(String path, long guard) {
        body.reset().writeString(path).writeLong(guard);
        order.submit(reply -> {}, OpCode.REAP_NODE, 0, 0, 0, Identities.NONE.encoded(), body.array(), 0, body.length());
    }
}
