package org.lockstep.state.requests;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.AclList;
import org.lockstep.state.MultiReadLimits;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.cache.ChildNames;
import org.lockstep.state.cache.ChildWalk;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.cache.Listing;
import org.lockstep.state.cache.SubtreeCount;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.Opening;
import org.lockstep.state.watches.Watcher;
import org.lockstep.state.watches.Watches;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;
import org.lockstep.wire.RecordTooLargeException;
import org.lockstep.wire.RequestType;

/** The reads of single nodes and their watches, checked in ZooKeeper's order. Not thread-safe. */
public final class Reads {
    /** Of the codes that every client library knows, the one that is not answered by trying again. */
    static final int NO_ROOM_FOR_WATCH = ErrorCode.BAD_ARGUMENTS;

    /** How much of a listing that is not cached is read from the base in one go, before it is streamed instead. */
    private static final int WALKED_BYTES_MAX = 64 << 10;

    private static final Pattern DIGEST_SECRET = Pattern.compile(":.*");

    private final NodeStore store;
    private final AccessControl access;
    private final Watches watches;
    private final PathDecoder paths;
    private final KeeperExtensions keeper;
    private final FilteredLists filteredLists;
    private final MultiReads multiReads;
    private final ReadRequest request;
    private MultiReadLimits multiReadLimits = MultiReadLimits.DEFAULTS;
    private byte[] membership;
    private long membershipVersion;
    private boolean hidesStoredMembership;

    public Reads(NodeStore store, AccessControl access, Watches watches, PathDecoder paths, KeeperExtensions keeper) {
        this.store = store;
        this.access = access;
        this.watches = watches;
        this.paths = paths;
        this.keeper = keeper;
        filteredLists = new FilteredLists(store.overlay, access);
        multiReads = new MultiReads(this, filteredLists, access.plugged(), paths);
        request = new ReadRequest(paths);
    }

    /** As {@code StateMachine.showMembership}. */
    public void showMembership(byte[] text, long version, boolean hidesStored) {
        hidesStoredMembership = hidesStored;
        membership = text;
        membershipVersion = version;
    }

    /** As {@code StateMachine.limitMultiReads}. */
    public void limitMultiReads(MultiReadLimits limits) {
        multiReadLimits = limits;
    }

    private MultiReadLimits limitsOf(int opcode) {
        return opcode == OpCode.MULTI_READ ? multiReadLimits : MultiReadLimits.NONE;
    }

    /** What a client is shown of a node: itself, but for {@code /zookeeper/config} as long as no request gave it data. */
    Node shown(Entry entry) {
        Node node = entry.node();
        if (membership == null || node.dataLength() > 0 && !hidesStoredMembership || !entry.path.equals(Opening.CONFIG_PATH)) {
            return node;
        }
        return node.withData(membership, -1, membershipVersion, 0);
    }

    /** As {@code StateMachine.read}, but what it leaves in {@code out} after an error is the caller's to take back. */
    public int execute(int opcode, Identities identities, JuteReader in, Watcher watcher, JuteWriter out, LargeReplies large)
            throws MalformedRecordException {
        boolean needsKeeper = opcode == OpCode.FILTERED_LIST || opcode == OpCode.KEEPER_MULTI_READ;
        if (needsKeeper ? !keeper.isActive() : !RequestType.of(opcode).readsNodes()) {
            return ErrorCode.UNIMPLEMENTED;
        }
        if (opcode == OpCode.MULTI_READ || opcode == OpCode.KEEPER_MULTI_READ) {
            return multiReads.execute(needsKeeper, limitsOf(opcode), identities, in, watcher, out, large);
        }
        request.decode(opcode, in);
        return answer(request, identities, watcher, out, large);
    }

    /** @param large null for a getData whose data is to be written in place, whatever its size */
    int answer(ReadRequest read, Identities identities, Watcher connection, JuteWriter out, @Nullable LargeReplies large) {
        Watcher watcher = read.watch ? connection : null;
        return switch (read.opcode) {
            case OpCode.GET_DATA -> getData(read.path, identities, watcher, out, large);
            case OpCode.EXISTS -> exists(read.path, identities, watcher, out);
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2, OpCode.FILTERED_LIST -> getChildren(read, identities, watcher, out, large);
            case OpCode.GET_ACL -> getAcl(read.path, identities, out);
            case OpCode.GET_ALL_CHILDREN_NUMBER -> getAllChildrenNumber(read.path, identities, out);
            default -> ErrorCode.UNIMPLEMENTED;
        };
    }

