package org.lockstep.state.requests;

import org.lockstep.state.Turn;
import org.lockstep.state.WriteRecord;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.Caller;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.Quotas;
import org.lockstep.state.tree.Tree;
import org.lockstep.state.watches.Events;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.WriteOperation;
import org.lockstep.wire.WriteOperation.Effect;

/**
 * Applies a multi of writes: all of them under one zxid, or none. The record is a sequence of headers {@code (type, done, err)},
 * each with the request behind it, closed by one with {@code done} set. Not thread-safe.
 */
final class MultiWrites {
    static final int NULL_ACL = -1;
    private static final int RESULT_ERROR = -1;

    private final AccessControl access;
    private final NodeStore store;
    private final Events events;
    private final Quotas quotas;
    private final Writes writes;
    private final WriteRequest request;
    private final Caller caller;
    private final JuteReader scan = new JuteReader();
    private final WriteRecord scanned = new WriteRecord();
    private final KeeperExtensions keeper;
    private boolean pathMissing;
    private int count;
    private int succeeded;
    /** Of the request that was executed last. */
    private int outcome;

    MultiWrites(Tree tree, AccessControl access, Writes writes, WriteRequest request, Caller caller, KeeperExtensions keeper) {
        this.keeper = keeper;
        this.access = access;
        this.store = tree.store;
        this.events = tree.events;
        this.quotas = tree.quotas;
        this.writes = writes;
        this.request = request;
        this.caller = caller;
    }

    /**
     * Does the multi in {@code in} and appends its results to {@code out}.
     *
     * @return OK also when a request in it failed and nothing was done: the results say so. An error only for a multi that as a
     *     whole makes no sense. After {@link Turn#UNFINISHED}, {@link #goOn} is to follow
     * @param requests the number of requests in it, from {@link #scan}
     */
    int execute(int requests, JuteReader in, JuteWriter out, Turn turn) {
        store.begin();
        count = requests;
        succeeded = 0;
        outcome = ErrorCode.OK;
        return goOn(in, out, turn);
    }

    /** As {@link #execute}, with {@code in} and {@code out} as the last turn has left them. */
    int goOn(JuteReader in, JuteWriter out, Turn turn) {
        while (succeeded < count && (outcome == ErrorCode.OK || outcome == Turn.UNFINISHED)) {
            int start = in.position();
            long readBefore = store.overlay.bytesRead();
            access.plugged().beginPart(succeeded);
            outcome = outcome == ErrorCode.OK ? executeNext(in, out, turn) : writes.execute(request, out, turn);
            succeeded += outcome == ErrorCode.OK ? 1 : 0;
            long bytes = in.position() - start + store.overlay.bytesRead() - readBefore;
            if (outcome == Turn.UNFINISHED
                    || outcome == ErrorCode.OK && turn.isOver(1 + (int) (bytes / Turn.BYTES_PER_STEP))) {
                return Turn.UNFINISHED;
            }
        }
        if (outcome != ErrorCode.OK) {
            return fail(out, access.plugged().isOpen() ? Turn.ENDLESS : turn); // the next read would forget what is to be asked
        }
        store.commit();
        writeHeader(out, RESULT_ERROR, true, -1);
        return ErrorCode.OK;
    }

    private int fail(JuteWriter out, Turn turn) {
        events.clear();
        if (!store.rollBack(turn)) {
            return Turn.UNFINISHED;
        }
        if (outcome != ErrorCode.QUOTA_EXCEEDED) {
            quotas.takeExcess(); // nothing came of it
        }
        if (outcome == ErrorCode.MARSHALLING_ERROR) {
            return outcome;
        }
        out.reset();
        writeFailure(out, count, succeeded, outcome);
        return ErrorCode.OK;
    }

    private int executeNext(JuteReader in, JuteWriter out, Turn turn) {
        try {
            request.decodePart(in, caller);
        } catch (MalformedRecordException e) {
            return ErrorCode.MARSHALLING_ERROR;
        }
        request.operation = effectiveOperation(request.operation, request.flags);
        writeHeader(out, resultType(request.operation.opcode()), false, ErrorCode.OK);
        return writes.execute(request, out, turn);
    }

    /**
     * In a multi it is the flags that make a container of a create, unlike outside; and a createTTL whose flags ask for no TTL is
     * a plain create (ZooKeeper's {@code MultiOperationRecord}).
     */
    private WriteOperation effectiveOperation(WriteOperation sent, int flags) {
        if (flags == CreateFlags.CONTAINER && sent != WriteOperation.CREATE_IF_NOT_EXISTS) {
            request.ttlMillis = -1;
            return WriteOperation.CREATE_CONTAINER;
        }
        if (sent == WriteOperation.CREATE_TTL && !CreateFlags.isTtl(flags)) {
            request.ttlMillis = -1;
            return WriteOperation.CREATE;
        }
        return sent;
    }

    private static int resultType(int opcode) {
        return opcode == OpCode.CREATE_CONTAINER || opcode == OpCode.CREATE_TTL ? OpCode.CREATE2 : opcode;
    }

    private static void writeFailure(JuteWriter out, int count, int failedAt, int err) {
        for (int i = 0; i < count; i++) {
            int code = i < failedAt ? ErrorCode.OK : i == failedAt ? err : ErrorCode.RUNTIME_INCONSISTENCY;
            writeHeader(out, RESULT_ERROR, false, code);
            out.writeInt(code);
        }
        writeHeader(out, RESULT_ERROR, true, -1);
    }

    static void writeHeader(JuteWriter out, int type, boolean done, int err) {
        out.writeInt(type).writeBoolean(done).writeInt(err);
    }

    /**
     * Steps through the whole record that {@code in} stands before, and leaves {@code in} there.
     *
     * @return the number of requests in it; {@link #NULL_ACL} when one has no ACL, of which ZooKeeper makes an error without
     *     a zxid
     * @throws MalformedRecordException when it cannot be decoded, or a path is null
     */
    int scan(JuteReader in) throws MalformedRecordException {
        scan.wrap(in.buffer(), in.position(), in.remaining());
        pathMissing = false;
        int count = scanRequests(scan);
        if (count >= 0 && pathMissing) {
            throw new MalformedRecordException("null path in a multi");
        }
        return count;
    }

    private int scanRequests(JuteReader in) throws MalformedRecordException {
        int count = 0;
        for (; scanned.readPart(in); count++) {
            if (!checkScanned()) {
                return NULL_ACL;
            }
        }
        return count;
    }

    /** False when the request is a create without an ACL. */
    private boolean checkScanned() throws MalformedRecordException {
        WriteOperation operation = scanned.operation();
        if (!operation.isAllowedInMulti() || RequestType.of(operation.opcode()).isKeeperExtension() && !keeper.isActive()) {
            throw new MalformedRecordException("request type " + operation.opcode() + " in a multi");
        }
        pathMissing |= scanned.pathLength() < 0;
        if (operation.effect() != Effect.CREATE || operation == WriteOperation.CREATE_TTL) {
            return true;
        }
        int flags = scanned.flags();
        if (!CreateFlags.isKnown(flags) || (!scanned.hasNullAcl() && CreateFlags.isTtl(flags))) {
            throw new MalformedRecordException("create with flags " + flags + " in a multi");
        }
        return !scanned.hasNullAcl();
    }
}
