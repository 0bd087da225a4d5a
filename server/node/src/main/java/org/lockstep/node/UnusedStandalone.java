package org.lockstep.node;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.node.host.OwnerRecord;
import org.lockstep.node.host.Storage;
import org.lockstep.node.membership.StandaloneGrowth;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.apply.OfflineReplay;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.machine.UserData;
import org.lockstep.state.tables.MigrationStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes the data directory of a server that has only run standalone, and holds nothing but sessions. Packages
 * start such servers before their list is written. With a list, the directory counts as empty, or each server would
 * defend an ensemble of its own. In any doubt the directory is kept.
 */
@NullMarked
final class UnusedStandalone {
    private static final Logger LOG = LoggerFactory.getLogger(UnusedStandalone.class);
    /** These limit the cost of the check for a server that is in use. */
    private static final int LOG_BYTES_MAX = 8 << 20;

    private static final int ZNODES_MAX = 10_000;

    private final Storage storage;
    private final OwnerRecord owner;
    private final MemberLog log;
    private final Recovered found;

    UnusedStandalone(Storage storage, OwnerRecord owner, MemberLog log) {
        this.storage = storage;
        this.owner = owner;
        this.log = log;
        this.found = log.recovered();
    }

    /** Whether the directory is to be replaced by an empty one under this configuration. The state must be closed. */
    boolean yieldsTo(EnsembleConfig configured) {
        if (configured.isAlone()
                || configured.voterIds().equals(List.of(configured.myId()))
                || !hasOnlyRunStandalone()
                || !isLogPlain()) {
            return false;
        }
        try {
            return storage.testState(this::isUnusedAfterReplay);
        } catch (RuntimeException e) { // the start meets the same failure, and handles it
            LOG.info("Cannot check whether {} holds znodes, so it is kept: {}", storage.path(), e.toString());
            return false;
        }
    }

    /** Once a server has had a peer port, others may follow it, and could never go on without its disk. */
    private boolean hasOnlyRunStandalone() {
        ViewRecord view = found.decided();
        return view != null
                && view.roster() == null
                && view.voters().size() == 1
                && storage.diskId().equals(view.voters().get(0).diskId())
                && owner.serverId().isEmpty()
                && !StandaloneGrowth.wasRenamed(log);
    }

    /** Whether replaying every request in the log gives the state that the server had. */
    private boolean isLogPlain() {
        byte[] skipped = log.record(DeadlyRequests.RECORD);
        return found.installed() != null && !found.damaged() && (skipped == null || skipped.length == 0);
    }

    private boolean isUnusedAfterReplay(StateMachine state) {
        Position checkpoint = Positions.ofMark(state.mark());
        return storage.findMissingWrites(found, checkpoint) == null
                && replay(state, checkpoint)
                && state.membership().version() == 0
                && state.membership().configuredLists().length == 0 // earlier releases did not record the server id
                && state.migration().phase() == MigrationStatus.Phase.NONE
                && !UserData.isIn(state);
    }

    /** Returns whether the state has reached the end of the log. */
    private boolean replay(StateMachine state, Position checkpoint) {
        long viewId = found.installed().viewId();
        LogRange rest = checkpoint.viewId() <= viewId && log.reachesBackTo(checkpoint)
                ? log.read(checkpoint, viewId, found.last(), LOG_BYTES_MAX)
                : null;
        if (rest == null
                || !log.read(rest.last(), viewId, found.last(), 1).slots().isEmpty()) {
            return false;
        }
        OfflineReplay replay = new OfflineReplay(state, new LostWrites(), DeadlyRequests.inMemory(), changes -> {
            throw new IllegalStateException("its log has too many changes");
        });
        rest.forEach(replay::beginView, slot -> {
            if (state.nodeCount() <= ZNODES_MAX) {
                replay.apply(slot);
            }
        });
        return state.nodeCount() <= ZNODES_MAX;
    }
}
