package org.lockstep.frontend;

import java.util.ArrayDeque;
import org.lockstep.frontend.config.ThrottleConfig;

/** Bounds the bytes of large requests that are not answered yet ({@code largeRequestMaxBytes}). On the main event loop. */
final class LargeRequests {
    private static final int HEADER_BYTES = 8;

    private final ThrottleConfig rules;
    private long bytes;

    /** Of one connection. Its requests are answered in order, so they are known by number: xids are the client's to choose. */
    static final class Account {
        private final ArrayDeque<Large> open = new ArrayDeque<>(1);
        private long takenCount;
        private long answeredCount;
    }

    private record Large(long number, int bytes) {}

    LargeRequests(ThrottleConfig rules) {
        this.rules = rules;
    }

    /** For every request that will be {@link #answered}, with the length of its record; false: there is no room for it. */
    boolean admit(DeskConnection connection, int length) {
        if (rules.largeBytes() == 0) {
            return true;
        }
        if (connection.largeRequests == null) {
            connection.largeRequests = new Account();
        }
        long number = ++connection.largeRequests.takenCount;
        int frameBytes = HEADER_BYTES + length;
        if (frameBytes <= rules.largeBytes()) {
            return true;
        }
        if (bytes + frameBytes > rules.largeBytesMax()) {
            return false;
        }
        bytes += frameBytes;
        connection.largeRequests.open.add(new Large(number, frameBytes));
        return true;
    }

    void answered(DeskConnection connection) {
        if (connection.largeRequests != null) {
            releaseUpTo(connection.largeRequests, ++connection.largeRequests.answeredCount);
        }
    }

    /** Its requests count no more: they may never be heard of again. */
    void gone(DeskConnection connection) {
        if (connection.largeRequests != null) {
            releaseUpTo(connection.largeRequests, Long.MAX_VALUE);
        }
    }

    private void releaseUpTo(Account account, long number) {
        while (!account.open.isEmpty() && account.open.peek().number() <= number) {
            bytes -= account.open.poll().bytes();
        }
    }
}
