package org.lockstep.server.admin;

import org.lockstep.wire.MemoryShare;

/** Bounds an answer that lists what clients have made: it is put together in the heap, which may be full of just that. */
final class AnswerRoom {
    private static final int LINE_COST_BYTES = 200;

    private long leftBytes;
    private long omittedCount;

    AnswerRoom() {
        this(MemoryShare.ADMIN_ANSWER.ofHeap());
    }

    AnswerRoom(long bytes) {
        leftBytes = bytes;
    }

    /** Whether there is room for this line; once there was none, there is none for those that follow. */
    boolean takes(String line) {
        leftBytes -= LINE_COST_BYTES + line.length();
        omittedCount += leftBytes < 0 ? 1 : 0;
        return leftBytes >= 0;
    }

    /** The last line: tells what is missing; empty when nothing is. */
    String rest() {
        return omittedCount == 0 ? "" : "... and " + omittedCount + " more, for which this server's memory has no room\n";
    }
}
