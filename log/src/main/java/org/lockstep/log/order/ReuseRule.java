package org.lockstep.log.order;

import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.Position;

/**
 * The one rule for giving up bytes of a write-ahead file, be it {@code tail.0}, {@code tail.1} or a segment:
 *
 * <blockquote>
 * A file may be overwritten, truncated, deleted or left out of recovery only if a start would not need it for that.
 * </blockquote>
 *
 * <p>A start needs a file for two things: to recover a <i>pending</i> slot, which {@code log.mdb} lacks, and to follow
 * a {@link SlotReference} that {@code log.mdb} has. Both answers come from what LMDB has committed, and recovery asks
 * the same question. A {@link TailFile} records each slot before it writes it. So the answers do not depend on how far
 * any thread has got, and they only ever change from "needed" to "not needed" until the next append to that file.
 *
 * <p>The operations themselves enforce the rule. A caller that does not ask first stops the server, and loses nothing.
 */
@NullMarked
final class ReuseRule {
    private final DiskLog disk;
    private final Predicate<Position> isPending = this::isPending;

    ReuseRule(DiskLog disk) {
        this.disk = disk;
    }

    /** Whether a start would take this slot from a write-ahead file. Any thread. */
    boolean isPending(Position slot) {
        return slot.viewId() >= disk.member().installedId()
                && disk.committedChain().isNew(slot);
    }

    /** Any thread. */
    boolean hasPendingSlots(TailFile file) {
        return file.holdsAny(isPending);
    }

    /** Whether {@code log.mdb} may still refer to a segment whose last slot is {@code last}. */
    boolean isReferenced(Position last) {
        Position first = disk.read(txn -> disk.order().table().first(txn));
        return first != null && first.compareTo(last) <= 0;
    }

    /** Comes before overwriting or truncating {@code file}, and before leaving it out of recovery. */
    void requireNoPendingSlots(TailFile file) {
        if (hasPendingSlots(file)) {
            throw violation(file.file() + ", which has the only copy of slots up to " + file.highest());
        }
    }

    /** Comes before freeing segments whose slots end at or before {@code last}. */
    void requireUnreferenced(Position last) {
        if (isReferenced(last)) {
            throw violation("segments with slots up to " + last + ", to which the log still refers");
        }
    }

    private static LogFailedException violation(String what) {
        return new LogFailedException("refusing to give up " + what
                + ". This is a bug in Lockstep; nothing was lost. Start the server again, and report this message");
    }
}