    /** {@code stored}, or else the server's own node at that path, if there is one. */
    Entry orKeeperNode(Entry stored, String path) {
        return stored == null && keeper.reserves(path) ? KeeperNodes.find(path) : stored;
    }

    boolean isKeeperNode(String path) {
        return keeper.reserves(path);
    }

    /** As {@code StateMachine.plan}. */
    public ReadPlan plan(int opcode, byte[] record) {
        return new ReadPlan(opcode, record, newRequest(), limitsOf(opcode));
    }

    /** As {@code StateMachine.readInSlices}. */
    public StreamedReply readInSlices(ReadPlan plan, Identities identities, Watcher watcher, LargeReplies large)
            throws MalformedRecordException {
        plan.finish();
        return large.open(costChanged ->
                new SlicedRead(this, store.overlay, watches, plan, identities, watcher, costChanged, large::isHalfFull));
    }

    /** For a client whose identities need no authentication provider. */
    boolean mayRead(Node node, Identities identities) {
        return access.allows(node.acl, Perms.READ, identities, null, null);
    }

    /** The node that a client would find at {@code path}, or null; it is not kept in the heap. */
    Node peek(String path) {
        Entry own = orKeeperNode(null, path);
        return own != null ? own.node() : store.overlay.peek(path.isEmpty() ? "/" : path);
    }

    /** Whether a client would find a znode at {@code path}. That includes the server's own, which are not stored. */
    public boolean isVisible(String path) {
        return peek(path) != null;
    }

    ReadRequest newRequest() {
        return new ReadRequest(paths);
    }

    /** A path that must not be null: ZooKeeper fails over one as over a broken record. */
    String readPath(JuteReader in) throws MalformedRecordException {
        String path = paths.read(in);
        if (path == null) {
            throw new MalformedRecordException("null path");
        }
        return path;
    }

    private boolean may(Entry entry, int perms, Identities identities) {
        return access.allows(entry.node().acl, perms, identities, entry.path, null);
    }

    /** As {@code StateMachine.allows}. */
    public boolean allows(String path, int perms, Identities identities) {
        Entry entry = store.find(path);
        return entry != null && may(entry, perms, identities);
    }

    /** The node at {@code path}, unless it is certain that the holder of {@code identities} cannot read it; then null. */
    Entry maybeReadable(String path, Identities identities) {
        Entry entry = store.find(path);
        return entry != null && (identities.holdsPlugged() || may(entry, Perms.READ, identities)) ? entry : null;
    }

