package org.lockstep.replica.digest;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The voters whose state has differed from this server's, in a dispute that nothing has decided yet.
 *
 * <p>Silence decides nothing, so a voter that stops remains an opponent. Nor does a restart of this server: from the
 * moment that it refuses clients, the ids are in a record of its log.
 */
@NullMarked
final class Opponents {
    private final Set<Integer> ids = new TreeSet<>();
    private final Consumer<byte[]> store;
    private Set<Integer> stored;
    private int ticks;

    /** @param record what {@code store} was last given; null if nothing */
    Opponents(byte @Nullable [] record, Consumer<byte[]> store) {
        this.store = store;
        ByteBuffer in = ByteBuffer.wrap(record == null ? new byte[0] : record);
        for (in.position(Math.min(1, in.limit())); in.remaining() >= Integer.BYTES; ) {
            ids.add(in.getInt());
        }
        stored = Set.copyOf(ids);
    }

    Set<Integer> ids() {
        return new TreeSet<>(ids);
    }

    boolean isEmpty() {
        return ids.isEmpty();
    }

    void addAll(Collection<Integer> voterIds) {
        ids.addAll(voterIds);
    }

    void removeIf(Predicate<Integer> isDecided) {
        ids.removeIf(isDecided);
    }

    /** Call it after each comparison. A majority usually decides at once, so the first few change nothing. */
    void endTick(int patienceTicks) {
        ticks = ids.isEmpty() ? 0 : ticks + 1;
        if ((ticks > patienceTicks || keepClientsOut()) && !ids.equals(stored)) {
            stored = Set.copyOf(ids);
            // The first byte is a version, which also keeps the record from being empty.
            ByteBuffer out = ByteBuffer.allocate(1 + ids.size() * Integer.BYTES).put((byte) 1);
            ids.forEach(out::putInt);
            store.accept(out.array());
        }
    }

    boolean keepClientsOut() {
        return !stored.isEmpty();
    }
}
