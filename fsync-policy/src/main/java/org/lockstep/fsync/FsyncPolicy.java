package org.lockstep.fsync;

/**
 * When a slot is fsynced, and so what a client's reply promises. docs/reference/fsync-policy.md has the whole table.
 *
 * <p>Whoever needs to know something of a policy asks it here, so that another one would be another constant and its column there.
 */
public enum FsyncPolicy {
    /** Every member appends a slot, and a majority fsyncs it, before the reply: a power loss of all loses nothing acknowledged. */
    DURABLE("durable", 0, false, false),
    /** Every member appends a slot before the reply: it survives kill -9 of all, but a power loss of all may lose it. */
    NO_SYNC("no-sync", 2, true, false),
    /** As {@link #NO_SYNC}, and a completed {@code sync} puts everything ordered before it on the medium. */
    WRITE_BARRIER("write-barrier", 1, true, true);

    private final String key;
    private final int number;
    private final boolean lazy;
    private final boolean syncFlushes;

    FsyncPolicy(String key, int number, boolean lazy, boolean syncFlushes) {
        this.key = key;
        this.number = number;
        this.lazy = lazy;
        this.syncFlushes = syncFlushes;
    }

    /** The name in zoo.cfg, in the banner, in mntr. */
    public String key() {
        return key;
    }

    /** For monitors, which want numbers: 0 loses nothing, and the more a power loss can take, the higher. */
    public int number() {
        return number;
    }

    /** True when a reply may precede the flush of what it acknowledges. */
    public boolean isLazy() {
        return lazy;
    }

    /** Whether a client's {@code sync} is answered only when every member has flushed what was ordered before it. */
    public boolean syncFlushes() {
        return syncFlushes;
    }

    /**
     * Whether a flush must begin because the medium is {@code behind} what is secured by as much as it may be, in time or in bytes.
     * Never under a policy that is not lazy: there every append starts an fsync anyway.
     */
    public boolean isFlushDue(long behind, long behindMax) {
        return lazy && behind >= behindMax;
    }

    /**
     * What becomes of acknowledged writes when all servers lose their power, in one clause.
     *
     * @param unsyncedMillisMax how long something secured stays off the medium at most
     */
    public String loss(long unsyncedMillisMax) {
        if (!lazy) {
            return "a write is acknowledged only after it is fsynced";
        }
        return "a power loss of all servers can lose acknowledged writes of the last " + unsyncedMillisMax + " ms"
                + (syncFlushes ? ", never those before a completed sync" : "");
    }

    /** The policy named {@code key} in zoo.cfg; null when there is none of that name. */
    public static FsyncPolicy ofKey(String key) {
        for (FsyncPolicy policy : values()) {
            if (policy.key.equals(key)) {
                return policy;
            }
        }
        return null;
    }
}
