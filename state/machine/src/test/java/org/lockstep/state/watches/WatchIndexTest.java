package org.lockstep.state.watches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WatchIndexTest {
    private final WatchIndex index = new WatchIndex();

    private PathWatches add(String path) {
        PathWatches watches = new PathWatches(path);
        index.add(path, watches);
        return watches;
    }

    @Test
    void findsCollidingAndWidePathsAndFreesAllMemory() {
        Map<String, PathWatches> added = new HashMap<>();
        for (int i = 256; i < 512; i++) {
            String colliding = Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB");
            for (String path : List.of("/" + colliding, "/é" + i, "/路" + i)) {
                added.put(path, add(path));
            }
        }
        assertEquals(added.keySet(), scan(() -> {}));
        added.forEach((path, watches) -> {
            assertEquals(watches, index.get(path));
            index.remove(watches);
            assertEquals(null, index.get(path));
        });
        assertEquals(0, index.bytes());
    }

    @Test
    void aScanVisitsEachPathOnceWhileTheIndexGrowsAndShrinks() {
        List<String> lasting = IntStream.range(0, 100)
                .mapToObj(i -> add("/lasting" + i).path())
                .toList();
        ArrayDeque<PathWatches> passing = new ArrayDeque<>();
        Random random = new Random(1);
        Set<String> visited = scan(() -> {
            int count = random.nextInt(1000);
            while (passing.size() < count) {
                passing.push(add("/passing" + passing.size()));
            }
            while (passing.size() > count) {
                index.remove(passing.pop());
            }
        });
        assertTrue(visited.containsAll(lasting));
    }

    private Set<String> scan(Runnable betweenSteps) {
        Set<String> visited = new HashSet<>();
        for (long position = 0; position < WatchIndex.SCAN_END; betweenSteps.run()) {
            position = index.scan(position, watches -> assertTrue(visited.add(watches.path()), watches.path()));
        }
        return visited;
    }
}
