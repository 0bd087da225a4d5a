package org.lockstep.replica.apply;

/** How an ordered request of this server has come to be applied: for the log of slow ones. Times are monotonic. */
public interface AppliedRequest {
    /** In a few words what it is, without data; fit for a line of the log. */
    String text();

    /** When it got its place in the order. */
    long orderedNanos();

    /** When it was in this server's log; 0 when the others had it earlier, or this server has it applied for others. */
    long securedNanos();
}
