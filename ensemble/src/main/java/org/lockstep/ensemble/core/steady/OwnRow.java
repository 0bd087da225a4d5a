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
 * <p>Members are bits, by rank.
 */
final class OwnRow {
    /** So many rows between two heartbeats go to everybody at once. */
    static final int FEW = 50;
    /** After a flush that took too long so many slots are told of as soon as they are secured. */
    static final int AT_ONCE = 20;

    private final long others;
    private boolean changed = true;
    private boolean hasNews;
    private boolean hasFirstNews;
    private boolean owesFirstNews;
    private int atOnceLeft;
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
        owesFirstNews = false;
    }

    /**
     * Something was secured and is to be flushed. If the medium is quick both are told in one row, which spares a row for each slot;
     * if it is not, or has not been of late, nobody is to wait for it.
     */
    void hasFirstNews() {
        if (joinsNews()) {
            hasFirstNews = true;
        } else {
            atOnceLeft--;
            hasNews = true;
        }
    }

    /** Whether what is secured is told with the flush. */
    boolean joinsNews() {
        return atOnceLeft == 0;
    }

    /** A slot of {@code rank} was delivered in this step. */
    void delivered(int rank) {
        delivered |= 1L << rank;
    }

    /**
     * Ends a step.
     *
     * @param waiting whose slots are under way here
     * @param awaitsLog whether the log is to report soon, and with that another row to go out
     * @return who gets the row now
     */
    long take(long waiting, boolean awaitsLog) {
        boolean toAll = changed;
        boolean now = hasNews || !awaitsLog;
        long waits = waiting | delivered;
        if (changed || hasNews || hasFirstNews) {
            owed = others;
        }
        changed = false;
        owesFirstNews |= hasFirstNews;
        hasFirstNews = false;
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

    /** It is time to pay; returns who gets the row. */
    long takeOwed() {
        long due = owed;
        owed = 0;
        payAsked = false;
        if (owesFirstNews) {
            owesFirstNews = false;
            atOnceLeft = AT_ONCE;
        }
        return due;
    }
}
