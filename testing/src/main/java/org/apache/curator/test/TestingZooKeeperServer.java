package org.apache.curator.test;

import java.io.Closeable;
import java.io.IOException;
import org.lockstep.testing.LockstepEnsemble;

/** One server of a {@link TestingCluster}. However it is ended, its data stays until the cluster is closed. */
public class TestingZooKeeperServer implements Closeable {
    private final LockstepEnsemble ensemble;
    private final int id;
    private final InstanceSpec spec;

    TestingZooKeeperServer(LockstepEnsemble ensemble, int id, InstanceSpec spec) {
        this.ensemble = ensemble;
        this.id = id;
        this.spec = spec;
    }

    public InstanceSpec getInstanceSpec() {
        return spec;
    }

    /** Starts it unless it runs. */
    public void start() throws Exception {
        ensemble.restart(id);
    }

    /** Ends it if it runs, and starts it. */
    public void restart() throws Exception {
        kill();
        start();
    }

    /** Ends it without a word to the others. */
    public void kill() {
        ensemble.kill(id);
    }

    public void stop() throws IOException {
        kill();
    }

    @Override
    public void close() throws IOException {
        kill();
    }
}
