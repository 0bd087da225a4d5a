package org.lockstep.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.store.StoreFixtures.utf8;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.lockstep.state.AclList;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateBase.Table;
import org.lockstep.store.common.StateSnapshot;

/** A state on the heap that makes random checkpoints, and checks stored states against itself. */
final class ModelState {
    private static final List<String> PARENTS = List.of("/", "/a", "/b", "/a/c", "/queue");
    private static final int NAMES = 150;

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, byte[]> sessions = new TreeMap<>();
    private int checkpoints;

    ModelState copy() {
        ModelState copy = new ModelState();
        copy.nodes.putAll(nodes);
        copy.sessions.putAll(sessions);
        copy.checkpoints = checkpoints;
        return copy;
    }

    private static String pathOf(String parent, int number) {
        String name = number % 50 == 0 ? "long".repeat(130) + number : number % 7 == 0 ? "é" + number : "n" + number;
        return (parent.equals("/") ? "" : parent) + "/" + name;
    }

    /** @param deletePercent the share of the changes that delete */
    Checkpoint change(Random random, int count, int deletePercent) {
        checkpoints++;
        Map<String, Node> changes = new HashMap<>();
        String busyParent = PARENTS.get(random.nextInt(PARENTS.size()));
        for (int i = 0; i < count; i++) {
            String parent = checkpoints % 3 == 0 ? PARENTS.get(random.nextInt(PARENTS.size())) : busyParent;
            String path = random.nextInt(200) == 0 ? "/" : pathOf(parent, random.nextInt(NAMES));
            changes.put(path, random.nextInt(100) < deletePercent ? null : nextNode(random, nodes.get(path)));
        }
        return apply(changes, "s" + random.nextInt(10), random.nextBoolean() ? null : utf8("v" + checkpoints));
    }

    Checkpoint deleteAll() {
        checkpoints++;
        Map<String, Node> changes = new HashMap<>();
        nodes.keySet().forEach(path -> changes.put(path, null));
        return apply(changes, "s0", null);
    }

    private Node nextNode(Random random, Node old) {
        if (old != null && random.nextInt(4) == 0) { // a new child
            return new Node(1, old.mzxid, 3, 4, 5, 6, checkpoints, 8, 9, 0, AclList.OPEN, old.data);
        }
        int kind = random.nextInt(100);
        byte[] data = kind < 5 ? null : new byte[kind < 7 ? Node.LARGE_DATA_BYTES + kind - 6 : random.nextInt(200)];
        if (data != null) {
            random.nextBytes(data);
        }
        return new Node(1, checkpoints, 3, 4, 5, 6, checkpoints, 8, 9, 0, AclList.OPEN, data);
    }

    private Checkpoint apply(Map<String, Node> changes, String session, byte[] sessionValue) {
        Map<String, Node> before = new HashMap<>(nodes);
        changes.forEach((path, node) -> nodes.compute(path, (same, old) -> node));
        sessions.compute(session, (same, old) -> sessionValue);
        byte[] mark = mark();
        return new Checkpoint() {
            @Override
            public byte[] mark() {
                return mark;
            }

            @Override
            public int nodeCount() {
                return changes.size();
            }

            @Override
            public void writeTo(Sink sink) {
                changes.forEach((path, node) -> {
                    if (node != null
                            && before.containsKey(path)
                            && !before.get(path).hasLargeData()) {
                        sink.update(path, node);
                    } else {
                        sink.node(path, node);
                    }
                });
                sink.entry(Table.SESSIONS, utf8(session), sessionValue);
            }
        };
    }

    byte[] mark() {
        return utf8("checkpoint " + checkpoints);
    }

    void verify(StateBase state) {
        assertSame("/", state.find("/"));
        for (String parent : PARENTS) {
            Set<String> expected = new TreeSet<>();
            for (int i = 0; i < NAMES; i++) {
                String path = pathOf(parent, i);
                assertSame(path, state.find(path));
                if (nodes.containsKey(path)) {
                    expected.add(path.substring(path.lastIndexOf('/') + 1));
                }
            }
            List<String> listed = listInParts(state, parent);
            assertEquals(List.copyOf(expected), listed.stream().sorted().toList());
            if (state instanceof StateSnapshot snapshot) {
                assertEquals(expected.size(), readInParts(snapshot, parent));
            }
        }
        Map<String, byte[]> found = new TreeMap<>();
        state.forEach(Table.SESSIONS, (key, value) -> found.put(new String(key, StandardCharsets.UTF_8), value));
        assertEquals(sessions.keySet(), found.keySet());
        sessions.forEach((key, value) -> assertArrayEquals(value, found.get(key)));
    }

    private static List<String> listInParts(StateBase state, String parent) {
        List<String> names = new ArrayList<>();
        String from = null;
        do {
            from = state.someChildren(parent, from, name -> names.add(name) && names.size() % 40 != 0);
        } while (from != null);
        for (int i = 1; i < names.size(); i++) {
            assertTrue(state.compareNames(names.get(i - 1), names.get(i)) < 0);
        }
        return names;
    }

    private int readInParts(StateSnapshot snapshot, String parent) {
        int count = 0;
        String last = null;
        for (var part = snapshot.children(parent, null, 3000);
                !part.isEmpty();
                part = snapshot.children(parent, last, 3000)) {
            for (Map.Entry<String, Node> child : part.entrySet()) {
                assertSame(child.getKey(), child.getValue());
                last = child.getKey();
                count++;
            }
        }
        return count;
    }

    private void assertSame(String path, Node found) {
        Node expected = nodes.get(path);
        assertEquals(expected == null, found == null, path);
        if (expected != null) {
            assertEquals(expected.cversion, found.cversion, path);
            assertArrayEquals(expected.data, found.data, path);
        }
    }
}
