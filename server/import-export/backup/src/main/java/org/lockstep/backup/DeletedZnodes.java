package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.wire.Paths;
import org.lockstep.zkfiles.ScratchNodes;
import org.lockstep.zkfiles.ZooKeeperTree;
import org.lockstep.zkfiles.io.Progress;

/**
 * Replays the backups a second time, and copies each znode of the chosen deletions just before the request that
 * deletes it. If they deleted a path twice, the first counts, as if they were undone one after the other.
 */
@NullMarked
final class DeletedZnodes implements SteppedReplay.Observer, AutoCloseable {
    private static final Node UNKNOWN = new Node(0, 0, 0, 0, 0, 0, 0, 0, 0, Owner.PERSISTENT, AclList.OPEN, null);

    private final DeletionSearch search;
    private final DeletionChoice choice;
    private final ScratchNodes nodes;
    /** Has no entry for most {@link Role#DELETED} znodes. */
    private final PathTable roles = new PathTable();

    private DeleteLog.@Nullable Entry next;
    private int backup;
    private long lastDeletion = DeleteLog.NO_DELETION;
    private boolean isLastChosen;
    private long fromGaps;
    private long deletedAgain;

    /** Why a znode is among the copies. */
    enum Role {
        /** A chosen deletion removed it. */
        DELETED,
        /** It is above such a znode, and was removed later. It is restored only if it is missing. */
        DELETED_PARENT,
        /** It is above such a znode, and still existed when the backups ended. Its copy has only the counter. */
        SURVIVING_PARENT
    }

    /** @param nodes receives the copies */
    DeletedZnodes(DeletionSearch search, DeletionChoice choice, ScratchNodes nodes) {
        this.search = search;
        this.choice = choice;
        this.nodes = nodes;
    }

    void collect(Progress progress) throws IOException {
        advance();
        while (next != null) {
            backup = next.backup();
            PastState.observe(search.states.get(backup), progress, this);
            if (!isDone()) {
                Path state = search.states.get(backup);
                throw new IOException(state + " has changed during the restore; run the same command again");
            }
        }
    }

    Role roleOf(String path) {
        return Role.values()[(int) roles.get(path, Role.DELETED.ordinal())];
    }

    /** How many copies are from before a gap, in which the znode may have changed. */
    long fromGaps() {
        return fromGaps;
    }

    /** How often the chosen deletions removed a path that an earlier one of them had removed. */
    long deletedAgain() {
        return deletedAgain;
    }

    private void advance() {
        do {
            next = search.log.poll();
        } while (next != null && !isChosen(next) && roleOf(next.path()) != Role.SURVIVING_PARENT);
    }

    private boolean isChosen(DeleteLog.Entry entry) {
        if (entry.deletion() != lastDeletion) {
            lastDeletion = entry.deletion();
            isLastChosen = lastDeletion != DeleteLog.NO_DELETION && choice.test(search.deletions.get(lastDeletion));
        }
        return isLastChosen;
    }

    @Override
    public void loaded(SteppedReplay replay, Moment first) {}

    @Override
    public void beforeRequest(SteppedReplay replay, long number) {
        while (next != null && next.backup() == backup && next.request() == number) {
            copy(replay, next);
            advance();
        }
    }

    @Override
    public boolean isDone() {
        return next == null || next.backup() != backup;
    }

    @Override
    public void finished(SteppedReplay replay, BackupReport report) {
        beforeRequest(replay, DeleteLog.AFTER_END);
    }

    private void copy(SteppedReplay replay, DeleteLog.Entry entry) {
        String path = entry.path();
        Node node = replay.find(path);
        if (node == null || Owner.isSession(node.owner)) {
            return; // the same multi creates it, so no client has seen it
        }
        boolean isKnown = nodes.get(path) != null;
        Role role = roleOf(path);
        if (isKnown && role == Role.DELETED) {
            deletedAgain++;
            return;
        }
        put(path, node);
        fromGaps += entry.request() == DeleteLog.AFTER_END ? 1 : 0;
        if (isKnown) {
            roles.put(path, (isChosen(entry) ? Role.DELETED : Role.DELETED_PARENT).ordinal());
        }
        for (String child = path; !child.equals(ZooKeeperTree.ROOT); ) {
            String parent = Objects.requireNonNull(Paths.parentOf(child));
            if (nodes.get(parent) != null) {
                break;
            }
            put(parent, UNKNOWN);
            roles.put(parent, Role.SURVIVING_PARENT.ordinal());
            child = parent;
        }
    }

    private void put(String path, Node node) {
        search.sawCounter(path, node.cversion);
        nodes.put(path, node.withChildren(search.highestCounter(path), 0, node.pzxid));
    }

    @Override
    public void close() {
        roles.close();
    }
}
