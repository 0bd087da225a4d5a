package org.lockstep.ensemble.core;

import java.util.List;

/**
 * What a process finds on its disk when it starts. Every field but the flags may be absent: a blank disk has none.
 *
 * @param installed the view whose base the log holds, or null
 * @param installedAs the incarnation that installed it and wrote the log, or null
 * @param last per sender of {@code installed}, the last slot in the log, cut at the first that is damaged or out of its
 *     chain; null without {@code installed}
 * @param kept how much of what was secured in {@code installed} is covered by {@code last}
 * @param damaged a slot of the flushed part cannot be read: the disk may vote, but gives no base and rejoins by transfer
 * @param flushedMark the place ({@link Order}) in {@code installed} up to which everything stable is on the medium
 * @param acceptor the voter's memory, or null
 * @param staged the values whose base is staged and not installed
 * @param applied what the state machine has applied; a learner or an observer goes on from there
 * @param closedAt where the log ended when {@code installedAs} stopped in an orderly way ({@link MemberLog#markClosed}); null if it did
 *     not, or if the log no longer reaches that far
 */
public record Recovered(ViewRecord installed, MemberId installedAs, Trim last, Kept kept, boolean damaged,
        long flushedMark, AcceptorRecord acceptor, List<ViewRecord> staged, AppliedSlots applied, Trim closedAt) {
    /** Without an orderly stop. */
    public Recovered(ViewRecord installed, MemberId installedAs, Trim last, Kept kept, boolean damaged, long flushedMark,
            AcceptorRecord acceptor, List<ViewRecord> staged, AppliedSlots applied) {
        this(installed, installedAs, last, kept, damaged, flushedMark, acceptor, staged, applied, null);
    }

    /** With an empty state machine. */
    public Recovered(ViewRecord installed, MemberId installedAs, Trim last, Kept kept, boolean damaged, long flushedMark,
            AcceptorRecord acceptor, List<ViewRecord> staged) {
        this(installed, installedAs, last, kept, damaged, flushedMark, acceptor, staged, AppliedSlots.NONE);
    }

    /** The same, with the state machine at this place. */
    public Recovered withApplied(AppliedSlots slots) {
        return new Recovered(installed, installedAs, last, kept, damaged, flushedMark, acceptor, staged, slots, closedAt);
    }

    /** The same with everything stable on the medium up to this place of the installed view. */
    public Recovered withFlushedMark(long order) {
        return new Recovered(installed, installedAs, last, kept, damaged, order, acceptor, staged, applied, closedAt);
    }

    /** The same with nothing staged. */
    public Recovered withoutStaged() {
        return new Recovered(installed, installedAs, last, kept, damaged, flushedMark, acceptor, List.of(), applied, closedAt);
    }

    /**
     * The same, given the mark of an orderly stop in the installed view, or null for none. A log that reaches the mark has everything
     * that its writer appended, whatever has happened to the machine since. A shorter one has lost data.
     */
    public Recovered withClosingMark(Trim mark) {
        if (mark == null || damaged) {
            return this;
        }
        boolean isWhole = last.reaches(mark);
        Kept proven = isWhole ? Kept.ALL : kept == Kept.ALL ? Kept.FLUSHED : kept;
        return new Recovered(installed, installedAs, last, proven, false, flushedMark, acceptor, staged, applied, isWhole ? mark : null);
    }

    /**
     * The same of a disk that may vote, but whose log gives no base: its server rejoins by transfer.
     *
     * @param keepsStaged whether what is staged is of use still
     */
    public Recovered withoutBase(boolean keepsStaged) {
        return new Recovered(installed, installedAs, last, kept, true, flushedMark, acceptor, keepsStaged ? staged : List.of(),
                applied);
    }

    /**
     * The same when a state was copied that stands behind the log's end, in the view that is installed: the log has lost what it had
     * flushed. It still holds what it once reported, and under {@code durable} that counts as before, or two servers could not go on
     * without a third. Under the lazy policies one of them is enough; the order may end before this state, so the log is no base for it.
     */
    public Recovered withCopiedState(boolean lazy) {
        return lazy ? withoutBase(true)
                : new Recovered(installed, installedAs, last, Kept.FLUSHED, damaged, flushedMark, acceptor, staged, applied);
    }

    /** What a blank disk holds. */
    public static final Recovered BLANK = new Recovered(null, null, null, Kept.ALL, false, Order.NONE, null, List.of());

    /** The newest view that this disk knows to be decided, or null. */
    public ViewRecord decided() {
        ViewRecord previous = acceptor == null ? null : acceptor.previous();
        if (installed == null || previous != null && previous.viewId() > installed.viewId()) {
            return previous;
        }
        return installed;
    }
}
