package org.lockstep.frontend.connection;

import io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the reads with large replies while {@link UnreadOutput} is half full, and repeats them in the order in
 * which they came. Otherwise many clients that read at once would be disconnected, although each takes its reply.
 * A small reply counts as large if enough output is queued before it, as for a client that pipelines its reads.
 */
@NullMarked
public final class LargeReplyQueue {
    private static final int REPLY_BYTES_MIN = 16 << 10;

    /** Sockets do not report that their output has left, so they are polled. */
    private static final int POLL_MILLIS = 2;

    /** After this many polls without room, the clients that have stopped reading are closed. */
    private static final int STALLED_POLLS = 1000;

    private static final int POLLS_PER_SAMPLE = 25;

    private static final int READS_PER_POLL = 4;

    private final EventLoop loop;
    private final UnreadOutput output;
    private final Map<Connection, Request> waiting = new LinkedHashMap<>();
    private @Nullable Request admitted;
    private @Nullable StalledReaders readers;
    private boolean scheduled;
    private int idlePolls;

    public LargeReplyQueue(EventLoop loop, UnreadOutput output) {
        this.loop = loop;
        this.output = output;
    }

    /** Whether the reply may be sent now. If not, the read is suspended until its turn. */
    public boolean tryPass(Request read, int replyBytes) {
        if (waiting.isEmpty() && output.isNearlyEmpty()
                || replyBytes + read.connection.channel.pendingOutputBytes() < REPLY_BYTES_MIN
                || read == admitted
                || read.connection.queue.writesInFlight() > 0 // it would see that write if it waited
                || waiting.isEmpty() && output.hasRoomForLargeReply()) {
            return true;
        }
        read.suspend();
        waiting.put(read.connection, read);
        schedule(POLL_MILLIS);
        return false;
    }

    /** Whether a reply may refer to a znode's data until an I/O thread copies it. That keeps the data on the heap. */
    public boolean mayKeepData() {
        return output.isNearlyEmpty();
    }

    public int size() {
        return waiting.size();
    }

    public void closed(Connection connection) {
        waiting.remove(connection);
    }

    private void schedule(int millis) {
        if (!scheduled) {
            scheduled = true;
            loop.schedule(this::poll, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        int resumed = 0;
        while (resumed < READS_PER_POLL && !waiting.isEmpty() && output.hasRoomForLargeReply()) {
            Request read = waiting.values().iterator().next();
            waiting.remove(read.connection);
            if (read.queued) { // a later write may have forced its reply
                admitted = read;
                read.resume();
                admitted = null;
            }
            resumed++;
        }
        idlePolls = resumed > 0 || waiting.isEmpty() ? 0 : idlePolls + 1;
        watchReaders();
        scheduled = false;
        if (!waiting.isEmpty()) {
            schedule(resumed == READS_PER_POLL ? 0 : POLL_MILLIS);
        }
    }

    private void watchReaders() {
        if (idlePolls == 0) {
            readers = null;
        } else if (idlePolls % POLLS_PER_SAMPLE == 0) {
            if (readers == null) {
                readers = output.watchReaders();
            }
            readers.sample();
            if (idlePolls == STALLED_POLLS) {
                output.makeRoomForLargeReplies(readers);
                readers = null;
                idlePolls = 0;
            }
        }
    }
}
