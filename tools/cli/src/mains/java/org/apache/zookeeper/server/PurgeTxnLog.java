package org.apache.zookeeper.server;

import org.jspecify.annotations.NullMarked;

/** Does nothing, like {@code zkCleanup.sh}. ZooKeeper's class would delete files that a migration has left. */
@NullMarked
public final class PurgeTxnLog {
    private PurgeTxnLog() {}

    public static void main(String[] arguments) {
        System.out.println("Nothing to clean up: the server deletes its old snapshots and log entries itself.");
    }
}
