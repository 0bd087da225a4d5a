package org.lockstep.replica.space;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Brings back a server whose disk the data has outgrown, once enough znodes have been deleted. The log cannot do that,
 * because the growth comes before the deletes. So a server that has stopped following copies a state that is small
 * enough. On the main event loop.
 */
@NullMarked
public final class SmallerStateCopy {
    /** The current incarnation's state transfers. */
    public interface Transfers {
        /** Does nothing while a transfer is in flight, or has just failed. */
        void fetchState(int serverId);

        void stopFetching();
    }

    private final StateSizes sizes;
    private final Transfers transfers;
    private boolean isFetching;

    public SmallerStateCopy(StateSizes sizes, Transfers transfers) {
        this.sizes = sizes;
        this.transfers = transfers;
    }

    /** Asks for a member's state if that should leave half of the reserve free. The store checks its exact size. */
    void fetchIfItFits(List<Integer> memberIds, FreeSpace space) {
        long savingBytes = Math.max(space.reserveBytes() / 4, space.reserveBytes() / 2 - space.unclaimedBytes());
        for (int serverId : memberIds) {
            if (sizes.of(serverId)
                    .filter(state -> state.growthBytes() < -savingBytes)
                    .isPresent()) {
                isFetching = true;
                transfers.fetchState(serverId);
                return;
            }
        }
    }

    /** This server may follow the log again, and could overtake the copy. */
    void cancel() {
        if (isFetching) {
            isFetching = false;
            transfers.stopFetching();
        }
    }
}
