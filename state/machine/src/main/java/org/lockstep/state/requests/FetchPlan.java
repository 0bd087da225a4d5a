package org.lockstep.state.requests;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.state.Fetches;
import org.lockstep.state.SessionEndStep;
import org.lockstep.state.Turn;
import org.lockstep.state.WriteRecord;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Paths;
import org.lockstep.wire.WriteOperation;
import org.lockstep.wire.WriteOperation.Effect;

/**
 * Goes through a read or a slot, one operation at a time, and finds the {@linkplain Fetches fetches} that would spare
 * it a wait for the disk. It changes nothing, so other requests may be applied between two steps. What it overlooks is
 * read when it is needed. Reusable; not thread-safe.
 */
@NullMarked
public final class FetchPlan {
    /** Sorts after the numbers of all sequential siblings, and so lies in the block of the next one. */
    private static final String LAST_SEQUENCE_NUMBER = "9999999999";

    /** Data, exist and child watches. Restoring a persistent watch reads no znode. */
    private static final int ONE_SHOT_LISTS = 3;

    private enum Parts {
        NONE,
        READ,
        MULTI_READ,
        WATCHES,
        MULTI,
        EPHEMERALS,
        ZNODES
    }

    private final NodeStore store;
    private final PathDecoder decoder;
    private final ReadRequest read;
    private final WriteRecord write = new WriteRecord();
    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final JuteReader in = new JuteReader();

    /** What is left of the current request. */
    private Parts parts = Parts.NONE;

    private boolean inSlot;
    private int opcode;
    private int listsLeft;
    private int watchesLeft;
    private Iterator<String> paths = Collections.emptyIterator();
    private Consumer<Runnable> found = fetch -> {};
    private int steps;

    public FetchPlan(NodeStore store, PathDecoder decoder) {
        this.store = store;
        this.decoder = decoder;
        this.read = new ReadRequest(decoder);
    }

    /**
     * Begins again with a request that is answered locally. The record must not change until the last step. For the
     * descendants that a request counts, see {@link Preparation#fetchForCount}.
     */
    public FetchPlan ofRead(int type, byte[] record, int offset, int length) {
        inSlot = false;
        opcode = type;
        in.wrap(record, offset, length);
        listsLeft = ONE_SHOT_LISTS;
        watchesLeft = 0;
        parts = switch (type) {
            case OpCode.MULTI_READ -> Parts.MULTI_READ;
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES2 -> Parts.WATCHES;
            case OpCode.GET_ALL_CHILDREN_NUMBER -> Parts.READ;
            default -> ReadRequest.showsOneZnode(type) ? Parts.READ : Parts.NONE;
        };
        return this;
    }

    /** Begins again with the requests of a slot. */
    public FetchPlan ofSlot(byte[] payload) {
        parts = Parts.NONE;
        try {
            batch.wrap(payload, 0, payload.length);
            inSlot = true;
        } catch (MalformedRecordException e) {
            inSlot = false;
        }
        return this;
    }

    /** Begins again with some znodes. */
    public FetchPlan ofZnodes(List<String> znodes) {
        inSlot = false;
        parts = Parts.ZNODES;
        paths = znodes.iterator();
        return this;
    }

    public boolean isDone() {
        return parts == Parts.NONE && !inSlot;
    }

    /**
     * Looks at the next operation, and passes the few fetches that it needs to {@code fetches}.
     *
     * @return the work that this took, in the steps of a {@link Turn}
     */
    public int step(Consumer<Runnable> fetches) {
        found = fetches;
        steps = 1;
        try {
            if (!nextPart()) {
                parts = Parts.NONE;
                nextCommand();
            }
        } catch (MalformedRecordException e) {
            parts = Parts.NONE; // the request will fail without reading more
        }
        return steps;
    }

