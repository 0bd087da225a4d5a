package org.lockstep.replica.settings;

import org.lockstep.fsync.FsyncPolicy;

/**
 * How a replica trades safety, latency and background work.
 *
 * @param policy the fsync policy of views that carry no settings
 * @param maxUnsyncedBytes lazy policies: the most payload bytes that stay off the medium
 * @param checkpointMillis the longest an applied change stays out of the state environment, or {@link #CHECKPOINTS_AS_NEEDED}
 * @param checkpointBytes log bytes applied after which a checkpoint is made early
 * @param logKeptBytes how much of the log is kept for those who are away or slow
 * @param outstandingMax ordered requests in flight above which no more should be taken in
 * @param zxidsPerView requests ordered in one view before it gives way to the next, so that the low half of a zxid never runs
 * over
 * @param slotBytesMax the largest payload of a slot
 * @param fsyncWarningMillis a commit of the log that takes longer is logged and counted
 * @param localReads reads do not wait for what the clients of other servers were told
 * @param heapBytes how large the heap may grow: what waits for the medium takes a part of it
 */
public record ReplicaOptions(FsyncPolicy policy, long maxUnsyncedBytes, long checkpointMillis,
        long checkpointBytes, long logKeptBytes, int outstandingMax, long zxidsPerView, int slotBytesMax,
        long fsyncWarningMillis, boolean localReads, long heapBytes) {
    /** The low half of a zxid, less room for what may be in flight when it is noticed. */
    public static final long ZXIDS_PER_VIEW = 0xffff_ffffL - (1 << 20);
    /** Checkpoints follow the amount of log to replay. */
    public static final long CHECKPOINTS_AS_NEEDED = 0;

    private static final long DEFAULT_TIMER_MILLIS = 1000;

    /** How often the server considers a checkpoint. */
    public long checkpointTimerMillis() {
        return checkpointMillis == CHECKPOINTS_AS_NEEDED ? DEFAULT_TIMER_MILLIS : checkpointMillis;
    }
}
