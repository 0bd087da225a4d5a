package org.lockstep.server.storage;

import java.io.IOException;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.log.order.LogRebuild;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.store.lsm.TableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a standalone server's log, and first rebuilds it if it is damaged but the damage has cost no write. */
@NullMarked
final class LogRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LogRepair.class);

    private LogRepair() {}

    static LmdbLog open(DataFiles directory, Supplier<LmdbLog> opening) {
        LmdbLog log;
        try {
            log = opening.get();
        } catch (DataDirectoryException | LogDamagedException e) {
            boolean isDamage = !(e instanceof DataDirectoryException unusable) || unusable.isDamage();
            if (!isDamage || !rebuild(directory, Damage.reason(String.valueOf(e.getMessage())))) {
                throw e;
            }
            return opening.get();
        }
        if (!lacksOnlyCheckpointedSlots(directory, log)) {
            return log;
        }
        log.close();
        rebuild(directory, "the log ends before the last checkpoint");
        return opening.get();
    }

    /** A damaged last record looks like a torn one, so only {@code applying} can show that nothing followed it. */
    private static boolean lacksOnlyCheckpointedSlots(DataFiles directory, LmdbLog log) {
        try {
            Position state = stateOf(directory);
            return state.index() >= 0
                    && log.last().compareTo(state) < 0
                    && !log.tailDiscarded()
                    && state.equals(DeadlyRequests.lastApplied(directory.path().resolve(DeadlyRequests.FILE)));
        } catch (IOException | DataDirectoryException e) {
            return false; // a later step of the opening reports it
        }
    }

    private static Position stateOf(DataFiles directory) {
        return Positions.ofMark(TableFiles.markIn(directory.manifestFile()));
    }

    private static boolean rebuild(DataFiles directory, String reason) {
        try {
            if (LogRebuild.repair(directory, stateOf(directory), Set.of(LostWrites.RECORD, DeadlyRequests.RECORD))) {
                LOG.warn("Rebuilt {} from what is intact; check the disk: {}", directory.logFile(), reason);
                return true;
            }
        } catch (IOException e) {
            throw directory.unusable("cannot rebuild the damaged " + directory.logFile(), e);
        } catch (DataDirectoryException e) {
            LOG.debug("Cannot rebuild {}", directory.logFile(), e);
        }
        return false;
    }
}