    private void nextCommand() throws MalformedRecordException {
        boolean mayHaveMore = inSlot;
        inSlot = false; // a broken batch ends the plan
        inSlot = mayHaveMore && batch.next(command);
        if (!inSlot || command.leftOut) {
            return;
        }
        command.body(in);
        switch (command.opcode) {
            case OpCode.MULTI -> parts = Parts.MULTI;
            case OpCode.CLOSE_SESSION, OpCode.EXPIRE_SESSION -> beginEphemerals(store.sessions.get(command.sessionId));
            case OpCode.DELETE_EPHEMERALS -> {
                paths = SessionEndStep.readPaths(in).iterator();
                parts = Parts.EPHEMERALS;
            }
            case OpCode.REAP_NODE -> deleted(decoder.read(in));
            default -> {
                if (WriteOperation.of(command.opcode) != null) {
                    write.read(command.opcode, in);
                    written();
                }
            }
        }
    }

    private void beginEphemerals(@Nullable Session session) {
        if (session != null) {
            paths = List.copyOf(session.ephemerals()).iterator();
            parts = Parts.EPHEMERALS;
        }
    }

    /** Returns false at the end of the current request. */
    private boolean nextPart() throws MalformedRecordException {
        switch (parts) {
            case READ -> {
                read.decode(opcode, in);
                shown();
                return false;
            }
            case MULTI_READ -> {
                if (!read.decodePart(in)) {
                    return false;
                }
                shown();
            }
            case MULTI -> {
                if (!write.readPart(in)) {
                    return false;
                }
                written();
            }
            case EPHEMERALS, ZNODES -> {
                if (!paths.hasNext()) {
                    return false;
                }
                if (parts == Parts.EPHEMERALS) {
                    deleted(paths.next());
                } else {
                    znode(paths.next());
                }
            }
            case WATCHES -> {
                return nextWatch();
            }
            case NONE -> {
                return false;
            }
        }
        return true;
    }

    private boolean nextWatch() throws MalformedRecordException {
        if (listsLeft == ONE_SHOT_LISTS) {
            in.readLong(); // the client's zxid
        }
        while (watchesLeft <= 0) {
            if (listsLeft-- == 0) {
                return false;
            }
            watchesLeft = in.readInt();
        }
        watchesLeft--;
        znode(decoder.read(in));
        return true;
    }

    private void shown() {
        String path = read.path.isEmpty() ? "/" : read.path;
        if (ReadRequest.listsChildren(read.opcode)) {
            steps += path.length() / Turn.BYTES_PER_STEP;
            if (!store.overlay.hasChildNames(path) && Paths.isValid(path)) {
                add(base().ofChildren(path));
            }
        } else {
            znode(path);
        }
    }

    private void written() {
        if (write.pathLength() <= 0) {
            return;
        }
        String path = decoder.decode(write.buffer(), write.pathStart(), write.pathLength());
        Effect effect = write.operation().effect();
        if (effect == Effect.DELETE_SUBTREE) {
            subtree(path, (int) Math.min(write.limit(), RemovalBudget.MAX_ZNODES));
        } else {
            znode(CreateFlags.isSequential(write.flags()) ? path + LAST_SEQUENCE_NUMBER : path);
        }
        if (effect.changesParent()) {
            znode(decoder.decodeParent(write.buffer(), write.pathStart(), write.pathLength()));
        }
        if (effect != Effect.NONE) {
            quotaOf(path);
        }
    }

    private void deleted(@Nullable String path) {
        if (path != null && path.length() > 1 && Paths.isValid(path)) {
            znode(path);
            znode(Paths.parentOf(path));
            quotaOf(path);
        }
    }

    private void quotaOf(String path) {
        String top = store.quotaPathFor(path);
        if (top != null) {
            znode(NodeStore.QUOTA_ROOT + top + NodeStore.LIMITS_NAME);
            znode(NodeStore.QUOTA_ROOT + top + NodeStore.STATS_NAME);
        }
    }

    private void znode(@Nullable String requested) {
        if (requested == null) {
            return;
        }
        String path = requested.isEmpty() ? "/" : requested;
        steps += path.length() / Turn.BYTES_PER_STEP;
        if (!store.overlay.hasZnode(path) && Paths.isValid(path)) {
            add(base().ofZnode(path));
        }
    }

    private void subtree(String path, int maxDescendants) {
        if (Paths.isValid(path)) {
            add(base().ofSubtree(path, maxDescendants));
        }
    }

    private Fetches base() {
        return store.overlay.base().fetches();
    }

    private void add(@Nullable Runnable fetch) {
        if (fetch != null) {
            found.accept(fetch);
        }
    }
}
