package org.lockstep.state.requests;

import java.nio.charset.StandardCharsets;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.state.WriteRecord;
import org.lockstep.state.collections.BytesCache;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.WriteOperation.Effect;

/**
 * Which nodes ordered requests may change, and which ones a read looks at, as hashes of their paths: what a request changes
 * that a read looks at has a hash in common with it. The reverse need not hold. Nothing is decoded but what leads to a path,
 * and what is not understood counts for everything. Reusable; not thread-safe.
 */
public final class TouchedPaths {
    private static final byte[] ROOT = {'/'};
    /** Below it are the counts of quotas, which change with what they count. */
    private static final byte[] SYSTEM = {'/', 'z', 'o', 'o', 'k', 'e', 'e', 'p', 'e', 'r'};
    /** Whether it exists decides what the server shows below it. */
    private static final byte[] KEEPER = KeeperNodes.ROOT.getBytes(StandardCharsets.US_ASCII);
    private static final int ROOT_HASH = hash(ROOT, 0, 1);
    /** What {@link Writes} appends to the name of a sequential node: so many digits, and rarely a sign before as many. */
    private static final int SEQUENCE_DIGITS = 10;
    /** Tells a name that a number will be appended to from the same name as it is. */
    private static final int STEM = 0x5bd1e995;
    /** Tells all that is below a path from the path itself. */
    private static final int SUBTREE = 0x27d4eb2f;

    /** Hashing the paths of a longer multiRead would block the event loop for milliseconds. */
    private static final int MAX_EXAMINED_READ_BYTES = 1 << 20;

    private final BatchReader batch = new BatchReader();
    private final WriteRecord write = new WriteRecord();
    private final Command command = new Command();
    /** Apart from {@link #in}, because the visitor of a read may call {@link #ofBatch}. */
    private final JuteReader writeBody = new JuteReader();
    private final JuteReader in = new JuteReader();

    /** Is told what is touched. */
    public interface Visitor {
        /** A node whose path has this hash, any int. */
        void path(int hash);

        /** All that is below one node. Reads below it report the same hash to {@link #path}, if {@link #needsAncestors}. */
        default void subtree(int hash) {
            path(hash);
        }

        /** False if no write that matters has touched a {@link #subtree}, which saves hashing each ancestor of a read. */
        default boolean needsAncestors() {
            return true;
        }

        /** Maybe every node. */
        void everything();

        /** No node, but the owner of this session. */
        default void owner(long sessionId) {}

        /** Maybe every ephemeral of this session, and what hangs on one. */
        default void ephemerals(long sessionId) {
            everything();
        }
    }

    /** What a slot's batch may change. */
    public void ofBatch(byte[] payload, Visitor touched) {
        try {
            batch.wrap(payload, 0, payload.length);
            while (batch.next(command)) {
                ofWrite(command.opcode, command.body(writeBody), touched);
            }
        } catch (MalformedRecordException e) {
            touched.everything();
        }
    }

    private void ofWrite(int opcode, JuteReader in, Visitor touched) throws MalformedRecordException {
        switch (opcode) {
            case OpCode.SYNC, OpCode.CREATE_SESSION, OpCode.MARKER, OpCode.SESSIONS_HEARD,
                    OpCode.SESSIONS_SILENT, OpCode.EVENTS_READ, OpCode.COMPARE_DIGEST, OpCode.DISK_ROOM -> { }
            case OpCode.ATTACH_SESSION -> touched.owner(command.sessionId);
            case OpCode.REAP_NODE -> nodeAndParent(in, touched);
            case OpCode.MULTI -> ofMulti(in, touched);
            case OpCode.CLOSE_SESSION, OpCode.EXPIRE_SESSION, OpCode.DELETE_EPHEMERALS -> touched.ephemerals(command.sessionId);
            case OpCode.RECONFIG, OpCode.MIGRATE, OpCode.CHANGE_MEMBERSHIP -> touched.everything();
            default -> {
                write.read(opcode, in);
                ofOperation(touched);
            }
        }
    }

    private void ofMulti(JuteReader in, Visitor touched) throws MalformedRecordException {
        while (write.readPart(in)) {
            ofOperation(touched);
        }
    }

    private void ofOperation(Visitor touched) {
        Effect effect = write.operation().effect();
        if (effect == Effect.NONE || write.pathLength() < 0) {
            return;
        }
        int own = hash(write.buffer(), write.pathStart(), write.pathLength());
        touched.path(CreateFlags.isSequential(write.flags()) ? own ^ STEM : own);
        if (effect.changesParent()) {
            touched.path(parentHash(write.buffer(), write.pathStart(), write.pathLength()));
        }
        if (effect == Effect.DELETE_SUBTREE) {
            touched.subtree(own ^ SUBTREE);
        }
    }

