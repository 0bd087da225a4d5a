package org.lockstep.state.cache;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;

class EncodedNodesTest {
    /** "Aa" and "BB" have the same hash code, and the last two names differ only above a character's low byte. */
    private static final String[] STEMS = {"/Aa", "/BB", "/é", "/ǩ"};

    @ParameterizedTest
    @ValueSource(longs = {0, 100, 20_000, 100_000})
    void itNeverReturnsAnythingButTheCurrentVersion(long budget) {
        Random random = new Random(budget);
        EncodedNodes cache = new EncodedNodes(budget);
        Map<String, Node> current = new HashMap<>();
        int hits = 0;
        for (int step = 0; step < 50_000; step++) {
            String path = STEMS[random.nextInt(STEMS.length)] + random.nextInt(100);
            Node cached = cache.get(path);
            if (cached != null) {
                hits++;
                assertEquals(current.get(path).version, cached.version, path);
                assertArrayEquals(current.get(path).data, cached.data, path);
            } else if (current.get(path) != null) {
                cache.add(path, current.get(path));
            }
            if (random.nextInt(3) == 0) {
                Node next = random.nextInt(10) == 0 ? null : node(step, randomData(random));
                current.put(path, next);
                cache.update(path, next);
            }
        }
        assertTrue(budget < 20_000 || hits > 5000, hits + " hits");
    }

    @Test
    void itHoldsNearlyAllThatFitsAndForgetsTheOldest() {
        EncodedNodes cache = new EncodedNodes(4 << 20);
        int hits = 0;
        for (int i = 0; i < 100_000; i++) {
            cache.add("/k" + i, node(i, new byte[100]));
        }
        for (int i = 85_000; i < 100_000; i++) {
            hits += cache.get("/k" + i) == null ? 0 : 1;
        }
        assertTrue(hits > 14_000, hits + " hits");
        assertNotNull(cache.get("/k99999"));
        assertNull(cache.get("/k70000"));
    }

    private static byte[] randomData(Random random) {
        int[] lengths = {0, 20, 20, 20, 300, 5000};
        byte[] data = new byte[lengths[random.nextInt(lengths.length)]];
        random.nextBytes(data);
        return random.nextInt(20) == 0 ? null : data;
    }

    private static Node node(int version, byte[] data) {
        return new Node(1, 2, 3, 4, 5, version, 0, 0, 0, 0, AclList.OPEN, data);
    }
}
