package org.lockstep.store.lsm;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Fetches;
import org.lockstep.state.Node;
import org.lockstep.store.table.FileRange;
import org.lockstep.store.table.StoredFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings blocks of tables and large values into the page cache, where the state machine then finds them. A fetch
 * repeats the lookup in the newest version, because one block can lead to another, and a merge may have replaced the
 * files.
 */
@NullMarked
final class TableFetches implements Fetches, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TableFetches.class);

    /**
     * If all tables fit in memory, a miss also reads its neighbours. On a cloud volume this size costs no more than one
     * block, so a busy server fills its cache nearly as fast as by reading the files in sequence.
     */
    private static final int WIDE_READ_BYTES = 32 << 10;

    /** Ends a fetch whose blocks are evicted as fast as it reads them. */
    private static final int MAX_READS = 64;

    private static final long MAX_SUBTREE_BYTES = 64 << 20;
    private static final int MAX_SUBTREE_PARENTS = 10_000;

    /** A parent with a longer path counts as several, so that a walk keeps about 2 MB on the heap. */
    private static final int PARENT_PATH_CHARS = 128;

    private static final int ZNODE_BYTES = 64;
    private static final int CHILDREN_STEP_BYTES = 64 << 10;

    /** One of the methods of {@link ZnodeReader} that find what is not in memory. */
    private interface Probe {
        @Nullable
        FileRange missing(ZnodeReader reader, Version version, String path);
    }

    private final Versions versions;
    private final ZnodeReader mainReader;
    private final ThreadLocal<ZnodeReader> readers;
    private final Supplier<Versions.Pin> pins;
    private final CacheWatch watch = new CacheWatch(this::isAllInMemory);
    private final LongAdder count = new LongAdder();

    /**
     * @param mainReader that of the state machine, which keeps the blocks that it has just looked at
     * @param newReader makes one for another thread; it must list children without a memory map
     */
    TableFetches(
            Versions versions, ZnodeReader mainReader, Supplier<ZnodeReader> newReader, Supplier<Versions.Pin> pins) {
        this.versions = versions;
        this.mainReader = mainReader;
        this.readers = ThreadLocal.withInitial(newReader);
        this.pins = pins;
    }

    /** How many fetches have run. */
    long count() {
        return count.sum();
    }

    @Override
    public boolean mayBeNeeded() {
        return !watch.isAllInMemory();
    }

    private boolean isAllInMemory() {
        boolean[] all = {false};
        read(version -> all[0] = version.files().stream().allMatch(StoredFile::isInMemory));
        return all[0];
    }

    @Override
    public @Nullable Runnable ofZnode(String path) {
        return fetchOf(ZnodeReader::missingForZnode, path);
    }

    @Override
    public @Nullable Runnable ofChildren(String path) {
        return fetchOf(ZnodeReader::missingForChildren, path);
    }

    private @Nullable Runnable fetchOf(Probe probe, String path) {
        return holds(version -> probe.missing(mainReader, version, path) != null)
                ? () -> fetch(version -> readMissing(probe, version, path))
                : null;
    }

    /** Only a walk can tell where a subtree is, so all but a leaf need a fetch. */
    @Override
    public @Nullable Runnable ofSubtree(String path, int maxDescendants) {
        return holds(version -> mainReader.missingForZnode(version, path) != null || !mainReader.isLeaf(version, path))
                ? () -> fetch(version -> walk(version, path, maxDescendants))
                : null;
    }

    /** False if the test fails, because the read that follows will report why. */
    private boolean holds(Predicate<Version> test) {
        synchronized (versions.readLock) {
            try {
                return test.test(versions.current());
            } catch (RuntimeException | InternalError e) {
                return false;
            }
        }
    }

    private void readMissing(Probe probe, Version version, String path) {
        FileRange previous = null;
        for (int i = 0; i < MAX_READS; i++) {
            FileRange missing = probe.missing(readers.get(), version, path);
            if (missing == null || missing.equals(previous)) {
                return;
            }
            missing.fetch(versions.fitsInMemory() ? WIDE_READ_BYTES : 1);
            previous = missing;
        }
    }

    private void walk(Version version, String top, int maxDescendants) {
        readMissing(ZnodeReader::missingForZnode, version, top);
        Deque<String> parents = new ArrayDeque<>();
        parents.add(top);
        int parentsLeft = MAX_SUBTREE_PARENTS;
        long znodesLeft = maxDescendants;
        long bytesLeft = MAX_SUBTREE_BYTES;
        String after = null;
        while (!parents.isEmpty() && znodesLeft > 0 && bytesLeft > 0) {
            Map<String, Node> children = readers.get().children(version, parents.element(), after, CHILDREN_STEP_BYTES);
            if (children.isEmpty()) {
                parents.remove();
                after = null;
            }
            for (Map.Entry<String, Node> child : children.entrySet()) {
                after = child.getKey();
                znodesLeft--;
                bytesLeft -= ZNODE_BYTES + after.length() + child.getValue().dataLength();
                if (child.getValue().childCount > 0 && parentsLeft > 0) {
                    parentsLeft -= 1 + after.length() / PARENT_PATH_CHARS;
                    parents.add(after);
                }
            }
        }
    }

    private void fetch(Consumer<Version> reading) {
        count.increment();
        read(reading);
    }

    /** A failure is not reported as damage, because the files may have been replaced or closed meanwhile. */
    private void read(Consumer<Version> reading) {
        try (Versions.Pin pin = pins.get()) {
            if (pin.beginRead()) {
                try {
                    reading.accept(pin.version);
                } finally {
                    pin.endRead();
                }
            }
        } catch (RuntimeException | InternalError e) {
            LOG.debug("Cannot read ahead in {}", versions.directory(), e);
        }
    }

    @Override
    public void close() {
        watch.close();
    }
}
