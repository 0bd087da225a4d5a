package org.lockstep.replica.space;

import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.replica.disk.Positions;
import org.lockstep.replica.settings.ReplicaSettings;
import org.lockstep.state.machine.StateMachine;

/**
 * Brings back a server whose disk the data has outgrown, once enough znodes have been deleted. The log cannot do that,
 * because the growth comes before the deletes. So each server announces the size of its state, and one that has stopped
 * following copies a state that is small enough. On the main event loop.
 */
@NullMarked
public final class SmallerStateCopy {
    private static final String KEY = "stateSize";
    /** The size, then the view and index of the last checkpoint. */
    private static final Pattern ANNOUNCEMENT = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\d{1,18})");

    private static final int ZNODE_OVERHEAD_BYTES = 100;
    /** The least that the store claims for deleting an ephemeral. */
    private static final int EPHEMERAL_CLAIM_BYTES = 3 << 10;

    /** The current incarnation's state transfers. */
    public interface Transfers {
        /** Does nothing while a transfer is in flight, or has just failed. */
        void fetchState(int serverId);

        void stopFetching();
    }

    private final StateMachine state;
    private final Supplier<Position> applied;
    private final ReplicaSettings settings;
    private final Transfers transfers;
    private byte @Nullable [] announcedMark;
    private boolean isFetching;

    public SmallerStateCopy(
            StateMachine state, Supplier<Position> applied, ReplicaSettings settings, Transfers transfers) {
        this.state = state;
        this.applied = applied;
        this.settings = settings;
        this.transfers = transfers;
    }

    /** Announces once for each checkpoint. */
    void announceSize() {
        if (state.mark() != announcedMark) {
            announcedMark = state.mark();
            Position checkpoint = Positions.ofMark(announcedMark);
            settings.announce(KEY, sizeBytes() + " " + checkpoint.viewId() + " " + Math.max(0, checkpoint.index()));
        }
    }

    /** Depends only on the znodes, not on the files, so that one copy never leads to another. */
    private long sizeBytes() {
        return state.approximateDataSize()
                + state.nodeCount() * ZNODE_OVERHEAD_BYTES
                + (long) state.ephemeralCount() * EPHEMERAL_CLAIM_BYTES;
    }

    /** Copies a member's state if that would leave at least half of the reserve free. */
    void fetchIfItFits(List<Integer> memberIds, FreeSpace space) {
        long savingBytes = Math.max(space.reserveBytes() / 4, space.reserveBytes() / 2 - space.unclaimedBytes());
        for (int serverId : memberIds) {
            if (hasNewerStateBelow(serverId, sizeBytes() - savingBytes)) {
                isFetching = true;
                transfers.fetchState(serverId);
                return;
            }
        }
    }

    private boolean hasNewerStateBelow(int serverId, long limitBytes) {
        ServerSettings other = settings.announced(serverId);
        Matcher fields =
                ANNOUNCEMENT.matcher(other == null ? "" : other.details().getOrDefault(KEY, ""));
        if (!fields.matches()) {
            return false;
        }
        Position checkpoint = new Position(Long.parseLong(fields.group(2)), Long.parseLong(fields.group(3)), 0);
        return Long.parseLong(fields.group(1)) < limitBytes && checkpoint.compareTo(applied.get()) > 0;
    }

    /** This server may follow the log again, and could overtake the copy. */
    void cancel() {
        if (isFetching) {
            isFetching = false;
            transfers.stopFetching();
        }
    }
}
