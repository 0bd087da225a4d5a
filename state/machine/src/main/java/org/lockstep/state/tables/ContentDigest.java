package org.lockstep.state.tables;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Digest;
import org.lockstep.state.Node;
import org.lockstep.state.sessions.Session;

/**
 * A digest of what the state contains: the sum of a hash of every znode and every session. Unlike the rolling
 * {@link Digest}, it does not depend on the history, and it can be recomputed from the stored znodes.
 *
 * <p>A znode's hash covers its name but not its parent's path, which the state file does not store. Servers compare
 * these digests and checkpoints store them, so a change to a hash needs a new {@link #VERSION}.
 */
@NullMarked
public final class ContentDigest {
    /** The version of the hash functions. Digests of different versions are never compared. */
    public static final int VERSION = 1;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private long nodeSum;
    private long sessionSum;
    private boolean known = true;

    public ContentDigest() {}

    public long value() {
        return nodeSum + sessionSum;
    }

    public long nodeSum() {
        return nodeSum;
    }

    /** False while the sum is off by an unknown constant, because the state was opened without a stored sum. */
    public boolean isKnown() {
        return known;
    }

    public void restore(StoredContent stored) {
        nodeSum = stored.nodeSum();
        known = stored.known();
    }

    /** Adds the constant that an unknown sum is off by. Does nothing if the sum is known. */
    public void calibrate(long correction) {
        if (!known) {
            nodeSum += correction;
            known = true;
        }
    }

    public void nodeChanged(String path, @Nullable Node from, @Nullable Node to) {
        long name = nameHash(path);
        nodeSum += hash(name, to) - hash(name, from);
    }

    /** Counts a session that is new or has changed. */
    public void sessionChanged(Session session) {
        long hash = finish(mix(mix(0, session.id), (long) session.timeoutMillis << Integer.SIZE ^ session.attach));
        sessionSum += hash - session.contentHash;
        session.contentHash = hash;
    }

    public void sessionRemoved(@Nullable Session session) {
        sessionSum -= session == null ? 0 : session.contentHash;
    }

    /** Hashes the last segment of a path, or a bare name. */
    static long nameHash(String path) {
        long hash = 0;
        for (int i = path.length() - 1; i >= 0 && path.charAt(i) != '/'; i--) {
            hash = hash * MULTIPLIER + path.charAt(i);
        }
        return hash;
    }

    static long hash(long nameHash, @Nullable Node node) {
        return node == null ? 0 : hash(nameHash, node, node.dataHash());
    }

    /** Uses three independent chains, which the processor runs in parallel. */
    static long hash(long nameHash, Node node, long dataHash) {
        long zxids = mix(mix(mix(1, node.czxid), node.mzxid), node.pzxid);
        long counters = mix(mix(2, pack(node.version, node.cversion)), pack(node.aversion, node.childCount));
        long rest = mix(mix(mix(3, node.ctimeMillis), node.mtimeMillis), node.owner);
        return finish(mix(mix(zxids, nameHash) + mix(counters, node.acl.hash()), mix(rest, dataHash)));
    }

    private static long pack(int high, int low) {
        return (long) high << Integer.SIZE | Integer.toUnsignedLong(low);
    }

    private static long mix(long hash, long value) {
        long product = (hash ^ value) * MULTIPLIER;
        return product ^ product >>> Integer.SIZE;
    }

    private static long finish(long hash) {
        return mix(hash, MULTIPLIER);
    }
}
