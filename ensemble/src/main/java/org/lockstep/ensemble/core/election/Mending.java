package org.lockstep.ensemble.core.election;

import java.util.Arrays;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;

/**
 * A restart of all ends the last view at the furthest that any disk has of each sender. Each disk of that view may lack some of
 * it:
 * it asks the others, who send what they have, and is ready only once all of it is on its medium. Before that the source gives
 * nothing to anybody. Also the other side: what others lack is read from the log here.
 *
 * <p>What is asked for is said anew each time, and a slot is taken only when it continues its sender's chain: so nothing that is
 * lost, repeated or late does any harm.
 *
 * <p>Logs keep what some member has not flushed. A disk that has lost what it had flushed, or is an older copy, may lack slots that
 * no log holds any more: then it asks in vain, and joins as any other does that has no part of the base.
 */
public final class Mending {
    private static final long NEVER = Long.MAX_VALUE;

    private final Context context;
    private final DiskState disk;
    private long vainSince = NEVER;
    private Trim wanted;
    private long[] taken;
    private long flushToken;
    private Trim flushing;
    private boolean flushed;
    private Message.Transfer joins;

    Mending(Context context, DiskState disk) {
        this.context = context;
        this.disk = disk;
    }

    /** Whether the log here holds the whole of the view before {@code value}; if not, the others are asked for the rest. */
    boolean holdsAll(ViewRecord value) {
        if (value.origin() != ViewRecord.Origin.RESTART || covers(value.trim())) {
            return true;
        }
        wanted = value.trim();
        if (flushToken == 0 && disk.last() != null) {
            ask();
        }
        return false;
    }

    /** Whether the log here is one of the view that {@code value} restarts, so that only its end may be missing. */
    boolean applies(ViewRecord value) {
        return value.origin() == ViewRecord.Origin.RESTART && disk.livedBefore(value);
    }

    /** Whether others were asked for what is lacking, again and again, and none of it came. */
    boolean isInVain() {
        return vainSince != NEVER && context.now - vainSince > context.options.failureTimeoutNanos() / 2;
    }

    /** This process is to be a member of the view, from its own log. */
    void join(Message.Transfer transfer) {
        joins = transfer;
        if (holdsAll(transfer.value()) && !flushed && flushToken == 0) {
            flush(disk.last()); // a process that was killed may have left it in the page cache
        }
    }

    /** What {@link #join} was given, once, when the base is on the medium; else null. */
    Message.Transfer takeJoined() {
        Message.Transfer done = joins != null && flushed && covers(joins.value().trim()) ? joins : null;
        joins = done == null ? joins : null;
        return done;
    }

    /** The restart is decided, so no further slot is wanted. */
    public void stop() {
        wanted = null;
        joins = null;
    }

    private boolean covers(Trim end) {
        return disk.last() != null && disk.last().reaches(end);
    }

    private void ask() {
        taken = null;
        vainSince = Math.min(vainSince, context.now);
        context.broadcast(new Message.Lacking(disk.installed().viewId(), disk.last(), wanted));
    }

    /** Another process, which restarts the view as its source, lacks some of it. */
    public void onLacking(MemberId from, Message.Lacking lacking) {
        Trim last = disk.last();
        if (last == null || disk.installed().viewId() != lacking.viewId() || last.ranks() != lacking.has().ranks()
                || lacking.has().reaches(last) || !context.histories.isShared(from.serverId(), lacking.viewId())) {
            return;
        }
        context.out.add(new Effect.ReadMissing(from.serverId(), lacking));
    }

    /** A slot that was lacking, perhaps. */
    public void onData(Message.Data data) {
        Slot slot = data.slot();
        if (wanted == null || disk.last() == null || slot.position().viewId() != disk.installed().viewId()
                || !wanted.covers(slot.position().index(), slot.position().rank())) {
            return;
        }
        if (taken == null) {
            taken = disk.last().toArray();
        }
        int rank = slot.position().rank();
        if (data.previousIndex() == taken[rank] && slot.position().index() > taken[rank]) {
            taken[rank] = slot.position().index();
            vainSince = NEVER;
            context.out.add(new Effect.Secure(slot));
            if (flushToken == 0) {
                flush(Trim.of(taken));
            }
        }
    }

    private void flush(Trim upTo) {
        flushing = upTo;
        flushToken = context.out.flushAll();
    }

    /** Everything asked for up to the flush {@code token} is on the medium. */
    void flushedAll(long token) {
        if (flushToken == 0 || token < flushToken) {
            return;
        }
        flushToken = 0;
        flushed = true;
        if (taken == null) {
            return;
        }
        disk.mended(flushing);
        if (!Arrays.equals(taken, flushing.toArray())) {
            flush(Trim.of(taken));
        } else if (wanted != null && !covers(wanted)) {
            ask();
        }
    }
}
