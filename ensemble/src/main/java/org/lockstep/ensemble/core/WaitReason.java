package org.lockstep.ensemble.core;

import org.jspecify.annotations.NullMarked;

/** What a {@link Role.Waiting} process waits for. */
@NullMarked
public enum WaitReason {
    /** The other servers have not had time to answer. */
    STARTING,
    /** A new ensemble lacks voters. */
    FIRST_VIEW,
    /** It is outside the view, and reaches no majority of the disks that vote. */
    NO_MAJORITY,
    /** It is still in its view, but reaches no majority of the disks that vote. */
    CUT_OFF,
    /** It reaches a majority, but none of them has a view. */
    NO_VIEW,
    /** Its data directory is a copy of another server's. */
    CLONED_DISK,
    /** It lacks a majority, and reaches voters whose data is from another history. */
    OTHER_HISTORY,
    /** Another history serves, but this server's could too, because the two have different voters. */
    OTHER_HISTORY_SERVES,
    /** It has stopped following the log, because its disk is nearly full. */
    LOW_DISK;

    String nextStep() {
        return switch (this) {
            case STARTING -> "";
            case FIRST_VIEW ->
                "If the missing voters are running, lockstep doctor tests the connections to them."
                        + " Otherwise start them.";
            case NO_MAJORITY, CUT_OFF ->
                "If the missing voters are running, lockstep doctor tests the connections to them."
                        + " Otherwise start them with their data."
                        + " If a majority of the disks is lost for good, see docs/tasks/recovery.md.";
            case NO_VIEW -> "If this lasts, start any missing voter, and check the voters' disks and logs.";
            case OTHER_HISTORY ->
                "Empty every server that became a voter after the copies. Then start any missing voter: the history"
                        + " that has a majority serves. If none has, stop all servers"
                        + " and run zkServer.sh recover on the one whose data you want (docs/tasks/recovery.md).";
            case OTHER_HISTORY_SERVES ->
                "Another history is serving. Do not start the missing voters with their data, or two ensembles may"
                        + " take writes. Stop the servers of the history that you do not want, and move lockstep-3"
                        + " out of their dataDir and dataLogDir (docs/tasks/restore-disks.md).";
            case CLONED_DISK -> "Give it a data directory of its own.";
            case LOW_DISK -> "Free up disk space, or delete znodes. It returns by itself.";
        };
    }
}
