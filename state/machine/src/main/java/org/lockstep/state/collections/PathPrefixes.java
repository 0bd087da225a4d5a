package org.lockstep.state.collections;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A bag of paths that finds those above a given one in time linear in its length, however deep it is, and however many of them
 * are above it. A node at a depth of ten thousand has as many paths above it, and to make, to hash or to compare each of them
 * would take time with the square of the depth.
 *
 * <p>So paths are told apart by hashes of 64 bits. It takes some effort to make two paths whose hashes are equal, but it can be
 * done: what is found is a candidate. Not thread-safe.
 *
 * @param <T> what a path stands for, so that callers need not look the candidates up, which would compare each of them
 */
public final class PathPrefixes<T> {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final Map<Long, Counted<T>> paths = new HashMap<>();
    private final List<T> found = new ArrayList<>();
    private int[] ends = new int[8];
    /** No path here is longer: what lies deeper need not be looked at. */
    private int lengthMax;
    private long bytes;

    private static final class Counted<T> {
        final String path;
        final T value;
        int count;

        Counted(String path, T value) {
            this.value = value;
            this.path = path;
        }
    }

    /** Keeps the first {@code value} of a path. */
    public void add(String path, T value) {
        if (paths.computeIfAbsent(hash(path), key -> new Counted<>(path, value)).count++ == 0) {
            bytes += costBytes(path);
        }
        lengthMax = Math.max(lengthMax, path.length());
    }

    /** Takes back one {@link #add} of an equal path. */
    public void remove(String path) {
        Long key = hash(path);
        Counted<T> counted = paths.get(key);
        if (counted != null && --counted.count == 0) {
            paths.remove(key);
            bytes -= costBytes(counted.path);
        }
        lengthMax = paths.isEmpty() ? 0 : lengthMax;
    }

    /** The heap that the paths take here. */
    public long bytes() {
        return bytes;
    }

    /** What the first {@link #add} of a path adds to {@link #bytes}. */
    public static long costBytes(String path) {
        return HeapSizes.MAP_ENTRY + HeapSizes.object(0, Long.BYTES) + HeapSizes.object(2, Integer.BYTES) + HeapSizes.string(path);
    }

    public boolean isEmpty() {
        return paths.isEmpty();
    }

    /** Hands out the values of the candidates for the paths above {@code path}, the root excepted, from the bottom up. */
    public void above(String path, Consumer<T> visitor) {
        for (int i = collect(path) - 1; i >= 0; i--) {
            visitor.accept(found.get(i));
        }
    }

    /** The lowest path above {@code path}, the root excepted, that {@code isThere}; null when there is none. */
    public String nearestAbove(String path, Predicate<String> isThere) {
        for (int i = collect(path) - 1; i >= 0; i--) {
            String candidate = path.substring(0, ends[i]);
            if (isThere.test(candidate)) {
                return candidate;
            }
        }
        return null;
    }

    private int collect(String path) {
        found.clear();
        int count = 0;
        long hash = 0;
        for (int i = 0; i < path.length() && i <= lengthMax; i++) {
            char c = path.charAt(i);
            Counted<T> above = c == '/' && i > 0 ? paths.get(hash) : null;
            if (above != null) {
                if (count == ends.length) {
                    ends = Arrays.copyOf(ends, 2 * count);
                }
                found.add(above.value);
                ends[count++] = i;
            }
            hash = next(hash, c);
        }
        return count;
    }

    private static long hash(String path) {
        long hash = 0;
        for (int i = 0; i < path.length(); i++) {
            hash = next(hash, path.charAt(i));
        }
        return hash;
    }

    /** Not linear, as {@link String#hashCode} is, for which anybody can name any number of equal ones. */
    private static long next(long hash, char c) {
        long mixed = (hash + c + 1) * MULTIPLIER;
        return mixed ^ mixed >>> 29;
    }
}
