package org.lockstep.replica.sim;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.lockstep.state.Fetches;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;

/**
 * A stored state whose page cache is empty when a process opens it. The main loop must not read a client's znode that
 * was neither fetched nor written since, unless the server is stopping or a fetch has hung. Znodes in the cache often
 * get a needless fetch, so that waits stay frequent.
 */
final class ColdCache implements StateBase, Fetches {
    private final World world;
    private final Machine machine;
    private final StateDisk disk;
    private final long writesAtStart;
    private final Set<String> znodes = new HashSet<>();
    private final Set<String> listings = new HashSet<>();
    private final Set<String> subtrees = new HashSet<>();

    ColdCache(World world, Machine machine, StateDisk disk) {
        this.world = world;
        this.machine = machine;
        this.disk = disk;
        this.writesAtStart = disk.writes();
    }

    @Override
    public Node find(String path) {
        Node node = disk.find(path);
        requireCached(path, node == null || znodes.contains(path) || disk.lastWriteOf(path) > writesAtStart);
        znodes.add(path);
        return node;
    }

    @Override
    public void forEachChild(String path, Consumer<String> visitor) {
        disk.forEachChild(path, name -> {
            String child = (path.equals("/") ? path : path + "/") + name;
            // A listing may also begin for a znode whose children have all come since the request was planned.
            requireCached(child, listings.contains(path) || disk.lastWriteOf(child) > writesAtStart);
            visitor.accept(name);
        });
    }

    private void requireCached(String path, boolean isCached) {
        boolean isSystem = path.equals("/") || path.startsWith("/zookeeper");
        if (isCached || isSystem || !machine.process().isCaller() || isInFetchedSubtree(path)) {
            return;
        }
        if (machine.isStopping() || machine.process().hasHadLongFetch() || isLowDiskCheck()) {
            machine.waitForStateRead();
        } else {
            SimulationFailure failure = new SimulationFailure(
                    "the main loop of server " + machine.serverId() + " waits for the disk to read " + path);
            world.after(
                    0,
                    () -> { // the front end would only close a connection
                        throw failure;
                    });
        }
    }

    /** An exception that docs/internals/storage.md lists. */
    private static boolean isLowDiskCheck() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().endsWith("OnLowDisk")));
    }

    private boolean isInFetchedSubtree(String path) {
        return subtrees.stream().anyMatch(top -> (path + "/").startsWith(top + "/"));
    }

    @Override
    public void forEach(Table table, EntryVisitor visitor) {
        disk.forEach(table, visitor);
    }

    @Override
    public byte[] contentDigest() {
        return disk.contentDigest();
    }

    @Override
    public Fetches fetches() {
        return this;
    }

    @Override
    public boolean mayBeNeeded() {
        return true;
    }

    @Override
    public Runnable ofZnode(String path) {
        return znodes.contains(path) && world.oneIn(2) ? null : () -> znodes.add(path);
    }

    @Override
    public Runnable ofChildren(String path) {
        return () -> {
            znodes.add(path);
            listings.add(path);
            disk.forEachChild(path, name -> znodes.add(path + "/" + name));
        };
    }

    @Override
    public Runnable ofSubtree(String path, int maxDescendants) {
        return () -> subtrees.add(path);
    }
}
