package org.lockstep.state.cache;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.lockstep.wire.JuteWriter;

/**
 * A set of names, kept as they go over the wire: little heap, few objects, and written by copying. They stand in pages, each for a
 * range of the alphabet, so one is found in a microsecond whatever names a client chooses.
 */
public final class EncodedNames {
    private static final int PAGE_BYTES = 1024;
    private static final int PAGE_COST_BYTES = 128;

    /** By the least name that each may hold; within one there is no order. */
    private final TreeMap<String, JuteWriter> pages = new TreeMap<>(Map.of("", new JuteWriter()));
    private int count;
    /** Of all names, encoded. */
    private long bytes;
    private long keyBytes;

    int count() {
        return count;
    }

    public long encodedBytes() {
        return bytes;
    }

    /** What the names take, or the pages where that is more: those outlast the names that they were made for. */
    long costBytes() {
        return Math.max(bytes, keyBytes + (long) pages.size() * PAGE_COST_BYTES);
    }

    void add(String name) {
        Map.Entry<String, JuteWriter> page = pages.floorEntry(name);
        byte[] encoded = name.getBytes(StandardCharsets.UTF_8);
        if (offsetOf(encoded, page.getValue()) >= 0) {
            return;
        }
        boolean wasEmpty = page.getValue().length() == 0;
        page.getValue().writeBuffer(encoded);
        count++;
        bytes += Integer.BYTES + encoded.length;
        if (page.getValue().length() > PAGE_BYTES && !wasEmpty) {
            split(page.getKey(), namesOf(page.getValue()));
        }
    }

    void remove(String name) {
        String key = pages.floorKey(name);
        JuteWriter page = pages.get(key);
        int start = offsetOf(name.getBytes(StandardCharsets.UTF_8), page);
        if (start < 0) {
            return;
        }
        int end = endOf(page, start);
        count--;
        bytes -= end - start;
        int leftBytes = page.length() - (end - start);
        if (leftBytes == 0 && !key.isEmpty()) {
            pages.remove(key);
            keyBytes -= key.length();
        } else {
            pages.put(key, new JuteWriter(leftBytes).writeRaw(page.array(), 0, start).writeRaw(page.array(), end, page.length() - end));
        }
    }

    /** Writes the names as a jute vector of strings. */
    public void writeTo(JuteWriter out) {
        out.reserve((int) Math.min(bytes + PAGE_BYTES, Integer.MAX_VALUE)).writeInt(count); // a Stat may follow
        for (JuteWriter page : pages.values()) {
            out.writeRaw(page.array(), 0, page.length());
        }
    }

    /** Writes the names that are not excluded, without a count. */
    public void writeNamesExcept(Set<String> excluded, JuteWriter out) {
        for (JuteWriter page : pages.values()) {
            for (String name : namesOf(page)) {
                if (!excluded.contains(name)) {
                    out.writeString(name);
                }
            }
        }
    }

    private void split(String key, List<String> names) {
        names.sort(null);
        int half = names.size() / 2;
        pages.put(key, pageOf(names.subList(0, half)));
        String upperKey = shortestAbove(names.get(half - 1), names.get(half));
        pages.put(upperKey, pageOf(names.subList(half, names.size())));
        keyBytes += upperKey.length();
    }

    /** The shortest beginning of {@code upper} that sorts behind {@code lower}: names may be very long. */
    private static String shortestAbove(String lower, String upper) {
        return upper.substring(0, Arrays.mismatch(lower.toCharArray(), upper.toCharArray()) + 1);
    }

    private static JuteWriter pageOf(List<String> names) {
        JuteWriter page = new JuteWriter(names.stream().mapToInt(name -> Integer.BYTES + name.length()).sum());
        names.forEach(name -> page.writeBuffer(name.getBytes(StandardCharsets.UTF_8)));
        return page;
    }

    private static List<String> namesOf(JuteWriter page) {
        List<String> names = new ArrayList<>();
        for (int start = 0; start < page.length(); start = endOf(page, start)) {
            int text = start + Integer.BYTES;
            names.add(new String(page.array(), text, endOf(page, start) - text, StandardCharsets.UTF_8));
        }
        return names;
    }

    private static int offsetOf(byte[] name, JuteWriter page) {
        for (int start = 0; start < page.length();) {
            int end = endOf(page, start);
            if (Arrays.equals(page.array(), start + Integer.BYTES, end, name, 0, name.length)) {
                return start;
            }
            start = end;
        }
        return -1;
    }

    private static int endOf(JuteWriter page, int start) {
        int length = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            length = length << Byte.SIZE | page.array()[start + i] & 0xff;
        }
        return start + Integer.BYTES + length;
    }
}
