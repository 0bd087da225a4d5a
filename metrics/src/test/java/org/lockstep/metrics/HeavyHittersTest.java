package org.lockstep.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HeavyHittersTest {
    private static final int ENTRIES_MAX = 64;

    private final HeavyHitters hitters = new HeavyHitters(ENTRIES_MAX);
    private long total;

    private void add(String key, int count) {
        byte[] bytes = ("<" + key + ">").getBytes(StandardCharsets.UTF_8);
        hitters.add(bytes, 1, bytes.length - 2, count);
        total += count;
    }

    private Map<String, Long> counts() {
        Map<String, Long> counts = new HashMap<>();
        hitters.forEach((key, count) -> counts.put(new String(key, StandardCharsets.UTF_8), count));
        return counts;
    }

    @Test
    void fewKeysAreCountedExactly() {
        for (int i = 0; i < 100; i++) {
            add("a", 1);
            add("b", 3);
        }
        add("", 1);
        assertEquals(Map.of("a", 100L, "b", 300L, "", 1L), counts());
        hitters.clear();
        assertEquals(Map.of(), counts());
    }

    @Test
    void whatComesOftenStandsOutOfAnyFlood() {
        Random random = new Random(7);
        for (int i = 0; i < 200_000; i++) {
            add(random.nextInt(10) == 0 ? "often" : "once " + i, 1);
        }
        Map<String, Long> counts = counts();
        assertTrue(counts.size() <= ENTRIES_MAX, counts.size() + " keys");
        long often = counts.get("often");
        assertTrue(often <= total / 9 && often >= total / 11 - 2 * total / ENTRIES_MAX, often + " of " + total);
        assertTrue(counts.entrySet().stream().allMatch(entry -> entry.getKey().equals("often") || entry.getValue() <= 2));
    }
}
