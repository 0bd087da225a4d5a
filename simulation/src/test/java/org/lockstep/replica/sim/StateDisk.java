package org.lockstep.replica.sim;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.IncomingState;
import org.lockstep.state.Node;
import org.lockstep.state.NodeCodec;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateBase;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.Paths;

/** The state as of the last checkpoint, on a server's disk; and copies of it on their way to another one. */
final class StateDisk implements StateBase, Checkpoint.Sink {
    private static final int NODE = -1;
    private static final int END = -2;
    private static final String UNUSED_PATH = "/zookeeper/quota";

    private final TreeMap<String, byte[]> nodes = new TreeMap<>();
    private final TreeMap<String, TreeSet<String>> children = new TreeMap<>();
    private final Map<Table, TreeMap<String, byte[]>> tables = new EnumMap<>(Table.class);
    private final NodeCodec codec = new NodeCodec();
    private final Map<String, Long> lastWrites = new HashMap<>();
    private long writes;
    private long nodeBytes;
    private byte[] mark;
    private boolean complete;
    private byte[] contentDigest;

    StateDisk() {
        for (Table table : Table.values()) {
            tables.put(table, new TreeMap<>());
        }
    }

    /** Whole or not at all. */
    void write(Checkpoint checkpoint) {
        checkpoint.writeTo(this);
        mark = checkpoint.mark();
        contentDigest = checkpoint.contentDigest();
    }

    @Override
    public byte[] contentDigest() {
        return contentDigest;
    }

