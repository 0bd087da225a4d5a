package org.lockstep.store;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase.Table;
import org.lockstep.store.common.CheckedValues;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.lsm.TableLoader;

/**
 * Fills a new state with a whole tree, many times faster than checkpoints would: in the order of the keys.
 * One thread.
 */
@NullMarked
public final class StateBuild implements AutoCloseable {
    private final TableLoader loader;
    private final NodeKeys keys = new NodeKeys();
    private final NodeRecords records;

    /** @param directory named in messages */
    StateBuild(TableLoader loader, Path directory) {
        this.loader = loader;
        records = new NodeRecords(directory);
    }

    /** Writes one znode. They must come in the order of their {@link NodeKeys}. */
    public void add(String path, Node node) {
        byte[] key = Arrays.copyOf(keys.set(path).bytes(), keys.length());
        loader.add(EntrySink.ZNODES, key, records.encode(keys, node, null));
    }

    /** Writes {@code rest}, the small tables of the tree, and with it the mark that the whole state stands for. */
    public void finish(Checkpoint rest) {
        Map<Table, Map<byte[], byte[]>> tables = new TreeMap<>();
        rest.writeTo(new Checkpoint.Sink() {
            @Override
            public void node(String path, @Nullable Node node) {
                throw new IllegalArgumentException("the nodes have already been written");
            }

            @Override
            public void entry(Table table, byte[] key, byte @Nullable [] value) {
                tables.computeIfAbsent(table, first -> new TreeMap<>(Arrays::compareUnsigned))
                        .compute(key, (same, old) -> value);
            }
        });
        tables.forEach((table, entries) -> entries.forEach(
                (key, value) -> loader.add(EntrySink.numberOf(table), key, CheckedValues.wrap(key, value))));
        loader.complete(rest.mark(), null);
        loader.publish();
    }

    /**
     * Reads all nodes back and checks each one's checksum.
     *
     * @return how many there are
     */
    public long verify() {
        return loader.verify();
    }

    @Override
    public void close() {
        loader.close();
    }
}
