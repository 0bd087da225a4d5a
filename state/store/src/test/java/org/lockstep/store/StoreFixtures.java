package org.lockstep.store;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.lockstep.state.AclList;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase.Table;

/** What the tests of the store share. */
public final class StoreFixtures {
    private StoreFixtures() {}

    public static Node node(int version, byte[] data) {
        return new Node(1, 2, 3, 4, 5, version, 7, 8, 9, 10, AclList.OPEN, data);
    }

    public static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** A checkpoint that holds what was put into it. */
    public static final class MapCheckpoint implements Checkpoint {
        private final Map<String, Node> nodes = new LinkedHashMap<>();
        private final Map<Table, Map<String, byte[]>> entries = new LinkedHashMap<>();
        private final byte[] mark;

        public MapCheckpoint(String mark) {
            this.mark = utf8(mark);
        }

        public MapCheckpoint node(String path, Node node) {
            nodes.put(path, node);
            return this;
        }

        public MapCheckpoint entry(Table table, String key, byte[] value) {
            entries.computeIfAbsent(table, each -> new LinkedHashMap<>()).put(key, value);
            return this;
        }

        @Override
        public byte[] mark() {
            return mark;
        }

        @Override
        public int nodeCount() {
            return nodes.size();
        }

        @Override
        public void writeTo(Sink sink) {
            nodes.forEach(sink::node);
            entries.forEach((table, map) -> map.forEach((key, value) -> sink.entry(table, utf8(key), value)));
        }
    }
}
