package org.lockstep.frontend.stats;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.lockstep.replica.apply.AppliedRequest;
import org.lockstep.replica.view.Outages;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.door.ClientLog;

/**
 * Tells the log which requests took long, and where their time went; never what data they carried. A stalled disk makes very many
 * slow: of these a few are told of, and all are counted. Belongs to the event loop.
 *
 * <p>The time is not read for each request. Reads are answered in bursts, and the door ends a burst with the request that has
 * made it long: so of a burst that took long the last one is to blame.
 */
public final class SlowRequests {
    private static final ClientLog LOG = ClientLog.of(SlowRequests.class);

    private final LongSupplier nanoTime;
    private final Counter count;
    private final RequestPath path = new RequestPath();
    private Outages outages = Outages.NONE;
    private long limitNanos;
    /** Until then the event loop was busy with requests that are answered. */
    private long lastNanos;
    private int opcode;
    private byte[] record;
    private int offset;
    private int length;

    /** @param limitMillis what takes longer is slow; 0 for nothing */
    public SlowRequests(int limitMillis, LongSupplier nanoTime, MetricRegistry metrics) {
        this.nanoTime = nanoTime;
        this.count = metrics.counter("slow.requests.count");
        setLimit(limitMillis);
    }

    public void setOutages(Outages value) {
        outages = value;
    }

    public void setLimit(int millis) {
        limitNanos = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** A request of a burst is about to be dealt with; {@code newRecord} stays as it is until the burst is over. */
    public void begins(int newOpcode, byte[] newRecord, int newOffset, int newLength) {
        opcode = newOpcode;
        record = newRecord;
        offset = newOffset;
        length = newLength;
    }

    /** What has come since {@code beganNanos} is dealt with. */
    public void burstEnds(SocketAddress client, long sessionId, long beganNanos) {
        byte[] last = record;
        record = null;
        if (last == null || limitNanos == Long.MAX_VALUE || RequestType.of(opcode).isOrdered()) {
            return;
        }
        long now = nanoTime.getAsLong();
        if (now - beganNanos >= limitNanos) {
            tellOfRead(client, sessionId, last, now - beganNanos, 0);
        }
    }

    /**
     * A read is answered that had to wait for something.
     *
     * @param beganNanos when its turn had come, or that of others who had theirs at the same time
     */
    public void answered(SocketAddress client, long sessionId, long receivedNanos, long beganNanos) {
        byte[] read = record;
        record = null;
        if (limitNanos == Long.MAX_VALUE) {
            return;
        }
        long now = nanoTime.getAsLong();
        if (now - receivedNanos >= limitNanos) {
            tellOfRead(client, sessionId, read, now - receivedNanos, Math.max(lastNanos, beganNanos) - receivedNanos);
        }
        lastNanos = now;
    }

    private void tellOfRead(SocketAddress client, long sessionId, byte[] read, long nanos, long waitedNanos) {
        count.inc();
        String where = path.find(opcode, read, offset, length) ? " " + ClientText.shown(path.text(read)) : "";
        LOG.warn("Slow request: {}{} of session 0x{}, client {}, took {} ms: {} waiting for writes or the disk, {} to respond",
                RequestType.of(opcode).label(), where, Long.toHexString(sessionId), client, millis(nanos), millis(waitedNanos),
                millis(nanos - waitedNanos));
    }

    /** Whether a request was slow before its turn had come, at {@code beganNanos}. */
    public boolean hasWaited(long receivedNanos, long beganNanos) {
        return beganNanos - receivedNanos >= limitNanos;
    }

    /**
     * An ordered request is answered.
     *
     * @param beganNanos when those that had their turn together began to be applied
     */
    public void answered(SocketAddress client, AppliedRequest request, long receivedNanos, long beganNanos) {
        if (limitNanos == Long.MAX_VALUE) {
            return;
        }
        long now = nanoTime.getAsLong();
        boolean isSlow = now - receivedNanos >= limitNanos;
        if (isSlow && outages.wasCold(receivedNanos)) {
            count.inc(); // the backlog holds up every stage, so their times would mislead
            LOG.warn("Slow request: {}, client {}, took {} ms, while writes waited for this server to read znodes from dataDir",
                    request.text(), client, millis(now - receivedNanos));
        } else if (isSlow) {
            count.inc();
            long appliedFrom = Math.max(lastNanos, beganNanos);
            long secured = request.securedNanos() == 0 ? request.orderedNanos() : request.securedNanos();
            LOG.warn("Slow request: {}, client {}, took {} ms: {} waiting for a log position, {} writing to this server's log, {} "
                    + "waiting for the other servers and earlier requests, {} to apply and respond",
                    request.text(), client, millis(now - receivedNanos), millis(request.orderedNanos() - receivedNanos),
                    millis(secured - request.orderedNanos()), millis(appliedFrom - secured), millis(now - appliedFrom));
        }
        lastNanos = now;
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
