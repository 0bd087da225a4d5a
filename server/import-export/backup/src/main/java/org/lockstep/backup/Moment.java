package org.lockstep.backup;

import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.lockstep.zkfiles.ZooKeeperData;

/**
 * A point in a backup.
 *
 * @param timeMillis 0 for a snapshot, which does not record its time
 */
@NullMarked
public record Moment(long zxid, long timeMillis) {
    @Override
    public String toString() {
        return "zxid " + ZooKeeperData.hex(zxid)
                + (timeMillis == 0 ? "" : " (" + Instant.ofEpochMilli(timeMillis) + ")");
    }
}
