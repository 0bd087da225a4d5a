package org.lockstep.state.migration;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.tree.Tree;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.Paths;

/**
 * The metadata of a znode in a backup. A restore writes the znode with ordinary requests, and then sends this for the
 * rest.
 *
 * @param dataHash if the znode has other data, a client has changed it meanwhile, and only its counter is raised
 */
@NullMarked
public record RestoredStat(
        String path,
        Scope scope,
        long dataHash,
        long czxid,
        long mzxid,
        long pzxid,
        long ctimeMillis,
        long mtimeMillis,
        int version,
        int cversion,
        int aversion,
        long owner) {
    /** How much is restored. The order is part of the log's format. */
    public enum Scope {
        /** The sequence counter, which is never lowered. */
        COUNTER,
        /**
         * Also versions, times and kind. The zxids stay current, so that a client that reconnects notices the change.
         */
        VERSIONS,
        /** Also the zxids. */
        ZXIDS
    }

    public static RestoredStat of(String path, Scope scope, Node node) {
        return new RestoredStat(
                path,
                scope,
                node.dataHash(),
                node.czxid,
                node.mzxid,
                node.pzxid,
                node.ctimeMillis,
                node.mtimeMillis,
                node.version,
                node.cversion,
                node.aversion,
                node.owner);
    }

    void writeTo(JuteWriter out) {
        out.writeString(path).writeInt(scope.ordinal()).writeLong(dataHash);
        out.writeLong(czxid).writeLong(mzxid).writeLong(pzxid);
        out.writeLong(ctimeMillis).writeLong(mtimeMillis);
        out.writeInt(version).writeInt(cversion).writeInt(aversion).writeLong(owner);
    }

    static RestoredStat read(JuteReader in) throws MalformedRecordException {
        String path = in.readString();
        int scope = in.readInt();
        if (!Paths.isValid(path) || scope < 0 || scope >= Scope.values().length) {
            throw new MalformedRecordException("a restored stat has an invalid path or scope");
        }
        return new RestoredStat(
                path,
                Scope.values()[scope],
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readLong());
    }

    /** The highest zxid that it puts into the tree. */
    long highestZxid() {
        return scope == Scope.ZXIDS ? Math.max(czxid, Math.max(mzxid, pzxid)) : 0;
    }

    private boolean hasTimesAndKindOf(Node live) {
        return ctimeMillis == live.ctimeMillis && mtimeMillis == live.mtimeMillis && owner == live.owner;
    }

    /**
     * Does nothing if the znode is missing or ephemeral.
     *
     * @param keepsHigherVersions whether {@link Scope#VERSIONS} only raises them
     */
    void applyTo(Tree tree, long zxid, boolean keepsHigherVersions) {
        Entry entry = tree.store.find(path);
        if (entry == null || Owner.isSession(entry.node().owner) || Owner.isSession(owner)) {
            return;
        }
        Node live = entry.node();
        int counter = Integer.compareUnsigned(cversion, live.cversion) > 0 ? cversion : live.cversion;
        if (scope == Scope.COUNTER || dataHash != live.dataHash()) {
            if (counter != live.cversion) {
                tree.store.replace(entry, live.withChildren(counter, 0, live.pzxid));
            }
            return;
        }
        boolean withZxids = scope == Scope.ZXIDS;
        boolean onlyRaises = keepsHigherVersions && !withZxids;
        int newVersion = onlyRaises ? Math.max(version, live.version) : version;
        int newAversion = onlyRaises ? Math.max(aversion, live.aversion) : aversion;
        boolean isOtherVersion = newVersion != live.version;
        boolean hasSameVersions = !isOtherVersion && counter == live.cversion && newAversion == live.aversion;
        if (!withZxids && hasSameVersions && hasTimesAndKindOf(live)) {
            return; // or a restore that changes one znode would write the whole tree again
        }
        long modified = isOtherVersion ? zxid : live.mzxid;
        tree.store.replace(
                entry,
                new Node(
                        withZxids ? czxid : live.czxid,
                        withZxids ? mzxid : modified,
                        withZxids ? pzxid : live.pzxid,
                        ctimeMillis,
                        mtimeMillis,
                        newVersion,
                        counter,
                        newAversion,
                        live.childCount,
                        owner,
                        live.acl,
                        live.readData()));
        if (isOtherVersion) { // clients cache versions for their conditional writes
            tree.events.dataChanged(entry, entry.node().acl);
        }
    }
}
