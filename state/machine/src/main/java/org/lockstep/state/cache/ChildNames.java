package org.lockstep.state.cache;

import java.util.HashSet;
import java.util.Set;
import org.lockstep.wire.JuteWriter;

/** The names of all children of one node, kept for nodes that are listed often, with the listing's last encoding. */
public final class ChildNames {
    /** A node with more children gets a {@link Listing}: these are gathered and encoded in one go. */
    public static final int CHILDREN_MAX = 1 << 12;
    public static final int BYTES_PER_NAME = 112;

    private final Set<String> names = new HashSet<>();
    private int units;
    private byte[] encoded;

    /** False when it was there already. */
    boolean add(String name) {
        encoded = null;
        boolean added = names.add(name);
        units += added ? unitsOf(name) : 0;
        return added;
    }

    /** False when it was not there. */
    boolean remove(String name) {
        encoded = null;
        boolean removed = names.remove(name);
        units -= removed ? unitsOf(name) : 0;
        return removed;
    }

    /** One for each {@link #BYTES_PER_NAME}, which is what a short name takes. */
    private static int unitsOf(String name) {
        return 1 + name.length() / BYTES_PER_NAME;
    }

    /** A guess of the heap that {@code name} takes in a hash table. */
    static int costBytes(String name) {
        return BYTES_PER_NAME + name.length();
    }

    /** What all names take, in names of the usual length. */
    int units() {
        return units;
    }

    boolean contains(String name) {
        return names.contains(name);
    }

    public Set<String> names() {
        return names;
    }

    /** Writes the names as a jute vector of strings. */
    public void writeTo(JuteWriter out) {
        if (encoded == null) {
            encoded = new JuteWriter(names.size() * 24 + Integer.BYTES).writeStrings(names).toByteArray();
        }
        out.writeRaw(encoded, 0, encoded.length);
    }

    /** A guess of the heap this takes. */
    int costBytes() {
        return 96 + units * BYTES_PER_NAME;
    }
}