    /** What a scrub finds. */
    ContentCheck.Result checkContent() {
        ContentCheck check = new ContentCheck();
        check.setStoredDigest(contentDigest);
        nodes.keySet().forEach(path -> check.addNode(ContentCheck.hashOf(path.substring(path.lastIndexOf('/') + 1), find(path))));
        try {
            for (Map.Entry<String, byte[]> entry : tables.get(Table.META).entrySet()) {
                check.addMetaEntry(HexFormat.of().parseHex(entry.getKey()), entry.getValue());
            }
            return check.result();
        } catch (MalformedRecordException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Without the stored digest, the state is wrong but does not contradict itself. */
    void changeUnusedNode(boolean keepStoredDigest) {
        Node old = find(UNUSED_PATH);
        node(UNUSED_PATH, new Node(0, 0, 0, 0, 0, 0, 0, 0, 0, old.owner, old.acl, new byte[1]));
        contentDigest = keepStoredDigest ? contentDigest : null;
    }

    boolean hasChangedNode() {
        Node node = find(UNUSED_PATH);
        return node != null && node.data.length > 0;
    }

    @Override
    public Node find(String path) {
        byte[] bytes = nodes.get(path);
        try {
            return bytes == null ? null : codec.decode(bytes, 0, bytes.length);
        } catch (MalformedRecordException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void forEachChild(String path, Consumer<String> visitor) {
        children.getOrDefault(path, new TreeSet<>()).forEach(visitor);
    }

    @Override
    public void forEach(Table table, EntryVisitor visitor) {
        tables.get(table).forEach((key, value) -> visitor.entry(HexFormat.of().parseHex(key), value.clone()));
    }

    @Override
    public void node(String path, Node node) {
        if (node == null) {
            put(path, null);
        } else {
            JuteWriter out = new JuteWriter();
            codec.encode(node, out);
            put(path, out.toByteArray());
        }
    }

    /** The disk space of the znodes. */
    long bytes() {
        return nodeBytes;
    }

    /** How many znodes have been written so far. */
    long writes() {
        return writes;
    }

    /** What {@link #writes} was after the last write of this znode. */
    long lastWriteOf(String path) {
        return lastWrites.getOrDefault(path, 0L);
    }

    private void put(String path, byte[] bytes) {
        lastWrites.put(path, ++writes);
        byte[] old = bytes == null ? nodes.remove(path) : nodes.put(path, bytes);
        nodeBytes += (bytes == null ? 0 : bytes.length) - (old == null ? 0 : old.length);
        if (path.length() > 1) {
            TreeSet<String> names = children.computeIfAbsent(Paths.parentOf(path), parent -> new TreeSet<>());
            if (bytes == null) {
                names.remove(Paths.nameOf(path));
            } else {
                names.add(Paths.nameOf(path));
            }
        }
    }

    @Override
    public void entry(Table table, byte[] key, byte[] value) {
        if (value == null) {
            tables.get(table).remove(HexFormat.of().formatHex(key));
        } else {
            tables.get(table).put(HexFormat.of().formatHex(key), value);
        }
    }

    /** The state as it is now, for another server; null when there is none. */
    OutgoingState copyOut() {
        return mark == null ? null : new Outgoing(this);
    }

    private static final class Outgoing implements OutgoingState {
        private final byte[] mark;
        private final Iterator<byte[]> parts;

        Outgoing(StateDisk disk) {
            mark = disk.mark;
            List<byte[]> all = new ArrayList<>();
            disk.nodes.forEach((path, bytes) -> all.add(part(NODE, path, bytes)));
            for (Table table : new Table[] {Table.SESSIONS, Table.EPHEMERALS, Table.REAPABLES, Table.QUOTAS, Table.META}) {
                disk.tables.get(table).forEach((key, value) -> all.add(part(table.ordinal(), key, value)));
            }
            all.add(part(END, "", new byte[0]));
            parts = all.iterator();
        }

        private static byte[] part(int kind, String key, byte[] value) {
            return new JuteWriter().writeInt(kind).writeString(key).writeBuffer(value).toByteArray();
        }

        @Override
        public byte[] header() {
            return mark;
        }

        @Override
        public byte[] mark() {
            return mark;
        }

        /** Several entries, each with its length before it. */
        @Override
        public byte[] next() {
            if (!parts.hasNext()) {
                return null;
            }
            JuteWriter out = new JuteWriter();
            for (int count = 0; count < 20 && parts.hasNext(); count++) {
                out.writeBuffer(parts.next());
            }
            return out.toByteArray();
        }

        @Override
        public void close() {}
    }

    /** Takes a copy; {@code whole} hears of it when all is here. */
    static IncomingState copyIn(byte[] header, SimProcess process, Consumer<StateDisk> whole) {
        StateDisk disk = new StateDisk();
        disk.mark = header;
        return new IncomingState() {
            @Override
            public void write(byte[] part) {
                process.requireAlive();
                ByteBuffer in = ByteBuffer.wrap(part);
                while (in.hasRemaining()) {
                    byte[] entry = new byte[in.getInt()];
                    in.get(entry);
                    disk.take(new JuteReader(entry));
                }
            }

            @Override
            public boolean isWhole() {
                return disk.complete;
            }

            @Override
            public byte[] mark() {
                return header;
            }

            @Override
            public void close() {
                process.requireAlive();
                if (isWhole()) {
                    whole.accept(disk);
                }
            }
        };
    }

    private void take(JuteReader in) {
        try {
            int kind = in.readInt();
            String key = in.readString();
            byte[] value = in.readBuffer();
            if (kind == END) {
                complete = true;
            } else if (kind == NODE) {
                put(key, value);
            } else {
                tables.get(Table.values()[kind]).put(key, value);
            }
        } catch (MalformedRecordException e) {
            throw new IllegalStateException(e);
        }
    }

    byte[] mark() {
        return mark;
    }

    StateDisk snapshot() {
        StateDisk other = new StateDisk();
        other.nodes.putAll(nodes);
        children.forEach((parent, names) -> other.children.put(parent, new TreeSet<>(names)));
        tables.forEach((table, entries) -> other.tables.get(table).putAll(entries));
        other.nodeBytes = nodeBytes;
        other.mark = mark;
        other.complete = complete;
        other.contentDigest = contentDigest;
        return other;
    }
}