    /** The path of a read that is about a single node, which is none of the system's; else null. */
    private String ordinaryPath(int opcode, JuteReader in) {
        try {
            return ReadRequest.showsOneZnode(opcode) ? ifOrdinary(readPath(in)) : null;
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    private String ifOrdinary(String path) {
        boolean isSystem = path.startsWith(NodeStore.QUOTA_ROOT) // statistics change without a zxid
                || keeper.isEnabled() && KeeperNodes.covers(path);
        return path.isEmpty() || isSystem ? null : path;
    }

    /** False only if this local request cannot show anything of what the request with {@code zxid} has done so far. */
    public boolean mayShow(long zxid, int opcode, JuteReader in) {
        if (opcode == OpCode.MULTI_READ) {
            return somePartMayShow(zxid, in);
        }
        return opcode != OpCode.PING && opcode != OpCode.WHO_AM_I && mayShow(zxid, ordinaryPath(opcode, in));
    }

    private boolean somePartMayShow(long zxid, JuteReader in) {
        ReadRequest part = newRequest();
        try {
            while (part.decodePart(in)) {
                if (mayShow(zxid, ifOrdinary(part.path))) {
                    return true;
                }
            }
            return false;
        } catch (MalformedRecordException e) {
            return true;
        }
    }

    private boolean mayShow(long zxid, String ordinaryPath) {
        if (ordinaryPath == null) {
            return true;
        }
        Entry entry = store.overlay.inHeap(ordinaryPath);
        return entry != null && (entry.node() == null || entry.node().mzxid == zxid || entry.node().pzxid == zxid);
    }

    /** As {@code StateMachine.hangsOnSessions}. */
    public boolean hangsOnSessions(int opcode, JuteReader in, LongPredicate mayEnd) {
        String path = ordinaryPath(opcode, in);
        Entry entry = path == null ? null : store.find(path);
        return path == null || entry != null && (entry.node().childCount > 0
                || Owner.isSession(entry.node().owner) && mayEnd.test(entry.node().owner));
    }

    private int getData(String path, Identities identities, Watcher watcher, JuteWriter out, LargeReplies large) {
        Entry entry = orKeeperNode(store.findToRead(path), path);
        if (entry == null) {
            return ErrorCode.NO_NODE;
        }
        if (!may(entry, Perms.READ, identities)) {
            return ErrorCode.NO_AUTH;
        }
        if (watcher != null && !watches.addData(path, watcher)) {
            return NO_ROOM_FOR_WATCH;
        }
        Node node = shown(entry);
        if (large != null) {
            large.writeData(out, node.readData());
        } else {
            out.writeBuffer(node.readData());
        }
        Stats.write(out, node);
        return ErrorCode.OK;
    }

    private int exists(String path, Identities identities, Watcher watcher, JuteWriter out) {
        if (path.indexOf('\0') >= 0) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        Entry entry = orKeeperNode(store.findToRead(path), path);
        if (entry != null && !may(entry, Perms.READ, identities)) {
            return ErrorCode.NO_AUTH;
        }
        if (watcher != null && !watches.addData(path, watcher)) {
            return NO_ROOM_FOR_WATCH;
        }
        if (entry == null) {
            return ErrorCode.NO_NODE;
        }
        Stats.write(out, shown(entry));
        return ErrorCode.OK;
    }

    private int getChildren(ReadRequest read, Identities identities, Watcher watcher, JuteWriter out, LargeReplies large) {
        Entry entry = orKeeperNode(store.find(read.path), read.path);
        if (entry == null) {
            return ErrorCode.NO_NODE;
        }
        if (!may(entry, Perms.READ, identities)) {
            return ErrorCode.NO_AUTH;
        }
        boolean mustFilter = read.filter != ReadRequest.ALL && entry.node().childCount > 0 && !keeper.reserves(read.path);
        Set<String> ephemerals = mustFilter ? filteredLists.ephemeralChildren(entry, identities) : Set.of();
        if (ephemerals == null) {
            return ErrorCode.NO_AUTH;
        }
        if (watcher != null && !watches.addChild(read.path, watcher)) {
            return NO_ROOM_FOR_WATCH;
        }
        if (read.filter == ReadRequest.EPHEMERAL_ONLY) {
            out.writeStrings(ephemerals);
        } else if (ephemerals.isEmpty()) {
            writeChildren(entry, out, large);
        } else {
            filteredLists.writeChildrenExcept(entry, ephemerals, out);
        }
        if (read.opcode != OpCode.GET_CHILDREN) {
            Stats.write(out, shown(entry));
        }
        return ErrorCode.OK;
    }

    private void writeChildren(Entry entry, JuteWriter out, LargeReplies large) {
        if (entry.node().childCount == 0) {
            out.writeInt(0);
            return;
        }
        if (keeper.reserves(entry.path)) {
            out.writeStrings(KeeperNodes.CHILDREN);
            return;
        }
        ChildNames names = store.overlay.names(entry);
        if (names != null) {
            // A live migration that is clearing the tree does not keep the counts.
            if (names.names().size() != entry.node().childCount && store.sourceDigest == null) {
                store.overlay.dropNames(entry);
                throw store.overlay.wrongChildCount(entry.path, entry.node().childCount, names.names().size());
            }
            names.writeTo(out);
            return;
        }
        Listing listing = store.overlay.answers.listing(entry.path);
        store.overlay.answers.goOn(listing, Turn.ENDLESS);
        boolean isCached = listing.count() == entry.node().childCount;
        if (isCached && !large.shouldStream(listing.names().encodedBytes())) {
            listing.names().writeTo(out);
        } else if (isCached || !writeByWalking(entry, out, large.canStream() ? WALKED_BYTES_MAX : Long.MAX_VALUE)) {
            large.addChildren(out, store.overlay, entry);
        }
    }

    /** Returns false, and leaves nothing in {@code out}, if the names take more than about {@code bytesMax}. */
    private boolean writeByWalking(Entry entry, JuteWriter out, long bytesMax) {
        int start = out.length();
        out.writeInt(entry.node().childCount);
        int[] found = new int[1];
        long[] bytes = new long[1];
        new ChildWalk(store.overlay, entry.path).goOn(steps -> bytes[0] > bytesMax, name -> {
            found[0]++;
            bytes[0] += Integer.BYTES + name.length();
            if (bytes[0] <= bytesMax) {
                out.writeString(name);
            }
        });
        if (bytes[0] > bytesMax) {
            out.truncate(start);
            return false;
        }
        if (found[0] != entry.node().childCount) {
            throw store.overlay.wrongChildCount(entry.path, entry.node().childCount, found[0]);
        }
        return true;
    }

    private int getAcl(String path, Identities identities, JuteWriter out) {
        Entry entry = orKeeperNode(store.find(path), path);
        if (entry == null) {
            return ErrorCode.NO_NODE;
        }
        if (!may(entry, Perms.READ | Perms.ADMIN, identities)) {
            return ErrorCode.NO_AUTH;
        }
        AclList acl = entry.node().acl.loaded();
        access.plugged().beginPart(1); // a provider may have said yes to reading only
        if (may(entry, Perms.ADMIN, identities)) {
            out.writeRaw(acl.encoded(), 0, acl.encoded().length);
        } else {
            out.writeAcls(masked(acl.entries()));
        }
        Stats.write(out, shown(entry));
        return ErrorCode.OK;
    }

    /** The list with the secret part of digest ids hidden, for readers who may not administer. */
    private static List<Acl> masked(List<Acl> acls) {
        List<Acl> masked = new ArrayList<>(acls.size());
        for (Acl acl : acls) {
            Id id = acl.id();
            masked.add(DigestAuth.SCHEME.equals(id.scheme())
                    ? new Acl(acl.perms(), new Id(id.scheme(), DIGEST_SECRET.matcher(id.id()).replaceAll(":x")))
                    : acl);
        }
        return masked;
    }

    private int getAllChildrenNumber(String path, Identities identities, JuteWriter out) {
        Entry entry = orKeeperNode(store.find(path), path);
        if (entry == null) {
            return ErrorCode.NO_NODE;
        }
        if (!may(entry, Perms.READ, identities)) {
            return ErrorCode.NO_AUTH;
        }
        if (path.isEmpty()) {
            // ZooKeeper keeps the root under two names, and under this one counts the other.
            out.writeInt((int) store.nodeCount);
        } else if (path.equals("/")) {
            out.writeInt((int) store.nodeCount - 1);
        } else if (keeper.reserves(path)) {
            out.writeInt(entry.node().childCount);
        } else {
            int count = countBelow(entry);
            if (count == SubtreeCount.TOO_LARGE) {
                throw new RecordTooLargeException("counting the subtree would have to remember too many names, as when very many "
                        + "znodes get children meanwhile; try again, or count smaller subtrees");
            }
            out.writeInt(count);
        }
        return ErrorCode.OK;
    }

    private int countBelow(Entry top) {
        SubtreeCount count = store.overlay.answers.hasCount(top.path) ? null : quickCount(top);
        if (count == null) {
            count = store.overlay.answers.count(top.path);
            count.goOn(Turn.ENDLESS);
        }
        return count.count();
    }

    /** The count of a subtree that is too small for it to be kept; null for any other. */
    SubtreeCount quickCount(Entry top) {
        int[] left = {Preparation.QUICK_STEPS};
        SubtreeCount count = new SubtreeCount(store.overlay, top.path);
        return top.node().childCount < left[0] && count.goOn(steps -> (left[0] -= steps) < 0) ? count : null;
    }
}
