package org.lockstep.frontend.connection;

import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Works out which watch events the client of one connection has read. ZooKeeper's protocol does not acknowledge events,
 * so this goes by indirect evidence.
 *
 * <p>A <em>mark</em> says that the output up to some length holds all events up to some zxid. First the peer's TCP must
 * acknowledge that output. The peer may be a proxy, so the mark counts as read only when a request arrives two thirds
 * of the session timeout later: a client that receives nothing for that long hangs up.
 *
 * <p>A replay directly follows a handshake, which has shown that the path works in both directions. Its mark needs only
 * a second. Otherwise a client that often reconnects would receive the same events for ever.
 */
@NullMarked
public final class EventReceipts {
    public static final long NONE = -1;

    private static final int MARKS_PER_TIMEOUT = 60;
    private static final int REPLAY_READ_MILLIS = 1000;

    private final int timeoutMillis;
    private final Runnable onNews;
    /** The acknowledged marks, oldest first. */
    private final ArrayDeque<Mark> marks = new ArrayDeque<>(2);

    private @Nullable Mark unacknowledged;
    private long lastMarkZxid;
    private long aliveMillis;
    private long nextMarkMillis = Long.MIN_VALUE;
    /** Whether the next mark would say more than the last. */
    private boolean hasNews;

    private boolean nextMarkEndsReplay;
    private long startZxid = NONE;
    private int openRestores;
    private boolean restoreIsComplete = true;

    private static final class Mark {
        final long zxid;
        final long outputBytes;
        final boolean endsReplay;
        long acknowledgedMillis;

        Mark(long zxid, long outputBytes, boolean endsReplay) {
            this.zxid = zxid;
            this.outputBytes = outputBytes;
            this.endsReplay = endsReplay;
        }
    }

    /** @param onNews called when there is something to {@linkplain #mark mark} */
    public EventReceipts(int timeoutMillis, long zxid, Runnable onNews) {
        this.timeoutMillis = timeoutMillis;
        this.lastMarkZxid = zxid;
        this.onNews = onNews;
    }

    /** An event has been added to the output, or the position should advance for another reason. */
    public void noteNews() {
        if (!hasNews) {
            hasNews = true;
            onNews.run();
        }
    }

    // ---- restoring watches

    /** A {@code setWatches2} has arrived. The marks so far do not cover its watches. */
    public void beginRestore() {
        openRestores++;
        restoreIsComplete = false;
        marks.clear();
        unacknowledged = null;
    }

    /** @param byClient false if the server has restored the watches of a kept connection, without a handshake */
    public void endRestore(boolean byClient) {
        openRestores--;
        nextMarkEndsReplay = byClient;
        nextMarkMillis = Long.MIN_VALUE;
        noteNews();
    }

    /** Whether a {@code setWatches2} has arrived whose events are not all in the output. */
    public boolean isRestoring() {
        return openRestores > 0;
    }

    /** Whether another request has followed the last {@code setWatches2}. A client sends all its watches first. */
    public boolean isRestoreComplete() {
        return restoreIsComplete;
    }

    /** Where this connection's replays begin: at the session's position when the first of them began. */
    public long startZxid(long positionNow) {
        startZxid = startZxid == NONE ? positionNow : startZxid;
        return startZxid;
    }

    // ---- marks

    /** Whether {@link #mark} or {@link #acknowledge} has work, now or soon. */
    public boolean isSending() {
        return hasNews || unacknowledged != null;
    }

    /** Whether the client may have received events that are not known to be read. */
    public boolean isInDoubt() {
        return isSending() || !marks.isEmpty();
    }

    public boolean awaitsAcknowledgement() {
        return unacknowledged != null;
    }

    public long lastMarkZxid() {
        return lastMarkZxid;
    }

    /** Takes a mark if one is due. The output must hold all events up to {@code zxid}, unless {@link #isRestoring}. */
    public void mark(long zxid, long outputBytes, long nowMillis) {
        boolean isDue = hasNews && unacknowledged == null && nowMillis >= nextMarkMillis;
        if (isDue && !isRestoring() && marks.size() <= MARKS_PER_TIMEOUT) {
            unacknowledged = new Mark(zxid, outputBytes, nextMarkEndsReplay);
            lastMarkZxid = zxid;
            hasNews = false;
            nextMarkEndsReplay = false;
            nextMarkMillis = nowMillis + markIntervalMillis();
        }
    }

    private int markIntervalMillis() {
        return timeoutMillis / MARKS_PER_TIMEOUT;
    }

    /** The peer has acknowledged this much of the output. */
    public void acknowledge(long outputBytes, long nowMillis) {
        if (unacknowledged != null && outputBytes >= unacknowledged.outputBytes) {
            unacknowledged.acknowledgedMillis = nowMillis;
            marks.add(unacknowledged);
            unacknowledged = null;
        }
    }

    /** The socket is not being read, so the next request may be much older than it seems. */
    public void restartWaits(long nowMillis) {
        for (Mark mark : marks) {
            mark.acknowledgedMillis = nowMillis;
        }
    }

    // ---- evidence

    /** Any request has arrived. */
    public void noteAlive(long nowMillis) {
        aliveMillis = nowMillis;
    }

    /** A client that has been paused for about its read timeout hangs up when it wakes, without reading. */
    public boolean mayHaveTimedOut(long nowMillis) {
        return nowMillis - aliveMillis >= 3L * timeoutMillis / 5;
    }

    /** When the oldest event that is not known to be read becomes a session timeout old. */
    public long deadlineMillis() {
        Mark oldest = marks.peekFirst();
        return oldest == null ? Long.MAX_VALUE : oldest.acknowledgedMillis - markIntervalMillis() + timeoutMillis;
    }

    /** A request has arrived. Returns the zxid up to which that shows events to be read, or {@link #NONE}. */
    public long onRequest(long nowMillis) {
        restoreIsComplete = true;
        long readZxid = NONE;
        while (!marks.isEmpty() && nowMillis - marks.getFirst().acknowledgedMillis >= waitMillis(marks.getFirst())) {
            readZxid = marks.removeFirst().zxid;
        }
        return readZxid;
    }

    private long waitMillis(Mark mark) {
        long readTimeoutMillis = 2L * timeoutMillis / 3;
        return mark.endsReplay ? Math.min(REPLAY_READ_MILLIS, readTimeoutMillis) : readTimeoutMillis;
    }

    /**
     * As {@link #onRequest}, when the other end has dropped the connection. That only speaks for a replay, and only if
     * the client cannot have hung up for lack of input.
     */
    public long onDrop(long nowMillis) {
        Mark oldest = marks.peekFirst();
        if (oldest == null || !oldest.endsReplay) {
            return NONE;
        }
        long ageMillis = nowMillis - oldest.acknowledgedMillis;
        return ageMillis >= waitMillis(oldest) && ageMillis < timeoutMillis / 2 ? oldest.zxid : NONE;
    }
}
