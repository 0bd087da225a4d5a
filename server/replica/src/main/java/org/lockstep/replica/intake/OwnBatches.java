package org.lockstep.replica.intake;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.apply.SlotInFlight;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.stats.ReplicaMetrics;
import org.lockstep.state.BatchWriter;
import org.lockstep.wire.OpCode;

/**
 * This server's requests on their way: gathered into batches, given to the core one by one, and waiting for their slots to be
 * delivered, which happens in the order in which they were given, whatever views come and go meanwhile.
 */
public final class OwnBatches {
    /** A batch that has grown to this takes no more. What is larger travels alone. */
    static final int BATCH_BYTES_MAX = 256 * 1024;
    /**
     * With so many bytes of multis in flight the next batch waits: what has become stable is applied in one go, by all servers,
     * and these hold thousands of requests.
     */
    static final int MULTI_BYTES_MAX = BATCH_BYTES_MAX;

    /** Nodes that are copied as they are cost such a part of what the requests in a multi do. */
    private static final int MIGRATION_PARTS = 4;

    private final MainLoop clock;
    private final EnsembleClock time;
    private final ReplicaMetrics metrics;
    private final BatchWriter batch = new BatchWriter();
    private final ArrayDeque<SlotInFlight> full = new ArrayDeque<>();
    private final ArrayDeque<SlotInFlight> inFlight = new ArrayDeque<>();
    private SlotInFlight building;
    /** The slot that is half applied, between two of its turns; null for none, and for that of another server. */
    private SlotInFlight interrupted;
    private int outstandingCount;
    private int inFlightCount;
    private long inFlightMultiBytes;
    private long outstandingBytes;
    private boolean namesOrigin;
    private boolean mayStandBy;
    private long origin;
    private long batches;
    private Runnable onDrop = () -> {};

    public OwnBatches(MainLoop clock, EnsembleClock time, ReplicaMetrics metrics) {
        this.clock = clock;
        this.time = time;
        this.metrics = metrics;
    }

    /**
     * From now on each batch names where it comes from, so that no two are ever equal: what a follower has others order may
     * come back in any of several ways, and is known by what is in it.
     */
    public void nameOrigin(long incarnation) {
        namesOrigin = true;
        origin = incarnation;
    }

    /**
     * This process is a member from now on, and has applied the base of its view. What is still in flight was not in the base and
     * will never be ordered, so it is sent again.
     */
    public void beginMembership() {
        while (!inFlight.isEmpty()) {
            SlotInFlight again = inFlight.pollLast();
            again.sentAs = null;
            inFlightCount -= again.commandCount();
            full.addFirst(again);
        }
        inFlightMultiBytes = 0;
        namesOrigin = false;
    }

    /**
     * Whether this member may become standby, and then recognize its batches by their bytes. A client's request is unique by its
     * session and attach counter, so only batches that begin with a request of the server itself must name their origin.
     */
    public void setMayStandBy(boolean value) {
        mayStandBy = value;
    }

    /** Whether {@code slot}, which was ordered for a process outside the view, is the batch that has been in flight longest. */
    boolean isNext(Slot slot) {
        return !inFlight.isEmpty() && Arrays.equals(inFlight.peek().payload, slot.payload());
    }

    /** Ordered requests taken in and not yet applied. */
    public int outstandingCount() {
        return outstandingCount;
    }

    /** Those of them that were given to the core. */
    public int inFlightCount() {
        return inFlightCount;
    }

    /** Bytes of the requests taken in and not yet applied. */
    long outstandingBytes() {
        return outstandingBytes;
    }

    /** Takes a request in; {@code body} is copied, {@code ids} is kept. */
    void add(Pending pending, int opcode, long sessionId, int attach, int cxid, byte[] ids, byte[] body, int offset, int length) {
        makeRoom(batch.bytesOf(ids, length));
        if (building == null) {
            building = new SlotInFlight();
            building.openedNanos = clock.nanoTime();
            batch.begin(0);
            if (namesOrigin || mayStandBy && (sessionId == 0 || opcode == OpCode.EXPIRE_SESSION || opcode == OpCode.DELETE_EPHEMERALS)) {
                byte[] name = ByteBuffer.allocate(2 * Long.BYTES).putLong(origin).putLong(++batches).array();
                put(reply -> {}, OpCode.MARKER, 0, 0, 0, ids, name, 0, name.length);
            }
        }
        put(pending, opcode, sessionId, attach, cxid, ids, body, offset, length);
    }

