package org.lockstep.frontend.stats;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sums requests and their bytes by namespace, which is the first name in a path. Clients choose those names, so their
 * number and length are bounded. Only the first request for a namespace allocates.
 */
@NullMarked
public final class NamespaceBytes {
    /** Stands for the root and for the namespaces beyond the limits. No znode can have this name. */
    public static final String OTHER = "/";

    static final int NAMESPACES_MAX = 128;
    static final int NAME_BYTES_MAX = 128;
    /** A power of two. The table stays at most half full, so a search always ends. */
    private static final int SLOTS = 2 * NAMESPACES_MAX;

    /** The totals of one namespace. */
    public record Total(String namespace, long requests, long bytes) {}

    private static final class Entry {
        final byte[] name;
        long requests;
        long bytes;

        Entry(byte[] name) {
            this.name = name;
        }

        Total total() {
            return new Total(new String(name, StandardCharsets.UTF_8), requests, bytes);
        }
    }

    private final RequestPath path = new RequestPath();
    private final @Nullable Entry[] slots = new Entry[SLOTS];
    private final Entry other = new Entry(OTHER.getBytes(StandardCharsets.UTF_8));
    private int size;

    /** Adds {@code bytes} to the namespace of the request's first path. Ignores a request without a path. */
    public void add(int opcode, byte[] request, int offset, int length, int bytes) {
        if (path.find(opcode, request, offset, length)) {
            Entry entry = entryOf(request, path.start() + 1, path.start() + path.length());
            entry.requests++;
            entry.bytes += bytes;
        }
    }

    private Entry entryOf(byte[] request, int start, int pathEnd) {
        int hash = 0;
        int end = start;
        while (end < pathEnd && request[end] != '/' && end - start <= NAME_BYTES_MAX) {
            hash = 31 * hash + request[end++];
        }
        if (end == start || end - start > NAME_BYTES_MAX) {
            return other;
        }
        int slot = hash & (SLOTS - 1);
        for (Entry entry = slots[slot]; entry != null; entry = slots[slot]) {
            if (Arrays.equals(entry.name, 0, entry.name.length, request, start, end)) {
                return entry;
            }
            slot = (slot + 1) & (SLOTS - 1);
        }
        if (size == NAMESPACES_MAX) {
            return other;
        }
        Entry added = new Entry(Arrays.copyOfRange(request, start, end));
        slots[slot] = added;
        size++;
        return added;
    }

    /** A copy, which always includes {@link #OTHER}. Names that are not valid UTF-8 may come out equal. */
    public List<Total> totals() {
        List<Total> totals = new ArrayList<>(size + 1);
        totals.add(other.total());
        for (Entry entry : slots) {
            if (entry != null) {
                totals.add(entry.total());
            }
        }
        return totals;
    }
}