    /** Also the parent, which counts its children. */
    private static void nodeAndParent(JuteReader in, Visitor touched) throws MalformedRecordException {
        int length = in.skipBuffer();
        if (length >= 0) {
            int start = in.position() - length;
            touched.path(hash(in.buffer(), start, length));
            touched.path(parentHash(in.buffer(), start, length));
        }
    }

    private static int parentHash(byte[] bytes, int start, int length) {
        return hash(bytes, start, parentLength(bytes, start, length));
    }

    private static int parentLength(byte[] bytes, int start, int length) {
        int end = start + length - 1;
        while (end > start && bytes[end] != '/') {
            end--;
        }
        return Math.max(end - start, 0);
    }

    /** What a request that {@linkplain RequestType#readsNodes reads nodes} looks at. */
    public void ofRead(int opcode, byte[] record, int offset, int length, Visitor touched) {
        try {
            in.wrap(record, offset, length);
            if (length > MAX_EXAMINED_READ_BYTES) {
                touched.everything();
            } else if (opcode == OpCode.MULTI_READ) {
                for (int type = in.readInt(); !in.readBoolean(); type = in.readInt()) {
                    in.readInt();
                    ofSingleRead(type, touched);
                }
            } else {
                ofSingleRead(opcode, touched);
            }
        } catch (MalformedRecordException e) {
            touched.everything(); // it will be answered with an error
        }
    }

    private void ofSingleRead(int opcode, Visitor touched) throws MalformedRecordException {
        if (!ReadRequest.showsOneZnode(opcode)) {
            touched.everything();
            return;
        }
        read(touched);
        if (ReadRequest.hasWatchFlag(opcode)) {
            in.readBoolean();
        }
        if (opcode == OpCode.FILTERED_LIST && in.readByte() != ReadRequest.ALL) {
            touched.everything(); // it depends on the ACL of each child
        }
    }

    private static void ancestors(byte[] bytes, int start, int length, Visitor touched) {
        int hash = 1;
        int from = start;
        for (int i = start + 1; i < start + length; i++) {
            if (bytes[i] == '/') {
                hash = goOn(hash, bytes, from, i);
                from = i;
                touched.path(hash ^ SUBTREE);
            }
        }
    }

    private void read(Visitor touched) throws MalformedRecordException {
        int length = in.skipBuffer();
        int start = in.position() - Math.max(length, 0);
        byte[] bytes = in.buffer();
        if (startsWith(SYSTEM, bytes, start, length)) {
            touched.everything();
            return;
        }
        if (startsWith(KEEPER, bytes, start, length)) {
            touched.path(hash(KEEPER, 0, KEEPER.length));
        }
        if (touched.needsAncestors()) {
            ancestors(bytes, start, length, touched);
        }
        int stem = length - SEQUENCE_DIGITS;
        if (stem <= 0 || !isDigit(bytes[start + length - 1])) {
            touched.path(hash(bytes, start, length));
            return;
        }
        int shorter = goOn(1, bytes, start, start + stem - 1);
        int hash = goOn(shorter, bytes, start + stem - 1, start + stem);
        touched.path(hash ^ STEM);
        if (bytes[start + stem - 1] == '-') {
            touched.path(shorter ^ STEM);
        }
        touched.path(goOn(hash, bytes, start + stem, start + length));
    }

    private static boolean isDigit(byte letter) {
        return letter >= '0' && letter <= '9';
    }

    private static boolean startsWith(byte[] beginning, byte[] bytes, int start, int length) {
        if (length < beginning.length) {
            return false;
        }
        for (int i = 0; i < beginning.length; i++) {
            if (bytes[start + i] != beginning[i]) {
                return false;
            }
        }
        return true;
    }

    /**
     * Of the ASCII letters only: the others may be spelled in several ways that decode to the same path. The root has two
     * names, the empty one is the parent that is left of a node below it.
     */
    private static int hash(byte[] bytes, int start, int length) {
        if (length <= 0) {
            return ROOT_HASH;
        }
        return goOn(1, bytes, start, start + length);
    }

    private static int goOn(int before, byte[] bytes, int from, int to) {
        int hash = before;
        int i = from;
        for (; i + 4 <= to && (bytes[i] | bytes[i + 1] | bytes[i + 2] | bytes[i + 3]) >= 0; i += 4) {
            hash = BytesCache.goOnWithFour(hash, bytes, i);
        }
        for (; i < to; i++) {
            hash = bytes[i] < 0 ? hash : 31 * hash + bytes[i];
        }
        return hash;
    }
}