    /** The batch that is being built takes so much more, or another one is begun. */
    void makeRoom(long bytes) {
        if (building != null && batch.length() + bytes > BATCH_BYTES_MAX) {
            close();
            full.add(building);
            building = null;
        }
    }

    private void put(Pending pending, int opcode, long sessionId, int attach, int cxid, byte[] ids, byte[] body, int offset,
            int length) {
        building.addCommand(pending);
        building.multiBytes += opcode == OpCode.MULTI ? length : opcode == OpCode.MIGRATE ? length / MIGRATION_PARTS : 0;
        batch.add(opcode, sessionId, attach, cxid, ids, body, offset, length);
        outstandingCount++;
        metrics.stats.ownSubmitted++;
        outstandingBytes += ids.length + length;
    }

    /** Gives {@code read} its turn behind the last request taken in; false when none is outstanding. */
    boolean addRead(Pending read) {
        SlotInFlight last = building != null ? building : !full.isEmpty() ? full.peekLast() : inFlight.peekLast();
        last = last != null ? last : interrupted;
        if (last != null) {
            last.addLocalRead(read);
        }
        return last != null;
    }

    /** True when something waits to be given to the core, and may be. */
    boolean hasNext() {
        return (building != null || !full.isEmpty()) && inFlightMultiBytes < MULTI_BYTES_MAX;
    }

    /** The next batch, from now on in flight. */
    byte[] takeNext() {
        SlotInFlight next = full.poll();
        if (next == null) {
            close();
            next = building;
            building = null;
        }
        next.sealedNanos = clock.nanoTime();
        metrics.queue.update(next.sealedNanos - next.openedNanos, TimeUnit.NANOSECONDS);
        inFlight.add(next);
        metrics.stats.ownSent += next.commandCount();
        metrics.stats.outstandingAtSend.update(outstandingCount);
        metrics.stats.batchesInFlight.update(inFlight.size());
        inFlightCount += next.commandCount();
        inFlightMultiBytes += next.multiBytes;
        return next.payload;
    }

    private void close() {
        metrics.batchSize.update(batch.count());
        metrics.batchBytes.update(batch.length());
        batch.setTime(time.stamp()); // only now, as a batch can stay open for a whole view change
        building.payload = batch.toByteArray();
    }

    /** The own slot at {@code position} is in the own log, and so are those before it. */
    public void secured(Position position) {
        long now = clock.nanoTime();
        for (SlotInFlight slot : inFlight) {
            if (slot.securedNanos == 0 && slot.sentAs != null && slot.sentAs.compareTo(position) <= 0) {
                slot.securedNanos = now;
                metrics.secure.update(now - slot.sealedNanos, TimeUnit.NANOSECONDS);
            }
        }
    }

    /** The core has sent an own batch as {@code slot}, unless this returns false. */
    public boolean sent(Slot slot) {
        for (SlotInFlight own : inFlight) {
            if (own.payload == slot.payload()) {
                own.sentAs = slot.position();
                return true;
            }
        }
        return false;
    }

    /** The own slot that is delivered as {@code slot}: the first in flight. */
    public SlotInFlight delivered(Slot slot) {
        SlotInFlight own = inFlight.poll();
        if (own == null || own.payload != slot.payload() && !Arrays.equals(own.payload, slot.payload())) {
            throw new IllegalStateException("slot " + slot.position() + " of this server was delivered out of order");
        }
        inFlightMultiBytes -= own.multiBytes;
        long now = clock.nanoTime();
        metrics.stats.acknowledgeNanos.update(now - own.sealedNanos);
        if (own.securedNanos != 0) {
            metrics.stable.update(now - own.securedNanos, TimeUnit.NANOSECONDS);
        }
        return own;
    }

    /** Clients are served while {@code slot} is half applied, so their reads may have to go behind it; null when that is over. */
    public void interrupted(SlotInFlight slot) {
        interrupted = slot;
    }

    /** A request of the slot being delivered is applied; {@code bytes} are those of its identities and of its body. */
    public void applied(int bytes) {
        metrics.stats.ownApplied++;
        outstandingCount--;
        inFlightCount--;
        outstandingBytes -= bytes;
    }

    void setOnDrop(Runnable task) {
        onDrop = task;
    }

    /** Forgets everything: the clients are dropped, nobody waits any more. */
    public void drop() {
        building = null;
        interrupted = null;
        full.clear();
        inFlight.clear();
        outstandingCount = 0;
        inFlightCount = 0;
        inFlightMultiBytes = 0;
        outstandingBytes = 0;
        onDrop.run();
    }

    /** The time that has certainly come, on the clock that stamps the batches. */
    long earliestStampMillis() {
        return time.earliestMillis();
    }
}
