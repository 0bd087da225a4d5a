package org.lockstep.state;

import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The durable state below the overlay, as of the last completed checkpoint. The state machine owns this interface; {@code store/}
 * implements it over tables, tests over a map.
 *
 * <p>Calls come from the one thread that runs the state machine, but writing a checkpoint may also call {@link #find}. An answer
 * reflects every checkpoint whose {@code StateMachine.checkpointDone} has been called, and may reflect one that is about to be.
 */
public interface StateBase {
    /** The node at {@code path}, or null. The caller owns the result. */
    Node find(String path);

    /** Hands the name of every child of {@code path} to {@code visitor}, in no particular order. */
    void forEachChild(String path, Consumer<String> visitor);

    /**
     * As {@link #forEachChild}, until {@code visitor} returns false, in an order of names that is the same at each call. What is done
     * here will do for a small base. A base may also return earlier, if it has worked for long without finding a child.
     *
     * @param from where to begin, whether or not there is such a child; null for the first
     * @return where to go on; null behind the last
     */
    default String someChildren(String path, String from, Predicate<String> visitor) {
        TreeSet<String> names = new TreeSet<>();
        forEachChild(path, names::add);
        for (String name : from == null ? names : names.tailSet(from)) {
            if (!visitor.test(name)) {
                return names.higher(name);
            }
        }
        return null;
    }

    /** Compares the names of two siblings in the order of {@link #someChildren}. */
    default int compareNames(String one, String other) {
        return one.compareTo(other);
    }

    /** Every entry of a small table, read once when the state machine opens. */
    void forEach(Table table, EntryVisitor visitor);

    /** The last {@link Checkpoint#contentDigest} that was stored; null for none. */
    default byte[] contentDigest() {
        return null;
    }

    /** A request may always change this many znodes. It is the default batch size of the shell's deleteall. */
    int ALWAYS_ALLOWED_CHANGES = 1000;

    /**
     * How many scattered znodes one request may change, so that its checkpoint fits on the disk. Not replicated.
     *
     * @param rewrittenZnodes how many znodes, such as parents, it writes again with their old data
     */
    default long maxChanges(int rewrittenZnodes) {
        return Long.MAX_VALUE;
    }

    default Fetches fetches() {
        return Fetches.NONE;
    }

    /** The state machine has found a contradiction in what it read. A base that can be damaged should check itself. */
    default void suspect(RuntimeException symptom) {}

    /** Small tables that the state machine holds whole in the heap. Keys are at most 511 bytes. */
    enum Table {
        /** Single values: last zxid, counters, position. */
        META,
        /** Session id to its record. */
        SESSIONS,
        /** Path hash to the owning session and the path of an ephemeral. */
        EPHEMERALS,
        /** Path hash to the path of a container or TTL node. */
        REAPABLES,
        /** Path hash to a path that carries a quota. */
        QUOTAS
    }

    /** Receives the entries of a {@link Table}; the arrays belong to the visitor. */
    @FunctionalInterface
    interface EntryVisitor {
        void entry(byte[] key, byte[] value);
    }
}
