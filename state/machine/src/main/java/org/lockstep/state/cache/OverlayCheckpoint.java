package org.lockstep.state.cache;

import java.util.List;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.state.StoredZnode;
import org.lockstep.state.tables.ContentDigest;
import org.lockstep.state.tables.Meta;
import org.lockstep.state.tables.StoredContent;
import org.lockstep.state.tables.TableChanges;

/** One frozen generation. Everything it refers to either does not change any more or keeps its frozen value ({@link Entry}). */
public final class OverlayCheckpoint implements Checkpoint {
    private final int generation;
    private final List<Entry> entries;
    private final TableChanges changes;
    private final Meta meta;
    private final StoredContent content;
    private final byte[] mark;

    public OverlayCheckpoint(int generation, List<Entry> entries, TableChanges changes, Meta meta, ContentDigest digest,
            byte[] mark) {
        this.generation = generation;
        this.entries = entries;
        this.changes = changes;
        this.meta = meta;
        this.content = new StoredContent(digest.nodeSum(), digest.isKnown());
        this.mark = mark;
    }

    @Override
    public byte[] mark() {
        return mark;
    }

    @Override
    public byte[] contentDigest() {
        return content.encode(meta);
    }

    @Override
    public int nodeCount() {
        return entries.size();
    }

    @Override
    public void writeTo(Sink sink) {
        for (Entry entry : entries) {
            Node node = entry.valueAt(generation);
            if (node != null && !node.isUnloaded() && entry.replacedGeneration < generation) {
                sink.update(entry.path, node);
            } else if (node == null || !StoredZnode.isUnchanged(node)) {
                sink.node(entry.path, node);
            }
        }
        changes.writeTo(sink);
        meta.writeTo(sink, mark);
    }
}
