package org.lockstep.store.lsm;

import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.store.common.StateSnapshot;
import org.lockstep.store.table.Table;

/** A {@link StateSnapshot} of tables. It takes no lock, so the state machine never waits for it. */
@NullMarked
final class TableSnapshot implements StateSnapshot {
    private final PinnedReader pinned;
    private final ZnodeReader reader;

    TableSnapshot(PinnedReader pinned, ZnodeReader reader) {
        this.pinned = pinned;
        this.reader = reader;
    }

    @Override
    public byte @Nullable [] mark() {
        return pinned.version().mark();
    }

    @Override
    public @Nullable Node find(String path) {
        return pinned.<@Nullable Node>read(version -> reader.find(version, path));
    }

    @Override
    public void forEachChild(String path, Consumer<String> visitor) {
        pinned.read(version -> {
            reader.forEachChild(version, path, visitor);
            return version;
        });
    }

    @Override
    public Map<String, Node> children(String path, @Nullable String after, int bytesMax) {
        return pinned.read(version -> reader.children(version, path, after, bytesMax));
    }

    @Override
    public void forEach(Table table, EntryVisitor visitor) {
        pinned.read(version -> {
            reader.forEach(version, table, visitor);
            return version;
        });
    }

    @Override
    public void close() {
        pinned.close();
    }
}
