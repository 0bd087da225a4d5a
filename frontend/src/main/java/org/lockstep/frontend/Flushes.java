package org.lockstep.frontend;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.lockstep.state.Turn;

/**
 * Sends what a delivery has written to connections. Replies leave at once: their number is bounded, and their clients wait. One change
 * may have events for ten thousand connections, a system call each: beyond the first few they leave in turns, or with the next reply.
 */
final class Flushes implements Chores.Chore {
    private static final int EVENTS_AT_ONCE_MAX = 64;
    private static final int STEPS_PER_FLUSH = 10;

    private final List<DeskConnection> replied = new ArrayList<>();
    private final ArrayDeque<DeskConnection> notified = new ArrayDeque<>();
    private final UnreadOutput unread;
    private final Chores chores;

    Flushes(UnreadOutput unread, Chores chores) {
        this.unread = unread;
        this.chores = chores;
    }

    void replied(DeskConnection connection) {
        if (!connection.awaitsFlush) {
            connection.awaitsFlush = true;
            replied.add(connection);
        }
    }

    void notified(DeskConnection connection) {
        if (!connection.hasUnflushedEvent) {
            connection.hasUnflushedEvent = true;
            notified.add(connection);
        }
    }

    void afterDelivery() {
        for (int i = 0; i < EVENTS_AT_ONCE_MAX && !notified.isEmpty(); i++) {
            flushFirstNotified();
        }
        for (int i = 0; i < replied.size(); i++) {
            replied.get(i).awaitsFlush = false;
            flush(replied.get(i));
        }
        replied.clear();
        if (!notified.isEmpty()) {
            chores.add(this);
        }
    }

    @Override
    public boolean goOn(Turn turn) {
        while (!notified.isEmpty() && !turn.isOver(STEPS_PER_FLUSH)) {
            flushFirstNotified();
        }
        return notified.isEmpty();
    }

    private void flushFirstNotified() {
        DeskConnection connection = notified.poll();
        connection.hasUnflushedEvent = false;
        flush(connection);
    }

    private void flush(DeskConnection connection) {
        connection.channel.flush();
        connection.channel.sendSettled();
        unread.look(connection);
    }
}
