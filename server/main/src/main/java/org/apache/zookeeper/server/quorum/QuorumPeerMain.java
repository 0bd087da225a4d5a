package org.apache.zookeeper.server.quorum;

import org.lockstep.server.Main;

/**
 * The name by which ZooKeeper's server is started, and looked for with {@code pgrep} and {@code jps}: runs Lockstep, with the
 * same arguments. ZooKeeper's own jar has a class of this name; the first one on the class path counts.
 */
public final class QuorumPeerMain {
    private QuorumPeerMain() {}

    public static void main(String[] arguments) {
        Main.main(arguments);
    }
}
