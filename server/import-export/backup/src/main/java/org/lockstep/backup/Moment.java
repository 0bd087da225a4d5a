package org.lockstep.backup;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.lockstep.zkfiles.ZooKeeperData;

/**
 * A point in a backup.
 *
 * @param timeMillis 0 for a snapshot, which does not record its time
 */
@NullMarked
public record Moment(long zxid, long timeMillis) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

    /** How the tools print every time: in the local zone, and in a form that {@code --to-time} takes. */
    public static String format(long timeMillis) {
        return TIME.format(Instant.ofEpochMilli(timeMillis).atZone(ZoneId.systemDefault()));
    }

    @Override
    public String toString() {
        return "zxid " + ZooKeeperData.hex(zxid) + (timeMillis == 0 ? "" : " (" + format(timeMillis) + ")");
    }
}
