package org.lockstep.state.tree;

import org.jspecify.annotations.NullMarked;

/** The TTL znodes that were created and deleted since the state was opened. Only for metrics. */
@NullMarked
public final class TtlCounts {
    private long created;
    private long deleted;
    private long pendingCreated;
    private long pendingDeleted;

    public long created() {
        return created;
    }

    public long deleted() {
        return deleted;
    }

    /** The change shows at the next {@link #commit}, so that a failed multi never lowers a count. */
    void add(boolean isCreation) {
        if (isCreation) {
            pendingCreated++;
        } else {
            pendingDeleted++;
        }
    }

    void commit() {
        created += pendingCreated;
        deleted += pendingDeleted;
        rollBack();
    }

    void rollBack() {
        pendingCreated = 0;
        pendingDeleted = 0;
    }
}
