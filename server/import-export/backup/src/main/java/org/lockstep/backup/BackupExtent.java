package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.state.BatchReader;

/**
 * How far a continuous backup reaches, found without replaying it.
 *
 * @param last a moment up to which it has every transaction
 * @param position the end of its log
 * @param view the last view that began in its log, if any did
 * @param length of the order file, without an unfinished append
 * @param hasChanges whether there was a transaction after the state
 */
@NullMarked
record BackupExtent(
        Moment last, Position position, @Nullable ViewIdentity view, long length, boolean hasChanges) {
    static BackupExtent ofState(long zxid, KeptState.Head head) {
        return new BackupExtent(new Moment(zxid, head.timeMillis()), head.position(), null, OrderHeader.BYTES, false);
    }

    /** @throws IOException if the log is missing or damaged */
    static BackupExtent read(Path state) throws IOException {
        BackupExtent extent = ofState(BackupFiles.zxidOf(state), KeptState.headOf(state));
        try (OrderReader in = new OrderReader(BackupFiles.orderOf(state))) {
            in.readHeader(KeptState.checksumOf(state));
            for (KeptOrder segment = in.next(); segment != null; segment = in.next()) {
                extent = extent.with(segment, in.offset());
            }
        }
        return extent;
    }

    BackupExtent with(KeptOrder segment, long newLength) {
        List<ViewRecord> views = segment.range().views();
        List<Slot> slots = segment.range().slots();
        Moment reached = last;
        if (segment.isWhole()) {
            reached = new Moment(segment.zxid(), segment.timeMillis());
        } else if (!slots.isEmpty()) {
            reached = new Moment(
                    last.zxid(),
                    BatchReader.timeMillisOf(slots.get(slots.size() - 1).payload()) - 1);
        }
        return new BackupExtent(
                reached,
                segment.range().last(),
                views.isEmpty() ? view : ViewIdentity.of(views.get(views.size() - 1)),
                newLength,
                hasChanges || segment.zxid() != last.zxid());
    }
}
