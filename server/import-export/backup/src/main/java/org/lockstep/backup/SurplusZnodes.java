package org.lockstep.backup;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.zkfiles.ScratchNodes;
import org.lockstep.zkfiles.TreeNode;
import org.lockstep.zkfiles.ZooKeeperTree;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.io.ScratchFile;

/**
 * Walks a backup and finds the znodes that only the server has. It lists a parent only if the count of its children
 * shows that there are some, because a listing may be too large for a client.
 */
@NullMarked
final class SurplusZnodes implements ScratchNodes.Visitor {
    private final ScratchNodes backup;
    private final Znodes server;
    private final ScratchFile names;
    private final Progress progress;
    private final Consumer<String> onSurplus;

    /** For each level of the walk: how many of the server's children have not been found in the backup. */
    private final Deque<Integer> unmatched = new ArrayDeque<>();

    /** A surplus znode whose children are being visited. */
    private static final class Parent {
        final String path;
        final PathList children;
        boolean hasEphemerals;

        Parent(String path, PathList children) {
            this.path = path;
            this.children = children;
        }
    }

    /** @param onSurplus receives children before their parents, but no ephemerals or their ancestors */
    SurplusZnodes(
            ScratchNodes backup, Znodes server, ScratchFile names, Progress progress, Consumer<String> onSurplus) {
        this.backup = backup;
        this.server = server;
        this.names = names;
        this.progress = progress;
        this.onSurplus = onSurplus;
    }

    @Override
    public boolean enter(String path, TreeNode node) {
        progress.add(1);
        Znodes.Found found = server.find(path);
        if (found == null) {
            return false;
        }
        if (!unmatched.isEmpty()) {
            unmatched.push(unmatched.pop() - 1);
        }
        // A chroot has no /zookeeper.
        boolean hasSystemChild = path.equals(ZooKeeperTree.ROOT) && server.find(SubtreeRestore.SYSTEM) != null;
        unmatched.push(found.childCount() - (hasSystemChild ? 1 : 0));
        return true;
    }

    @Override
    public void leave(String path) {
        if (unmatched.pop() <= 0) {
            return;
        }
        PathList children = list(path);
        while (!children.isEmpty()) {
            String child = childOf(path, children.remove());
            if (!child.equals(SubtreeRestore.SYSTEM) && backup.get(child) == null) {
                visitSubtree(child);
            }
            server.keepAlive();
        }
    }

    private void visitSubtree(String top) {
        Deque<Parent> parents = new ArrayDeque<>();
        open(top, parents);
        while (!parents.isEmpty()) {
            Parent parent = parents.getFirst();
            if (!parent.children.isEmpty()) {
                open(childOf(parent.path, parent.children.remove()), parents);
                continue;
            }
            parents.pop();
            if (!parent.hasEphemerals) {
                onSurplus.accept(parent.path);
            } else if (!parents.isEmpty()) {
                parents.getFirst().hasEphemerals = true;
            }
        }
    }

    private void open(String path, Deque<Parent> parents) {
        Znodes.Found found = server.find(path);
        if (found == null) {
            return;
        }
        if (!found.isEphemeral()) {
            parents.push(new Parent(path, found.childCount() == 0 ? new PathList(names) : list(path)));
        } else if (!parents.isEmpty()) {
            parents.getFirst().hasEphemerals = true;
        }
    }

    private PathList list(String path) {
        PathList children = new PathList(names);
        server.forEachChild(path, children::add);
        return children;
    }

    static String childOf(String parent, String name) {
        return parent.length() == 1 ? parent + name : parent + "/" + name;
    }
}
