package org.lockstep.state.watches;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Counts the events of a replay, oldest first, to find where it must begin to stay within a limit. */
@NullMarked
final class NewestEvents {
    private static final int STRIDE = 256;

    private final int maxEvents;
    /** The zxid of the last event of each stride. */
    private final List<Long> strideEnds = new ArrayList<>();

    private long count;
    private long lastZxid;

    NewestEvents(int maxEvents) {
        this.maxEvents = maxEvents;
    }

    boolean isLimited() {
        return maxEvents < Integer.MAX_VALUE;
    }

    void add(long zxid) {
        lastZxid = zxid;
        if (++count % STRIDE == 0) {
            strideEnds.add(zxid);
        }
    }

    /** The events up to this zxid have to be skipped; 0 if all fit. */
    long skippedZxid() {
        if (count <= maxEvents) {
            return 0;
        }
        int stride = (int) ((count - maxEvents - 1) / STRIDE);
        return stride < strideEnds.size() ? strideEnds.get(stride) : lastZxid;
    }
}
