package org.lockstep.ensemble.core.steady;

/**
 * Who is to get the own row, and when. What it says about the members goes to everybody at once. What is only secured or
 * claimed goes at once to those who wait for it, that is whose slots are under way here or were delivered just now. The others
 * deliver what these wrote when they get the row too, and a read may wait for that. So while there are few rows they get it at
 * once as well; under load they are owed it for a moment, and half of the rows need not be sent.
 *
 * <p>Why nobody waits for what he is owed: a member can wait only for a slot of its own, and for what comes before that one.
 * While the slot is here and not delivered every change goes to its sender; the change with which it is delivered here, too;
 * and from then on it needs nothing of this member. Before the slot is here this member has nothing to say of it.
 *
 * <p>With quick disks, each member sends one row per slot. The sender's row travels with the slot, and each other member reports its
 * append and its fsync together. Those fsyncs are a majority, so the sender reports its own only when somebody's disk is slow.
 *
 * <p>Members are bits, by rank.
 */
final class OwnRow {
    /** So many rows between two heartbeats go to everybody at once. */
    static final int FEW = 50;
    /** How long a row may be owed to members that do not wait for it. */
    private static final long OWED_NANOS = 1_000_000;
    /** How long the report of an append may wait for the fsync. */
    static final long HOLD_NANOS = 2_000_000;
    /** A disk also counts as slow if it is this much slower than another member's. */
    private static final long BEHIND_NANOS_MAX = 1_000_000;

    private final long others;
    private boolean changed = true;
    private boolean hasNews;
    /** Whether the report of an append waits for the fsync. All others are owed the row meanwhile. */
    private boolean holding;
    private boolean diskIsQuick = true;
    /** The members whose last report of an own slot came without its fsync. */
    private long slowDisks;
    private boolean hasUnreportedFsync;
    private long owed;
    private long delivered;
    private long gotNews;
    private boolean payAsked;
    private int promptLeft;

    OwnRow(int ranks, int me) {
        others = (1L << ranks) - 1 & ~(1L << me);
    }

    /** A heartbeat is due. */
    void beat() {
        promptLeft = FEW;
        gotNews = 0;
    }

    /** Whether slots have caused a row to every other member since the last heartbeat. */
    boolean hasSentNewsToAll() {
        return gotNews == others;
    }

    boolean owesAny() {
        return owed != 0;
    }

    /** Something changed that concerns everybody. */
    void changed() {
        changed = true;
    }

    /** Something was secured or claimed. */
    void hasNews() {
        hasNews = true;
    }

    /** An own slot was appended. Everybody gets that slot now, so the row costs no further packet. */
    void appendedOwn() {
        changed = true;
        gotNews = others;
    }

    /** Another member's slot was appended, and its fsync has begun. Nobody is to wait for a slow disk. */
    void hasFirstNews() {
        if (diskIsQuick) {
            holding = true;
        } else {
            hasNews = true;
        }
    }

    boolean isHolding() {
        return holding;
    }

    /** {@code behindNanos}: how long before its end another member had reported the same fsync; 0 if none has. */
    void fsyncTook(long nanos, long behindNanos) {
        diskIsQuick = nanos < HOLD_NANOS && behindNanos < BEHIND_NANOS_MAX;
    }

    /** An own slot was fsynced, in a view whose other members can make it durable by themselves. */
    void fsyncedOwn() {
        hasUnreportedFsync = true;
    }

    /** The member {@code rank} has reported that it has appended a further own slot. */
    void acknowledged(int rank, boolean withFsync) {
        slowDisks = withFsync ? slowDisks & ~(1L << rank) : slowDisks | 1L << rank;
    }

    /** A slot of {@code rank} was delivered in this step. */
    void delivered(int rank) {
        delivered |= 1L << rank;
    }

    /**
     * Ends a step.
     *
     * @param waiting whose slots are under way here
     * @param awaitsLog whether the log is to report an append soon, and with that another row to go out
     * @return who gets the row now
     */
    long take(long waiting, boolean awaitsLog) {
        if (hasUnreportedFsync && (changed || slowDisks != 0)) {
            hasUnreportedFsync = false;
            hasNews = true;
        }
        boolean toAll = changed;
        boolean now = hasNews || !(awaitsLog || holding);
        long waits = waiting | delivered;
        if (changed || hasNews || holding) {
            owed = others;
        }
        holding &= !(changed || hasNews);
        changed = false;
        hasNews = false;
        delivered = 0;
        long due = toAll ? owed : now ? owed & waits : 0;
        if (now && due != owed && promptLeft > 0) {
            promptLeft--;
            due = owed;
        }
        owed &= ~due;
        gotNews |= toAll ? 0 : due;
        return due;
    }

    /** Whether the driver is to be asked, once, to let the rest be paid. */
    boolean takeAsk() {
        boolean ask = owed != 0 && !payAsked;
        payAsked |= ask;
        return ask;
    }

    /** How long from now the driver is to wait with that. */
    long delayNanos() {
        return holding ? HOLD_NANOS : OWED_NANOS;
    }

    /** It is time to pay; returns who gets the row. */
    long takeOwed() {
        long due = owed;
        owed = 0;
        payAsked = false;
        diskIsQuick &= !holding;
        holding = false;
        return due;
    }
}
