package org.lockstep.zkfiles;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.lockstep.state.Node;
import org.lockstep.state.tables.StateTables;
import org.lockstep.store.common.StateSnapshot;

/** The tree of one checkpoint, which stays as it is while a server goes on. One thread. */
public final class StoredTree implements WholeTree, AutoCloseable {
    /** The server's own reads wait while a part is read: some hundred nodes, a tenth of a millisecond. */
    private static final int PART_BYTES = 32 << 10;
    /** With this many parents waiting, children are read one at a time, so that each level of the tree adds only two more. */
    private static final int WAITING_MAX = 50_000;
    /** A part has the full path of each child, so it shrinks as paths grow beyond this. */
    private static final int USUAL_PATH_CHARS = 256;

    private final StateSnapshot state;
    private final long lastZxid;

    /** @param state is closed with this */
    public StoredTree(StateSnapshot state) {
        this.state = state;
        this.lastZxid = StateTables.lastZxid(state);
    }

    /** {@inheritDoc} -1 when there is no tree yet. */
    @Override
    public long lastZxid() {
        return lastZxid;
    }

    public boolean hasTtlNodes() {
        return StateTables.hasTtlNodes(state);
    }

    public long nodeCount() {
        return StateTables.nodeCount(state);
    }

    @Override
    public Map<Long, Integer> sessions() {
        return StateTables.sessionTimeouts(state);
    }

    @Override
    public void forEachNode(BiConsumer<String, Node> visitor) {
        visitor.accept(ZooKeeperTree.ROOT, state.find(ZooKeeperTree.ROOT));
        StringBuilder path = new StringBuilder();
        Deque<Listing> waiting = new ArrayDeque<>(List.of(new Listing(0, "", null, -1)));
        while (!waiting.isEmpty()) {
            Listing next = waiting.pop();
            path.setLength(next.prefixLength());
            String prefix = path.append(next.name()).append('/').toString();
            String parent = prefix.length() == 1 ? prefix : prefix.substring(0, prefix.length() - 1);
            int partBytes = waiting.size() >= WAITING_MAX ? 1 : 1 + PART_BYTES / (1 + prefix.length() / USUAL_PATH_CHARS);
            Map<String, Node> part = state.children(parent, next.after() == null ? null : prefix + next.after(), partBytes);
            List<Listing> parents = new ArrayList<>();
            String last = null;
            for (Map.Entry<String, Node> child : part.entrySet()) {
                last = child.getKey();
                visitor.accept(last, child.getValue());
                if (child.getValue().childCount > 0) {
                    parents.add(new Listing(prefix.length(), last.substring(prefix.length()), null, child.getValue().childCount));
                }
            }
            if (last != null && part.size() != next.childCount()) {
                waiting.push(new Listing(next.prefixLength(), next.name(), last.substring(prefix.length()), -1));
            }
            parents.forEach(waiting::push);
        }
    }

    /**
     * Children that are still to be visited. The walk is depth first, so the current path begins with that of their grandparent.
     *
     * @param name of their parent, which follows the first {@code prefixLength} characters of the current path
     * @param after the name of the last child that was visited, or null
     * @param childCount how many are left; -1 if that is not known
     */
    private record Listing(int prefixLength, String name, String after, int childCount) {}

    @Override
    public void close() {
        state.close();
    }
}
