package org.lockstep.frontend;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.lockstep.wire.door.ClientConnection.Pause;

/**
 * Lets one quota be made at a time: to fill it, every server counts all that is below it, and serves nobody meanwhile. After one
 * that took long the others have most of the time, before the next. From a connection that stands in line nothing more is read,
 * so that its requests keep their order. Belongs to the event loop.
 */
final class QuotaLine {
    /** With so many in line, who comes next is sent away: each keeps its request here. */
    static final int WAITING_MAX = 32;
    private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int REST_FACTOR = 9;

    private final Frontend desk;
    private final ArrayDeque<Waiting> line = new ArrayDeque<>();
    private boolean busy;
    private long begunNanos;
    private long restUntilNanos;

    /** Puts a request into the order. */
    interface Submission {
        void submit(byte[] frame, int offset, int length);
    }

    private record Waiting(DeskConnection connection, byte[] record, Submission submission) {}

    QuotaLine(Frontend desk) {
        this.desk = desk;
        this.restUntilNanos = desk.clock().nanos();
    }

    /** Submits the request now or when its turn has come; false when too many wait already. */
    boolean submit(DeskConnection connection, byte[] frame, int offset, int length, Submission submission) {
        if (line.isEmpty() && isFree()) {
            begin();
            submission.submit(frame, offset, length);
        } else if (line.size() < WAITING_MAX) {
            connection.channel.pauseReading(Pause.HELD_QUOTA);
            line.add(new Waiting(connection, Arrays.copyOfRange(frame, offset, offset + length), submission));
        } else {
            return false;
        }
        return true;
    }

    private boolean isFree() {
        return !busy && desk.clock().nanos() - restUntilNanos >= 0;
    }

    private void begin() {
        busy = true;
        begunNanos = desk.clock().nanos();
    }

    /** The one under way is applied. */
    void ended() {
        desk.clock().refresh();
        long now = desk.clock().nanos();
        busy = false;
        restUntilNanos = now - begunNanos < LONG_NANOS ? now : now + REST_FACTOR * (now - begunNanos);
    }

    /** Lets the next one go, if it is time; to be called now and then. */
    void look() {
        if (line.isEmpty()) {
            return;
        }
        desk.clock().refresh();
        while (!line.isEmpty() && isFree()) {
            Waiting next = line.poll();
            if (next.connection().channel.isOpen()) {
                begin();
                next.submission().submit(next.record(), 0, next.record().length);
                next.connection().channel.resumeReading(Pause.HELD_QUOTA);
                desk.onReadComplete(next.connection().channel);
            }
        }
    }

    /** All clients are dropped, and what they had under way is forgotten. */
    void drop() {
        line.clear();
        busy = false;
    }
}
