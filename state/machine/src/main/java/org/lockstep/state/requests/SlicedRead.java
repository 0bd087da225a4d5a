package org.lockstep.state.requests;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.cache.Overlay;
import org.lockstep.state.cache.ReplyPart;
import org.lockstep.state.cache.TreeSnapshot;
import org.lockstep.state.watches.Watcher;
import org.lockstep.state.watches.Watches;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * The reply to a multiRead in either form, or to a filtered list, of any size. It goes through the request twice in
 * time slices, to measure the reply and to write it. Both passes read one {@link TreeSnapshot}.
 *
 * <p>A watch is set when the first pass reaches it, or just before its znode changes if that comes first. Either way
 * it fires as if it had been set at the moment of the snapshot.
 */
@NullMarked
final class SlicedRead implements ReplyPart {
    private static final int WATCH_COST_BYTES = 128;

    private final Reads reads;
    private final Overlay overlay;
    private final Watches watches;
    private final ReadPlan plan;
    private final Identities identities;
    private final Watcher watcher;
    private final TreeSnapshot snapshot;
    private final BooleanSupplier memoryIsShort;
    /** By path, the kinds of watches for which there was no memory. */
    private final Map<String, Integer> refusedWatches = new HashMap<>();

    private long length;
    private long writtenBytes;

    // What counts against the plan's limits, and why they are exceeded.
    private int measuredOps;
    private long responseBytes;
    private @Nullable String refusal;

    // The result of the current part is its head, its body if it has one, and its tail.
    private final JuteWriter head = new JuteWriter();
    private final JuteWriter tail = new JuteWriter();
    private @Nullable ReplyPart body;
    private boolean inPart;
    private boolean bodyMeasured;
    private int error;

    SlicedRead(
            Reads reads,
            Overlay overlay,
            Watches watches,
            ReadPlan plan,
            Identities identities,
            Watcher watcher,
            Runnable costChanged,
            BooleanSupplier memoryIsShort) {
        this.memoryIsShort = memoryIsShort;
        this.reads = reads;
        this.overlay = overlay;
        this.watches = watches;
        this.plan = plan;
        this.identities = identities;
        this.watcher = watcher;
        this.snapshot = new TreeSnapshot(overlay, plan.scope, this::setWatches, costChanged);
    }

    /** The error for the reply's header, once it is measured. */
    int error() {
        if (refusal != null) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        return plan.isMulti() ? ErrorCode.OK : error;
    }

    @Nullable
    String refusal() {
        return refusal;
    }

    boolean hasRefusedWatch() {
        return !refusedWatches.isEmpty();
    }

    @Override
    public boolean measure(Turn turn) {
        while (length <= Integer.MAX_VALUE && (inPart || beginPart(turn))) { // a longer reply cannot be sent
            if (!measureBody(turn)) {
                return false;
            }
            length += head.length() + (body == null ? 0 : body.length()) + tail.length();
            if (body != null) {
                responseBytes += body instanceof SnapshotListing listing ? listing.countedBytes() : body.length();
            }
            endPart();
            refusal = plan.limits.refusal(++measuredOps, responseBytes);
            if (refusal != null) {
                return true;
            }
            if (turn.isOver(0)) {
                return false;
            }
        }
        writeEnd(head.reset());
        length += head.length();
        plan.rewind();
        return true;
    }

