package org.lockstep.frontend.connection;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.lockstep.state.Turn;

/**
 * Sends what a delivery has written to connections. Replies leave at once: their number is bounded, and their clients wait. One change
 * may have events for ten thousand connections, a system call each: beyond the first few they leave in turns, or with the next reply.
 *
 * <p>While earlier events are waiting, a delivery flushes only enough connections to keep events from piling up. Otherwise those
 * system calls would limit how fast writes are applied.
 */
public final class Flushes implements BackgroundTasks.Task {
    private static final int EVENTS_AT_ONCE_MAX = 64;
    private static final int EVENTS_PER_FLUSH = 32;
    private static final int STEPS_PER_FLUSH = 10;

    private final List<Connection> replied = new ArrayList<>();
    private final ArrayDeque<Connection> notified = new ArrayDeque<>();
    private final UnreadOutput unread;
    private final BackgroundTasks tasks;
    private boolean hasBacklog;
    private long newEvents;

    public Flushes(UnreadOutput unread, BackgroundTasks tasks) {
        this.unread = unread;
        this.tasks = tasks;
    }

    public void replied(Connection connection) {
        if (!connection.awaitsFlush) {
            connection.awaitsFlush = true;
            replied.add(connection);
        }
    }

    void notified(Connection connection) {
        newEvents++;
        if (!connection.hasUnflushedEvent) {
            connection.hasUnflushedEvent = true;
            notified.add(connection);
        }
    }

    /** Returns the number of connections that had replies. */
    public int afterDelivery() {
        long atOnce = hasBacklog ? newEvents / EVENTS_PER_FLUSH : EVENTS_AT_ONCE_MAX;
        newEvents = 0;
        for (int i = 0; i < atOnce && !notified.isEmpty(); i++) {
            flushFirstNotified();
        }
        for (int i = 0; i < replied.size(); i++) {
            replied.get(i).awaitsFlush = false;
            flush(replied.get(i));
        }
        int answered = replied.size();
        replied.clear();
        hasBacklog = !notified.isEmpty();
        if (hasBacklog) {
            tasks.add(this);
        }
        return answered;
    }

    @Override
    public boolean runFor(Turn turn) {
        while (!notified.isEmpty() && !turn.isOver(STEPS_PER_FLUSH)) {
            flushFirstNotified();
        }
        hasBacklog = !notified.isEmpty();
        return !hasBacklog;
    }

    private void flushFirstNotified() {
        Connection connection = notified.poll();
        connection.hasUnflushedEvent = false;
        flush(connection);
    }

    private void flush(Connection connection) {
        connection.channel.flush();
        connection.channel.sendSettled();
        unread.check(connection);
    }
}
