package org.lockstep.state.watches;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.AclList;
import org.lockstep.state.Turn;
import org.lockstep.state.journal.ForwardScan;
import org.lockstep.state.journal.Journal;
import org.lockstep.state.journal.JournalRecord;
import org.lockstep.wire.EventType;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.Paths;

/**
 * Sets the persistent watches of one {@code setWatches} request, and sends the events that they have missed. Writes may
 * be applied between its turns.
 *
 * <p>Until the replay has reached the end of the journal, {@link Watches} sends no live event that it
 * {@linkplain #withholds withholds}. The journal has those events too, so they arrive in their order. A watcher has one
 * replay at a time, and a replay that is abandoned must be followed by closing the connection.
 *
 * <p>A client passes each event to all its matching watches. So the replay leaves out the events that the replay of an
 * earlier request has sent, and notes which of the request's one-shot watches have been fired.
 */
@NullMarked
public final class EventReplay {
    /**
     * What a replay may send.
     *
     * @param withPersistent whether the request is a {@code setWatches2}
     * @param afterZxid it sends nothing up to this zxid, even if the request's {@code relativeZxid} is lower
     * @param maxEvents if there are more events, it skips the oldest as a gap
     */
    public record Scope(boolean withPersistent, long afterZxid, int maxEvents) {
        /** All that a {@code setWatches2} asks for. */
        public static final Scope WHOLE = new Scope(true, 0, Integer.MAX_VALUE);
    }

    private enum Phase {
        SETTING,
        COUNTING,
        SENDING
    }

    private interface EventVisitor {
        void visit(int type, String path, AclList acl, long zxid);
    }

    private final Watches watches;
    private final Journal journal;
    private final Watcher watcher;
    private final RestoredWatches restored;
    private final NewestEvents newest;
    private Phase phase = Phase.SETTING;
    private ForwardScan scan;
    private long afterZxid;
    private boolean hadGap;
    private boolean isTruncated;
    private long eventCount;

    /**
     * @param record the request, which must not change until the replay is over
     * @param lastZxid of the state
     */
    public EventReplay(Watches watches, Journal journal, long lastZxid, byte[] record, Watcher watcher, Scope scope)
            throws MalformedRecordException {
        this.watches = watches;
        this.journal = journal;
        this.watcher = watcher;
        restored = new RestoredWatches(watches, watcher, record, scope.withPersistent());
        newest = new NewestEvents(scope.maxEvents());
        afterZxid = Math.min(Math.max(restored.relativeZxid(), scope.afterZxid()), lastZxid);
        scan = new ForwardScan(journal, afterZxid);
    }

    /** Returns true when the replay is over, and false if the turn ended first. */
    public boolean advance(Turn turn) {
        if (phase == Phase.SETTING) {
            watches.beginReplay(watcher, this, restored.oneShots);
            if (!restored.set(turn)) {
                return wasRefused();
            }
            scan.select(roots());
            phase = hasWatches() && newest.isLimited() ? Phase.COUNTING : Phase.SENDING;
        }
        if (phase == Phase.COUNTING) {
            if (!scan.advance(turn, record -> forEachEvent(record, this::count))) {
                return false;
            }
            beginSending();
        }
        boolean needsJournal = hasWatches() || !restored.oneShots.isEmpty();
        if (needsJournal && !scan.advance(turn, record -> forEachEvent(record, this::send))) {
            return false;
        }
        watches.endReplay(watcher, hasWatches() ? afterZxid : WatcherState.NO_REPLAY);
        return true;
    }

    private List<String> roots() {
        List<String> roots = new ArrayList<>(restored.paths());
        roots.addAll(restored.oneShots.paths());
        return roots;
    }

    private void beginSending() {
        hadGap = scan.hasGap();
        isTruncated = newest.skippedZxid() > afterZxid;
        afterZxid = Math.max(afterZxid, newest.skippedZxid());
        scan = new ForwardScan(journal, afterZxid);
        scan.select(roots());
        phase = Phase.SENDING;
    }

    private void forEachEvent(JournalRecord record, EventVisitor visitor) {
        visitor.visit(record.type(), record.path(), record.acl(), record.zxid());
        if (record.type() != EventType.NODE_DATA_CHANGED && restored.concernsChildEvents()) {
            String parent = Paths.parentOf(record.path());
            visitor.visit(EventType.NODE_CHILDREN_CHANGED, parent, record.parentAcl(), record.zxid());
        }
    }

    private void count(int type, String path, AclList acl, long zxid) {
        if (withholds(type, path, zxid) && watches.mayReceive(watcher, path, acl)) {
            newest.add(zxid);
        }
    }

    private void send(int type, String path, AclList acl, long zxid) {
        if (restored.wasSentEarlier(type, path, zxid)) {
            if (watches.mayReceive(watcher, path, acl)) {
                restored.oneShots.fire(type, path);
            }
        } else if (restored.covers(type, path) && watches.sendReplayed(watcher, type, path, acl, zxid)) {
            restored.oneShots.fire(type, path);
            eventCount++;
        }
    }

    /** Whether it is up to this replay to send the event. */
    boolean withholds(int type, String path, long zxid) {
        return restored.covers(type, path) && !restored.wasSentEarlier(type, path, zxid);
    }

    /** Whether the replay ended early, because the memory limit for watches was reached. */
    public boolean wasRefused() {
        return restored.wasRefused();
    }

    /** Whether the watches may have missed events that the replay does not send. */
    public boolean hasGap() {
        return hasWatches() && (isTruncated || hadGap || scan.hasGap());
    }

    /** Whether it has skipped events because there were too many. */
    public boolean isTruncated() {
        return isTruncated;
    }

    /** It sends the events after this zxid. */
    public long afterZxid() {
        return afterZxid;
    }

    /** Whether the request has any persistent watch. */
    public boolean hasWatches() {
        return restored.hasPersistent();
    }

    /** How far the replay has come in the journal. It is only good for comparing replays. */
    public long position() {
        return scan.position();
    }

    /** How many events were sent since the last call. */
    public long takeEventCount() {
        long taken = eventCount;
        eventCount = 0;
        return taken;
    }
}
