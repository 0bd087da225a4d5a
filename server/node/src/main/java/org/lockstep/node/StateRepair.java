package org.lockstep.node;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.lockstep.node.host.StoredState;
import org.lockstep.replica.digest.StateDiffersException;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.state.InconsistentStateException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what becomes of a failed replica. A member of an ensemble whose state is damaged, or differs from the
 * others', reopens without that state and copies another server's. Any other failure ends the process. Any thread.
 */
@NullMarked
final class StateRepair implements FatalHandler {
    private static final Logger LOG = LoggerFactory.getLogger(StateRepair.class);

    private final DiskRepair disk;
    private final StoredState stored;
    private final Runnable reopen;
    private final FatalHandler end;
    private boolean repairing;

    /** @param reopen must return at once */
    StateRepair(DiskRepair disk, StoredState stored, Runnable reopen, FatalHandler end) {
        this.disk = disk;
        this.stored = stored;
        this.reopen = reopen;
        this.end = end;
    }

    @Override
    public void onFatal(String what, Throwable cause) {
        boolean suspicious = cause instanceof InconsistentStateException || cause instanceof InternalError;
        handle(what, suspicious ? damageBehind(cause) : cause);
    }

    /**
     * The damage that explains {@code symptom}, or the symptom itself if the file is sound. A contradiction in a sound
     * file is probably on every server, and they must not all discard their states.
     */
    private Throwable damageBehind(Throwable symptom) {
        LOG.error("Checking the state file after this error: {}", symptom.toString());
        try {
            return Objects.requireNonNullElse(stored.findDamage(), symptom);
        } catch (RuntimeException e) {
            symptom.addSuppressed(e);
            return symptom;
        }
    }

    private synchronized void handle(String what, Throwable cause) {
        boolean repairable = stored.explains(cause) || cause instanceof StateDiffersException;
        if (repairable && repairing) {
            LOG.debug("Error while reinitializing: {}", what, cause); // other threads hit the same damage
        } else if (!disk.condemnState(cause) || !repairable) {
            end.onFatal(what, cause);
        } else {
            repairing = true;
            LOG.error(
                    "This server is disconnecting its clients and reinitializing without its state: {}",
                    stored.reasonOf(cause));
            reopen.run();
        }
    }
}
