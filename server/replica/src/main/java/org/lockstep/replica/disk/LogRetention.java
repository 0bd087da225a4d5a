package org.lockstep.replica.disk;

import java.util.ArrayDeque;
import java.util.Collection;
import org.lockstep.ensemble.core.Position;

/**
 * How far back the log is kept behind the state on the medium. Whoever comes back is told from the log what it has missed; when
 * the log does not reach back to where it stands it copies a whole state instead. That always works, so nobody who stays away, or
 * is slow, may keep the log from being shortened for ever: for those it goes back {@code keptBytesMax} of applied slots and not
 * much more.
 *
 * <p>On the main event loop.
 */
public final class LogRetention {
    /** What a slot takes beside its payload, about. */
    private static final int SLOT_OVERHEAD_BYTES = 128;
    /** In so many steps the kept part of the log moves on. */
    private static final int STEPS = 16;

    private final long configuredBytes;
    private long keptBytesMax;
    /** Checkpoints, oldest first, some way apart: the first is where the log begins for those who are away. */
    private final ArrayDeque<Step> steps = new ArrayDeque<>();
    /** The checkpoint before the latest: where the log begins for the members of the view. */
    private Position previous = Position.START;
    private Position latest = Position.START;
    private long appliedBytes;

    private record Step(Position at, long appliedBytes) {}

    public LogRetention(long keptBytesMax) {
        this.configuredBytes = keptBytesMax;
        this.keptBytesMax = keptBytesMax;
    }

    /** From the next checkpoint on, keeps at most {@code bytes} for absent and slow servers, even if more is configured. */
    public void limitTo(long bytes) {
        keptBytesMax = Math.min(configuredBytes, bytes);
    }

    public long keptBytesMax() {
        return keptBytesMax;
    }

    /** The size in the log of all slots that were applied so far. */
    public long appliedBytes() {
        return appliedBytes;
    }

    /** A slot is applied. */
    public void applied(int payloadBytes) {
        appliedBytes += payloadBytes + SLOT_OVERHEAD_BYTES;
    }

    /** The state on the medium has reached {@code at}. */
    public void checkpointed(Position at) {
        previous = latest;
        latest = at;
        if (steps.isEmpty() || appliedBytes - steps.getLast().appliedBytes() >= keptBytesMax / STEPS) {
            steps.add(new Step(at, appliedBytes));
        }
        while (steps.size() > 1 && appliedBytes - steps.getFirst().appliedBytes() > keptBytesMax) {
            steps.poll();
        }
    }

    /**
     * The place up to which slots may go. Who is in the view may come back with a state that is a checkpoint older; for who is
     * away, or follows from an older place, see above.
     *
     * @param complete whether all voters are in the view, or nothing is to be kept for the others
     * @param alone whether nobody else is in the view
     * @param needed the place behind which followers may still ask; null for none
     * @param holds places behind which somebody is copying a state: these are kept until their holders let go
     */
    public Position floor(boolean complete, boolean alone, Position needed, Collection<Position> holds) {
        Position recent = alone ? latest : previous;
        Position kept = steps.isEmpty() ? Position.START : steps.getFirst().at();
        Position wanted = !complete ? kept : needed == null ? recent : needed;
        Position least = lesser(recent, wanted.compareTo(kept) < 0 ? kept : wanted);
        for (Position held : holds) {
            least = lesser(least, held);
        }
        return least;
    }

    private static Position lesser(Position a, Position b) {
        return a.compareTo(b) < 0 ? a : b;
    }
}
