package org.lockstep.server;

import org.lockstep.log.files.Damage;
import org.lockstep.log.files.DataDirectoryException;
import org.lockstep.log.znodes.LmdbState;
import org.lockstep.replica.StateDiffersException;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.state.InconsistentStateException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What becomes of a replica that has failed. A member of an ensemble whose state is damaged, or differs from the others', does not stay
 * down: it starts over within its process, sets the file aside, and copies the state of another. Everything else ends the process. Any
 * thread.
 */
final class StateMending implements FatalHandler {
    private static final Logger LOG = LoggerFactory.getLogger(StateMending.class);

    private final ServerResources resources;
    private final LmdbState store;
    private final Runnable startOver;
    private final FatalHandler end;
    private boolean mending;

    /** @param startOver closes the server and opens it again; returns at once */
    StateMending(ServerResources resources, LmdbState store, Runnable startOver, FatalHandler end) {
        this.resources = resources;
        this.store = store;
        this.startOver = startOver;
        this.end = end;
    }

    @Override
    public void onFatal(String what, Throwable cause) {
        boolean suspicious = cause instanceof InconsistentStateException || cause instanceof InternalError;
        handle(what, suspicious ? damageBehind(cause) : cause);
    }

    /**
     * The damage that explains {@code symptom}, or the symptom itself if the file is sound. A contradiction in a sound file is probably
     * on every server, and they must not all discard their states.
     */
    private Throwable damageBehind(Throwable symptom) {
        LOG.error("Checking the state file after this error: {}", symptom.toString());
        try {
            store.check();
        } catch (DataDirectoryException damage) {
            return damage;
        } catch (RuntimeException e) {
            symptom.addSuppressed(e);
        }
        return symptom;
    }

    private synchronized void handle(String what, Throwable cause) {
        boolean repairable = cause instanceof DataDirectoryException && store.isDamaged() || cause instanceof StateDiffersException;
        if (repairable && mending) {
            LOG.debug("Error while reinitializing: {}", what, cause); // others stumble over the same damage
        } else if (!resources.noteDamage(cause) || !repairable) {
            end.onFatal(what, cause);
        } else {
            mending = true;
            LOG.error("This server is disconnecting its clients and reinitializing without its state: {}",
                    Damage.reason(cause.getMessage()));
            startOver.run();
        }
    }
}
