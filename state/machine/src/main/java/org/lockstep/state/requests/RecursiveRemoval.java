package org.lockstep.state.requests;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.Caller;
import org.lockstep.state.cache.ChildWalk;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.Tree;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Paths;
import org.lockstep.wire.Perms;

/**
 * Removes one subtree, in time slices. It first checks every znode and changes nothing, then deletes them all, so a
 * refusal needs no rollback.
 *
 * <p>A server lists children in an order that depends on its checkpoints. Znodes are therefore checked in the order of
 * their paths and deleted in reverse, which gives every server the same error, digest and events.
 */
@NullMarked
final class RecursiveRemoval {
    private final Tree tree;
    private final NodeStore store;
    private final AccessControl access;
    private final Caller caller;
    private final RemovalBudget budget;
    private final String top;
    private final long zxid;

    private final PriorityQueue<String> unchecked = new PriorityQueue<>();
    /** Parents come before their children. */
    private final List<String> checked = new ArrayList<>();
    /** Collected over the whole subtree, so that one more round through the log is enough. */
    private final Set<AclQuestion> questions = new LinkedHashSet<>();

    private long remainingLimit;
    private @Nullable ChildWalk children;
    private int unlistedChildren;
    private boolean deleting;

    /** The caller has found the znode at the request's path, and checked the permission on its parent. */
    RecursiveRemoval(
            Tree tree, AccessControl access, Caller caller, RemovalBudget budget, WriteRequest request, long zxid) {
        this.tree = tree;
        this.store = tree.store;
        this.access = access;
        this.caller = caller;
        this.budget = budget;
        this.top = request.path;
        this.zxid = zxid;
        remainingLimit = request.limit - 1;
        budget.allow(top, request.limit);
        budget.addZnodes(1);
        addPath(top);
    }

    /** Returns an error code, or {@link Turn#UNFINISHED} if it must be called again. */
    int run(Turn turn) {
        if (!deleting) {
            int error = checkAll(turn);
            if (error != ErrorCode.OK) {
                return error;
            }
            deleting = true;
        }
        return deleteAll(turn);
    }

    private int checkAll(Turn turn) {
        while (children != null || !unchecked.isEmpty()) {
            long bytesBefore = store.overlay.bytesRead();
            int error = children == null ? check(unchecked.remove()) : listChildren(children, turn);
            if (error != ErrorCode.OK) {
                return error;
            }
            if (turn.isOver(stepsSince(bytesBefore))) {
                return Turn.UNFINISHED;
            }
        }
        questions.forEach(access.plugged()::ask);
        return questions.isEmpty() ? ErrorCode.OK : ErrorCode.NO_AUTH;
    }

    private int check(String path) {
        Node node = store.overlay.peek(path);
        if (node == null) {
            throw store.overlay.missing(path);
        }
        if (!mayDelete(node)) {
            return ErrorCode.NO_AUTH;
        }
        checked.add(path);
        remainingLimit -= node.childCount;
        budget.addZnodes(node.childCount);
        budget.addData(node.dataLength());
        if (remainingLimit < 0) {
            return ErrorCode.NOT_EMPTY;
        }
        if (budget.isExceeded()) {
            return budget.refuse();
        }
        if (node.childCount > 0) {
            children = new ChildWalk(store.overlay, path);
            unlistedChildren = node.childCount;
        }
        return ErrorCode.OK;
    }

    /** Also true if the answer depends on a provider that has yet to be asked. */
    private boolean mayDelete(Node node) {
        if (access.isOpen(node.acl, Perms.DELETE)) {
            return true;
        }
        if (!checked.isEmpty()) {
            access.plugged().beginPart(AclQuestion.DESCENDANTS);
        }
        if (access.allows(node.acl, Perms.DELETE, caller.identities(), top, null)) {
            return true;
        }
        List<AclQuestion> open = access.plugged().take();
        if (questions.size() < AclQuestion.MAX_PER_ROUND) {
            questions.addAll(open);
        }
        return !open.isEmpty();
    }

    private int listChildren(ChildWalk walk, Turn turn) {
        boolean done = walk.goOn(steps -> turn.isOver(steps) || budget.isExceeded(), name -> {
            unlistedChildren--;
            addPath(walk.pathOf(name));
        });
        if (budget.isExceeded()) {
            return budget.refuse();
        }
        if (!done) {
            return Turn.UNFINISHED;
        }
        if (unlistedChildren != 0) {
            throw store.overlay.inconsistency("the child count of " + checked.get(checked.size() - 1) + " is wrong");
        }
        children = null;
        return ErrorCode.OK;
    }

    private void addPath(String path) {
        unchecked.add(path);
        budget.addPath(path);
    }

    private int deleteAll(Turn turn) {
        Entry parent = null; // the cache may drop it between two turns
        while (true) {
            long bytesBefore = store.overlay.bytesRead();
            Entry entry = store.require(checked.remove(checked.size() - 1));
            if (parent == null || !parent.isParentOf(entry)) {
                parent = store.require(Paths.parentOf(entry.path));
            }
            tree.delete(parent, entry, zxid);
            if (checked.isEmpty()) {
                return ErrorCode.OK;
            }
            if (turn.isOver(stepsSince(bytesBefore) + entry.path.length() / Turn.BYTES_PER_STEP)) {
                return Turn.UNFINISHED;
            }
        }
    }

    private int stepsSince(long bytesBefore) {
        return 1 + (int) ((store.overlay.bytesRead() - bytesBefore) / Turn.BYTES_PER_STEP);
    }
}
