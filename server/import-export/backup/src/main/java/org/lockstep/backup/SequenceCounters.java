package org.lockstep.backup;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.AclList;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.ZooKeeperDataException;

/**
 * Raises sequence counters where the server does not {@linkplain Znodes#accepts accept stats}. An ordinary client
 * can do that only by creating a child for each number. The same multi deletes it again.
 */
@NullMarked
final class SequenceCounters {
    static final String CHILD = "lockstep-restore";
    static final long MAX_STEPS = 10_000_000;

    private final Znodes server;
    private @Nullable String firstFailure;

    SequenceCounters(Znodes server) {
        this.server = server;
    }

    /** A failure is kept for {@link #finish}, so that it does not leave the other counters behind. */
    void raise(String path, int counter) {
        Znodes.Found found;
        try {
            found = counter == 0 ? null : server.find(path);
        } catch (Znodes.FailedException e) {
            if (e.isTransient()) {
                throw e;
            }
            fail(path, String.valueOf(e.getMessage()));
            return;
        }
        if (found == null || found.isEphemeral()) {
            return;
        }
        long steps = Integer.toUnsignedLong(counter) - found.sequenceCounter();
        if (steps > MAX_STEPS) {
            fail(path, "it is " + steps + " too low");
            return;
        }
        String child = SurplusZnodes.childOf(path, CHILD);
        List<Znodes.Change> step = List.of(
                new Znodes.Change(OpCode.CREATE, child, new byte[0], AclList.OPEN.entries(), 0, 0),
                new Znodes.Change(OpCode.DELETE, child, null, null, 0, 0));
        Batch<Znodes.Change> batch = new Batch<>(server::change);
        try {
            for (long i = 0; i < steps; i++) {
                batch.add(step, 2 * child.length());
            }
            batch.send();
        } catch (Znodes.FailedException e) {
            if (server.find(path) != null) { // an empty container may have been cleaned up meanwhile
                fail(path, String.valueOf(e.getMessage()));
            }
        }
    }

    private void fail(String path, String why) {
        if (firstFailure == null) {
            firstFailure = problem(path, why);
        }
    }

    static String problem(String path, String why) {
        return "cannot raise the sequence counter of " + path + " (" + why + "), so sequential creates there may"
                + " collide; repeat the restore as the super user, or restore into a new data directory";
    }

    void finish() {
        if (firstFailure != null) {
            throw new ZooKeeperDataException(firstFailure);
        }
    }
}
