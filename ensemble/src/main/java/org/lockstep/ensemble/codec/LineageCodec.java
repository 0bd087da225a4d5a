package org.lockstep.ensemble.codec;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Lineage;

/** Encodes the {@link Lineage} of a view or a status. */
@NullMarked
final class LineageCodec {
    private static final List<Lineage.Loss> LOSSES =
            List.of(Lineage.Loss.NONE, Lineage.Loss.UNSYNCED, Lineage.Loss.RESTORE);

    private LineageCodec() {}

    static void write(WireWriter out, Lineage lineage) {
        out.putUnsigned(lineage.histories().size());
        for (Lineage.History history : lineage.histories()) {
            out.putUnsigned(history.firstViewId());
            out.putLong(history.id());
            FollowingCodec.writePosition(out, history.after());
            out.putByte(LOSSES.indexOf(history.loss()));
        }
    }

    static Lineage read(WireReader in) throws MalformedMessageException {
        List<Lineage.History> histories = new ArrayList<>();
        long previous = 0;
        for (long left = in.readUnsigned(Lineage.HISTORIES_MAX, "histories"); left > 0; left--) {
            Lineage.History history = new Lineage.History(
                    Fields.readViewId(in), in.readLong("history id"), FollowingCodec.readPosition(in), LOSSES.get((int)
                            in.readUnsigned(LOSSES.size() - 1, "kind of loss")));
            if (history.firstViewId() <= Math.max(previous, history.after().viewId())) {
                throw new MalformedMessageException("the histories of a view are out of order");
            }
            previous = history.firstViewId();
            histories.add(history);
        }
        return new Lineage(histories);
    }

    /** For a message that has another type when there is no history. */
    static Lineage readNonEmpty(WireReader in) throws MalformedMessageException {
        Lineage lineage = read(in);
        if (lineage.histories().isEmpty()) {
            throw new MalformedMessageException("a message of this type must name a history");
        }
        return lineage;
    }
}
