package org.lockstep.state.sessions;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import org.lockstep.state.HeapShare;

/** A session: its timeout, how often it moved and where it is now, and the ephemerals that go with it. */
public final class Session {
    /** If the server that ends a session in steps fails, the others expire the session at once, and so finish the work. */
    public static final int ENDING_TIMEOUT_MILLIS = 1;

    public final long id;
    public int timeoutMillis;
    public int attach;
    public SessionOwner owner;
    /**
     * The client needs no watch event up to this zxid, because it has read them or did not exist yet. 0 if that is unknown. It is in
     * no digest, because an older release drops it from its checkpoints.
     */
    public long eventPosition;
    /** See {@code StateMachine.highestVisibleZxid}. It is in no digest. */
    public long highestVisibleZxid = Long.MAX_VALUE;
    /** Null if its password follows from its id. It is in no digest, because ZooKeeper's snapshots cannot hold it. */
    public PasswordHash passwordHash;

    /** What this session adds to the {@code ContentDigest}. */
    public long contentHash;
    /** The IP address of its last handshake, for the log. Null if this process has not applied that. */
    public String clientHost;
    /** In the order in which they came, as far as this process has seen that. */
    private Set<String> ephemerals = Set.of();
    /** What the paths of the ephemerals take, by {@link HeapShare#costBytes}. */
    private long ephemeralBytes;

    public Session(long id, int timeoutMillis, int attach, SessionOwner owner) {
        this.id = id;
        this.timeoutMillis = timeoutMillis;
        this.attach = attach;
        this.owner = owner;
    }

    public void addEphemeral(String path) {
        if (ephemerals.isEmpty()) {
            ephemerals = new LinkedHashSet<>();
        }
        if (ephemerals.add(path)) {
            ephemeralBytes += HeapShare.costBytes(path);
        }
    }

    public void removeEphemeral(String path) {
        if (!ephemerals.isEmpty() && ephemerals.remove(path)) {
            ephemeralBytes -= HeapShare.costBytes(path);
        }
    }

    public boolean isEnding() {
        return owner.isEnding();
    }

    /** Whether it comes from a snapshot that was taken while it was ending. ZooKeeper's format keeps the timeout, but no owner. */
    public boolean wasEndingInSnapshot() {
        return timeoutMillis == ENDING_TIMEOUT_MILLIS && owner.equals(SessionOwner.NOBODY);
    }

    public boolean beganEndingBefore(Session other) {
        return isEnding() && other.isEnding() && owner.incarnation() < other.owner.incarnation();
    }

    /** What counts against the limit for one session. */
    public long ephemeralBytes() {
        return ephemeralBytes;
    }

    /** Not to be changed by the caller. */
    public Set<String> ephemerals() {
        return ephemerals;
    }

    /** As {@link #ephemerals}, for who deletes all of them: the session forgets them, and need not do so one by one. */
    public Set<String> takeEphemerals() {
        Set<String> taken = ephemerals;
        ephemerals = Set.of();
        ephemeralBytes = 0;
        return taken;
    }

    /** The paths in the one order that every member deletes them in, whatever its history. */
    public String[] sortedEphemerals() {
        String[] paths = ephemerals.toArray(new String[0]);
        Arrays.sort(paths);
        return paths;
    }
}
