package org.lockstep.ensemble.codec;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Trim;

/** Encodes the {@link Lineage} of a view or a status. */
@NullMarked
final class LineageCodec {
    private static final List<Lineage.Loss> LOSSES =
            List.of(Lineage.Loss.NONE, Lineage.Loss.UNSYNCED, Lineage.Loss.RESTORE);
    /** With the kind of loss: a trim follows. */
    private static final int HAS_TRIM = 0x80;

    private LineageCodec() {}

    static void write(WireWriter out, Lineage lineage) {
        out.putUnsigned(lineage.histories().size());
        for (Lineage.History history : lineage.histories()) {
            out.putUnsigned(history.firstViewId());
            out.putLong(history.id());
            FollowingCodec.writePosition(out, history.after());
            Trim trim = history.trim();
            out.putByte(LOSSES.indexOf(history.loss()) | (trim == null ? 0 : HAS_TRIM));
            if (trim != null) {
                Fields.writeTrim(out, trim);
            }
        }
    }

    static Lineage read(WireReader in) throws MalformedMessageException {
        List<Lineage.History> histories = new ArrayList<>();
        long previous = 0;
        for (long left = in.readUnsigned(Lineage.HISTORIES_MAX, "histories"); left > 0; left--) {
            Lineage.History history = readHistory(in);
            if (history.firstViewId() <= Math.max(previous, history.after().viewId())) {
                throw new MalformedMessageException("the histories of a view are out of order");
            }
            previous = history.firstViewId();
            histories.add(history);
        }
        return new Lineage(histories);
    }

    private static Lineage.History readHistory(WireReader in) throws MalformedMessageException {
        long firstViewId = Fields.readViewId(in);
        long id = in.readLong("history id");
        Position after = FollowingCodec.readPosition(in);
        int code = in.readByte("kind of loss");
        int loss = code & ~HAS_TRIM;
        if (loss >= LOSSES.size()) {
            throw new MalformedMessageException("unknown kind of loss " + loss);
        }
        return new Lineage.History(firstViewId, id, after, LOSSES.get(loss), code == loss ? null : Fields.readTrim(in));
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
