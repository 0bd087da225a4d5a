package org.lockstep.backup;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.replica.apply.OfflineReplay;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Command;
import org.lockstep.state.Node;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.watches.Watcher;
import org.lockstep.store.StateStore;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.StoredTree;
import org.lockstep.zkfiles.ZooKeeperTree;

/** Replays a backup one request at a time, so that an {@link Observer} can read the state between any two. */
@NullMarked
final class SteppedReplay implements Watcher {
    private static final int PERSISTENT_RECURSIVE = 1;
    private static final Identities SUPER_USER = new Identities(List.of(DigestAuth.SUPER));

    private final StateMachine machine;
    private final StateStore store;
    private final OfflineReplay replay;
    private final Observer observer;
    private final BatchReader batch = new BatchReader();
    private final BatchWriter single = new BatchWriter();
    private final Command request = new Command();
    private final JuteWriter query = new JuteWriter();
    private final JuteWriter reply = new JuteWriter();
    private long requestCount;

    /** Is called in the order of its methods. */
    interface Observer {
        void loaded(SteppedReplay replay, Moment first);

        /** @param number counts the requests of the backup */
        default void beforeRequest(SteppedReplay replay, long number) {}

        /** A change that the current request has made. Only after {@link #watchAll}. */
        default void changed(SteppedReplay replay, Command request, int eventType, String path, long zxid) {}

        default void afterRequest(SteppedReplay replay, long number, Command request, long timeMillis) {}

        /** Whether the rest of the log is not needed. */
        default boolean isDone() {
            return false;
        }

        void finished(SteppedReplay replay, BackupReport report);
    }

    /** The part of a znode's stat that changes with its data, its ACL or its sequence counter. */
    record Stat(long czxid, long mzxid, int version, int aversion, int counter) {
        static Stat of(Node node) {
            return new Stat(node.czxid, node.mzxid, node.version, node.aversion, node.cversion & Integer.MAX_VALUE);
        }
    }

    SteppedReplay(StateMachine machine, StateStore store, OfflineReplay replay, Observer observer) {
        this.machine = machine;
        this.store = store;
        this.replay = replay;
        this.observer = observer;
    }

    /** Makes a slot of each request. Their positions only have to rise, because the state is thrown away. */
    void apply(Slot slot) throws MalformedRecordException {
        batch.wrap(slot.payload(), 0, slot.payload().length);
        while (!observer.isDone() && batch.next(request)) {
            byte[] ids =
                    Arrays.copyOfRange(request.buffer, request.idsOffset(), request.idsOffset() + request.idsLength());
            single.begin(batch.timeMillis());
            single.add(
                    request.opcode,
                    request.sessionId,
                    request.attach,
                    request.cxid,
                    ids,
                    request.buffer,
                    request.bodyOffset,
                    request.bodyLength);
            byte[] payload = request.leftOut ? BatchWriter.leaveOut(single.toByteArray(), 0) : single.toByteArray();
            Position next =
                    new Position(slot.position().viewId(), replay.applied().index() + 1, 0);
            observer.beforeRequest(this, requestCount);
            replay.apply(new Slot(next, payload));
            observer.afterRequest(this, requestCount++, request, batch.timeMillis());
        }
    }

    StateMachine machine() {
        return machine;
    }

    /** The whole tree before or after the replay. The caller closes it. */
    StoredTree tree() {
        return new StoredTree(store.snapshot(Long.MAX_VALUE));
    }

    /** Uses a watch, because the event journal may be turned off, or be smaller than one request. */
    void watchAll() {
        read(OpCode.ADD_WATCH, query.reset().writeString(ZooKeeperTree.ROOT).writeInt(PERSISTENT_RECURSIVE));
    }

    /** Null if there is no such znode. */
    @Nullable
    Stat stat(String path) {
        if (read(OpCode.EXISTS, query.reset().writeString(path).writeBoolean(false)) != ErrorCode.OK) {
            return null;
        }
        try {
            JuteReader in = new JuteReader().wrap(reply.array(), 0, reply.length());
            long czxid = in.readLong();
            long mzxid = in.readLong();
            in.readLong(); // ctime
            in.readLong(); // mtime
            int version = in.readInt();
            int cversion = in.readInt();
            int aversion = in.readInt();
            in.readLong(); // owner
            in.readInt(); // data length
            return new Stat(czxid, mzxid, version, aversion, cversion + in.readInt() >>> 1);
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("cannot decode the stat of " + path, e);
        }
    }

    /**
     * The znode as it is now, or null. Only the store tells a container or a TTL znode from a persistent one, so this
     * writes a checkpoint if the store's copy is outdated. The child count may still be.
     */
    @Nullable
    Node find(String path) {
        Stat stat = stat(path);
        if (stat == null) {
            return null;
        }
        Node node = store.find(path);
        if (node == null || !Stat.of(node).equals(stat)) {
            OfflineReplay.checkpoint(machine, replay.applied(), store::write);
            node = Objects.requireNonNull(store.find(path));
        }
        return node.loaded();
    }

    private int read(int opcode, JuteWriter record) {
        try {
            JuteReader in = new JuteReader().wrap(record.array(), 0, record.length());
            return machine.read(opcode, sessionId(), SUPER_USER, in, this, reply.reset());
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("cannot decode a read of the replayed state", e);
        }
    }

    @Override
    public void onEvent(int type, String path, long zxid) {
        observer.changed(this, request, type, path, zxid);
    }

    @Override
    public long sessionId() {
        return 0;
    }

    @Override
    public Identities identities() {
        return SUPER_USER;
    }
}
