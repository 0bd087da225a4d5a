package org.lockstep.backup;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.zkfiles.ZooKeeperData;

/**
 * What was found by reading one snapshot, or one state with its log.
 *
 * @param range null if nothing can be restored from it
 * @param problem the first missing or damaged part; null if it is intact
 * @param remarks what is worth knowing, but no damage
 * @param next the state file with which the backup went on after a gap, or null
 */
@NullMarked
public record BackupReport(
        Path file,
        @Nullable Range range,
        @Nullable String problem,
        List<String> remarks,
        @Nullable Path next) {

    /** Every moment from {@code first} to {@code last} can be restored. */
    public record Range(Moment first, Moment last) {
        boolean covers(Moment moment) {
            return first.zxid() <= moment.zxid()
                    && moment.zxid() <= last.zxid()
                    && first.timeMillis() <= moment.timeMillis()
                    && moment.timeMillis() <= last.timeMillis();
        }

        @Override
        public String toString() {
            return first.equals(last) ? "at " + first : "from " + first + " to " + last;
        }
    }

    static BackupReport unusable(Path file, String problem) {
        return new BackupReport(file, null, problem, List.of(), null);
    }

    /** Names the last restorable moment, and says how to restore it. */
    String advice() {
        if (range == null) {
            return "Nothing can be restored from " + file;
        }
        Moment last = range.last();
        return "The last restorable moment is " + last + "; to restore it, give "
                + (last.timeMillis() == 0 ? "" : "--to-zxid " + ZooKeeperData.hex(last.zxid()) + " ") + file;
    }
}
