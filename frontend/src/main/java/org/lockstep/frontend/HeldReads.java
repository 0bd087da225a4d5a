package org.lockstep.frontend;

import java.util.Arrays;
import org.lockstep.replica.FreshReads;
import org.lockstep.wire.door.Refusal;

/**
 * Reads that must wait for what others have written. Where their client has sent more than this, and this server writes that
 * come late enough, they take their turn behind those. Else nothing more is read from their connection meanwhile, so that all its
 * requests keep their order, and at most one of each waits.
 */
final class HeldReads {
    private final FreshReads fresh;
    private final Answering answering;
    private final Answering queueing;

    /** What becomes of a read in the end. */
    interface Answering {
        void answer(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length, long receivedNanos);
    }

    /**
     * @param answering answers a read behind what its connection has under way
     * @param queueing answers it behind what this server has under way
     */
    HeldReads(FreshReads fresh, Answering answering, Answering queueing) {
        this.queueing = queueing;
        this.fresh = fresh;
        this.answering = answering;
    }

    /** Whether this local request has to wait; it will be answered then. */
    boolean hold(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length, long receivedNanos) {
        long awaited = fresh.awaitedBy(opcode, frame, offset, length, wasLeased(connection));
        if (awaited == FreshReads.NOTHING || connection.session.isReadOnly()) {
            return false;
        }
        if ((connection.waitingCount > 0 || connection.channel.hasMoreInput()) && fresh.comesBehindOwnWrites(awaited)) {
            queueing.answer(connection, xid, opcode, frame, offset, length, receivedNanos);
            return true;
        }
        byte[] record = Arrays.copyOfRange(frame, offset, offset + length);
        Runnable answer = connection.putOff(() -> answering.answer(connection, xid, opcode, record, 0, length, receivedNanos));
        // Half of the session's timeout: its client finds another server in the other half.
        fresh.hold(awaited, new Held(connection, answer), connection.session.timeoutMillis / 2);
        return true;
    }

    /** One look at the clock does for all requests that had come before it. */
    private boolean wasLeased(DeskConnection connection) {
        long arrival = connection.channel.arrivalCount();
        if (connection.leasedArrival != arrival && fresh.isLeased()) {
            connection.leasedArrival = arrival;
        }
        return connection.leasedArrival == arrival;
    }

    private record Held(DeskConnection connection, Runnable answer) implements FreshReads.Held {
        @Override
        public void ready() {
            answer.run();
        }

        @Override
        public void giveUp() {
            connection.cutOff(Refusal.READ_TIMEOUT, "its read timed out waiting for the writes of other servers");
        }
    }
}