    private boolean measureBody(Turn turn) {
        if (body != null && !bodyMeasured) {
            bodyMeasured = body.measure(turn);
            if (bodyMeasured && body instanceof SnapshotListing listing && !listing.isReadable()) {
                fail(ErrorCode.NO_AUTH);
            }
            return bodyMeasured;
        }
        return true;
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public boolean write(JuteWriter out, int bytesMax, Turn turn) {
        int start = out.length();
        boolean done = writeParts(out, bytesMax, turn);
        writtenBytes += out.length() - start;
        // The frame's length has been sent. A new skipACL or list of members can still change a result.
        if (writtenBytes > length || done && writtenBytes < length) {
            throw new IllegalStateException("the reply to a read has changed while it was sent");
        }
        return done;
    }

    private boolean writeParts(JuteWriter out, int bytesMax, Turn turn) {
        while (inPart || beginPart(turn)) {
            if (body instanceof SnapshotListing listing && listing.isFiltered() && !measureBody(turn)) {
                return false;
            }
            out.writeRaw(head.array(), 0, head.length());
            head.reset();
            if (body != null && !body.write(out, bytesMax, turn)) {
                return false;
            }
            out.writeRaw(tail.array(), 0, tail.length());
            endPart();
            if (turn.isOver(0) || out.length() >= bytesMax) {
                return false;
            }
        }
        writeEnd(out);
        return true;
    }

    private void writeEnd(JuteWriter out) {
        if (plan.isMulti()) {
            MultiReads.writeEnd(out);
        }
    }

    /** Returns false at the end of the request. */
    private boolean beginPart(Turn turn) {
        try {
            inPart = plan.nextPart();
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("a request has changed since it was planned", e);
        }
        if (inPart) {
            overlay.settleDebt();
            long bytesBefore = overlay.bytesRead();
            readPart(plan.part);
            long bytes = plan.part.path.length() + overlay.bytesRead() - bytesBefore;
            turn.isOver(1 + (int) (bytes / Turn.BYTES_PER_STEP)); // the caller asks again
        }
        return inPart;
    }

    private void readPart(ReadRequest part) {
        if (part.watch) {
            setWatches(part.path);
        }
        Entry entry = reads.orKeeperNode(snapshot.find(plan.storedPath()), part.path);
        if (part.opcode == OpCode.EXISTS && part.path.indexOf('\0') >= 0) {
            fail(ErrorCode.BAD_ARGUMENTS);
        } else if (part.watch && (refusedWatches.getOrDefault(part.path, 0) & plan.watchKind()) != 0) {
            fail(Reads.NO_ROOM_FOR_WATCH);
        } else if (entry == null) {
            fail(ErrorCode.NO_NODE);
        } else if (!mayRead(entry.node())) {
            fail(ErrorCode.NO_AUTH);
        } else {
            succeed(part, entry);
        }
    }

    private boolean mayRead(Node node) {
        return reads.mayRead(node, identities);
    }

    private void fail(int code) {
        closeBody();
        beginResult(code);
    }

    private void beginResult(int code) {
        error = code;
        head.reset();
        tail.reset();
        if (plan.isMulti() && code == ErrorCode.OK) {
            MultiReads.writeHeader(head, plan.part, code);
        } else if (plan.isMulti()) {
            MultiReads.writeFailure(plan.isKeeperForm(), plan.part, code, head);
        }
    }

    private void succeed(ReadRequest part, Entry entry) {
        beginResult(ErrorCode.OK);
        Node node = reads.shown(entry);
        if (part.opcode == OpCode.GET_DATA && node == entry.node() && node.dataLength() >= SnapshotData.BYTES_MIN) {
            head.writeInt(node.dataLength());
            body = new SnapshotData(snapshot, entry, memoryIsShort);
        } else if (part.opcode == OpCode.GET_DATA) {
            byte[] data = node.readData();
            head.writeInt(data == null ? -1 : data.length);
            body = data == null ? null : new ReplyPart.Bytes(data, 0, data.length);
        } else if (ReadRequest.listsChildren(part.opcode)) {
            listChildren(entry, part.filter);
        }
        if (part.opcode != OpCode.GET_CHILDREN) {
            Stats.write(tail, node);
        }
    }

    private void listChildren(Entry parent, byte filter) {
        if (parent.node().childCount > 0 && !reads.isKeeperNode(parent.path)) {
            body = new SnapshotListing(snapshot, parent, filter, this::mayRead);
        } else if (parent.node().childCount > 0 && filter != ReadRequest.EPHEMERAL_ONLY) {
            head.writeStrings(KeeperNodes.CHILDREN);
        } else {
            head.writeInt(0);
        }
    }

    private void endPart() {
        closeBody();
        inPart = false;
        bodyMeasured = false;
    }

    private void closeBody() {
        if (body != null) {
            body.close();
            body = null;
        }
    }

    /** Sets those of the request's watches on this path that are not set yet. */
    private void setWatches(String path) {
        Integer kinds = plan.unsetWatches.remove(path);
        if (kinds == null || path.indexOf('\0') >= 0) {
            return;
        }
        Node node = reads.peek(path); // it has not changed since the snapshot
        int allowed = node == null ? kinds & ReadPlan.EXISTS_WATCH : mayRead(node) ? kinds : 0;
        int onData = allowed & ~ReadPlan.CHILD_WATCH;
        int onChildren = allowed & ReadPlan.CHILD_WATCH;
        int refused = onData == 0 || watches.addData(path, watcher) ? 0 : onData;
        refused |= onChildren == 0 || watches.addChild(path, watcher) ? 0 : onChildren;
        if (refused != 0) {
            refusedWatches.put(path, refused);
        }
    }

    @Override
    public long costBytes() {
        long watchBytes = (long) (plan.unsetWatches.size() + refusedWatches.size()) * WATCH_COST_BYTES;
        return snapshot.costBytes() + watchBytes + (body == null ? 0 : body.costBytes());
    }

    @Override
    public void close() {
        closeBody();
        snapshot.close();
    }
}
