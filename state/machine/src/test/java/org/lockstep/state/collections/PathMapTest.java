package org.lockstep.state.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PathMapTest {
    private static final class Item extends PathMap.Keyed {
        Item(String path) {
            super(path);
        }

        @Override
        protected int prefetch() {
            return 0;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 50, 100})
    void agreesWithAHashMap(int collidingPercent) {
        Random random = new Random(collidingPercent);
        PathMap<Item> map = new PathMap<>();
        Map<String, Item> expected = new HashMap<>();
        for (int i = 0; i < 50_000; i++) {
            int number = random.nextInt(4096);
            String path = random.nextInt(100) < collidingPercent ? collidingPath(number) : "/n" + number;
            map.prefetch(new int[] {path.hashCode(), random.nextInt()}, 2);
            assertSame(expected.get(path), map.get(path));

            Item other = new Item(path);
            assertFalse(map.remove(other));
            if (expected.putIfAbsent(path, other) == null) {
                map.add(other);
            } else if (random.nextBoolean()) {
                assertTrue(map.remove(expected.remove(path)));
            }
            assertEquals(expected.size(), map.size());
        }
        expected.forEach((path, item) -> assertSame(item, map.get(path)));
    }

    /** "Aa" and "BB" have the same hash. */
    private static String collidingPath(int number) {
        return "/" + Integer.toBinaryString(4096 + number).replace("0", "Aa").replace("1", "BB");
    }
}
