package org.lockstep.replica.space;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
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

/** The estimated size of each server's state, which servers announce to each other. On the main event loop. */
@NullMarked
public final class StateSizes {
    private static final String KEY = "stateSize";
    private static final String EPHEMERALS_KEY = "ephemerals";
    private static final String ZNODES_KEY = "znodes";

    private static final Pattern COUNT = Pattern.compile("\\d{1,10}");
    /** The size, then the view and index of the last checkpoint. */
    private static final Pattern ANNOUNCEMENT = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\d{1,18})");

    private static final int ZNODE_OVERHEAD_BYTES = 100;
    /** The least that the store claims for deleting an ephemeral. */
    private static final int EPHEMERAL_CLAIM_BYTES = 3 << 10;

    /**
     * @param growthBytes by how much it is larger than this server's state; negative if it is smaller
     * @param claimedBytes the part of that which is only claimed for deleting ephemerals, and is not stored
     * @param dataBytes the part that is paths and data; 0 if that is unknown
     */
    record NewerState(Position checkpoint, long growthBytes, long claimedBytes, long dataBytes) {}

    private final StateMachine state;
    private final Supplier<Position> applied;
    private final ReplicaSettings settings;
    private byte @Nullable [] announcedMark;
    private long announcedEphemerals = -1;
    private long announcedZnodes = -1;

    public StateSizes(StateMachine state, Supplier<Position> applied, ReplicaSettings settings) {
        this.state = state;
        this.applied = applied;
        this.settings = settings;
    }

    /** Announces once for each checkpoint. */
    void announce() {
        if (state.mark() != announcedMark) {
            announcedMark = state.mark();
            if (state.ephemeralCount() != announcedEphemerals) {
                announcedEphemerals = state.ephemeralCount();
                settings.announce(EPHEMERALS_KEY, Long.toString(announcedEphemerals));
            }
            if (state.nodeCount() != announcedZnodes) {
                announcedZnodes = state.nodeCount();
                settings.announce(ZNODES_KEY, Long.toString(announcedZnodes));
            }
            Position checkpoint = Positions.ofMark(announcedMark);
            settings.announce(KEY, ownBytes() + " " + checkpoint.viewId() + " " + Math.max(0, checkpoint.index()));
        }
    }

    /** Depends only on the znodes, not on the files, so that one copy never leads to another. */
    private long ownBytes() {
        return state.approximateDataSize()
                + state.nodeCount() * ZNODE_OVERHEAD_BYTES
                + (long) state.ephemeralCount() * EPHEMERAL_CLAIM_BYTES;
    }

    /** Empty if that server's checkpoint is not ahead of this server, or if it announces none. */
    Optional<NewerState> of(int serverId) {
        ServerSettings other = settings.announced(serverId);
        Matcher fields =
                ANNOUNCEMENT.matcher(other == null ? "" : other.details().getOrDefault(KEY, ""));
        if (other == null || !fields.matches()) {
            return Optional.empty();
        }
        Position checkpoint = new Position(Long.parseLong(fields.group(2)), Long.parseLong(fields.group(3)), 0);
        if (checkpoint.compareTo(applied.get()) <= 0) {
            return Optional.empty();
        }
        long growthBytes = Long.parseLong(fields.group(1)) - ownBytes();
        // Negative if that server has fewer ephemerals: their claims must not hide the growth of other znodes.
        long claimedBytes = countOf(other, EPHEMERALS_KEY)
                .map(count -> (count - state.ephemeralCount()) * EPHEMERAL_CLAIM_BYTES)
                .orElse(0L);
        long dataBytes = countOf(other, ZNODES_KEY)
                .map(count -> growthBytes - claimedBytes - (count - state.nodeCount()) * ZNODE_OVERHEAD_BYTES)
                .orElse(0L);
        return Optional.of(new NewerState(checkpoint, growthBytes, claimedBytes, dataBytes));
    }

    private static Optional<Long> countOf(ServerSettings other, String key) {
        return Optional.ofNullable(other.details().get(key))
                .filter(COUNT.asMatchPredicate())
                .map(Long::parseLong);
    }

    /** The growth up to the newest checkpoint among these servers. Catching up stores it, by log or by copy. */
    long growthBytes(Collection<Integer> serverIds) {
        return serverIds.stream()
                .flatMap(serverId -> of(serverId).stream())
                .max(Comparator.comparing(NewerState::checkpoint))
                .map(newer -> newer.growthBytes() - newer.claimedBytes())
                .orElse(0L);
    }

    /** The least size of the log up to the newest checkpoint among these servers: it has all new paths and data. */
    long leastLogBytes(Collection<Integer> serverIds) {
        return serverIds.stream()
                .flatMap(serverId -> of(serverId).stream())
                .max(Comparator.comparing(NewerState::checkpoint))
                .map(NewerState::dataBytes)
                .orElse(0L);
    }
}
