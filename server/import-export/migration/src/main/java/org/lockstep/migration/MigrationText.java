package org.lockstep.migration;

import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.zkfiles.ZooKeeperData;

/** Says where a migration stands, for a person. */
final class MigrationText {
    private MigrationText() {}

    static String of(MigrationStatus status) {
        return switch (status.phase()) {
            case NONE -> "no migration is in progress";
            case COPYING -> "copying: " + status.nodeCount() + " znodes copied so far";
            case FOLLOWING -> status.nodeCount() + " znodes, " + status.sessionCount() + " sessions, zxid "
                    + ZooKeeperData.hex(status.zxid())
                    + ", " + digests(status);
            case CANCELLING -> "cancelling: " + status.nodeCount() + " znodes left to delete";
            case TAKEN_OVER -> "cutover completed at ZooKeeper's zxid " + ZooKeeperData.hex(status.zxid());
        };
    }

    static String foreignSchemes(MigrationStatus status) {
        return "ACLs use authentication schemes that the new ensemble does not support: " + status.foreignSchemes();
    }

    /** What the digests say of the two trees. */
    static String digests(MigrationStatus status) {
        if (status.differsZxid() != 0) {
            return "the trees DIFFER since zxid " + ZooKeeperData.hex(status.differsZxid());
        }
        return status.comparedZxid() == 0 ? "trees not compared: no digest received (ZooKeeper 3.5 sends none)"
                : "trees equal up to zxid " + ZooKeeperData.hex(status.comparedZxid());
    }
}
