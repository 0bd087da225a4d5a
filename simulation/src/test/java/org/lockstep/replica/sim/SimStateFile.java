package org.lockstep.replica.sim;

import org.lockstep.replica.Replica;
import org.lockstep.replica.digest.StateFile;

/** The scrub of one process's stored state: once after the start, and on request. */
final class SimStateFile implements StateFile {
    private static final long SCRUB_MILLIS = 300;

    private final SimProcess process;
    private final Replica replica;
    private final StateDisk stored;

    private SimStateFile(SimProcess process, Replica replica, StateDisk stored) {
        this.process = process;
        this.replica = replica;
        this.stored = stored;
    }

    static void start(SimProcess process, Replica replica, StateDisk stored) {
        SimStateFile file = new SimStateFile(process, replica, stored);
        replica.digests().setFile(file);
        file.check(() -> {});
    }

    @Override
    public void check(Runnable done) {
        process.schedule(
                () -> {
                    replica.digests().onFileChecked(stored.checkContent());
                    done.run();
                },
                SCRUB_MILLIS);
    }

    @Override
    public void rejectContent() {
        replica.fail("the scrub failed", new SimDirectory.Damaged("the content of the state"));
    }
}
