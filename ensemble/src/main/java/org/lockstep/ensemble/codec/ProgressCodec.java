package org.lockstep.ensemble.codec;

import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Extent;
import org.lockstep.ensemble.core.Progress;
import org.lockstep.ensemble.core.Trim;

/** Encodes the {@link Progress} at the end of a promise. */
@NullMarked
final class ProgressCodec {
    private static final int ENDS_VIEW = 1;
    private static final int MAY_HAVE_SKIPPED = 2;

    private ProgressCodec() {}

    static void write(WireWriter out, Progress progress) {
        out.putIndex(progress.applied());
        out.putFlag(progress.formerMark().isPresent());
        progress.formerMark().ifPresent(out::putIndex);
        Extent extent = progress.extent();
        if (extent != null) {
            out.putFlag(progress.closedCleanly());
            out.putUnsigned(extent.installedViewId());
            AppliedSlots stable = extent.stable();
            if (hasSlots(progress)) {
                out.putUnsigned(stable.viewId());
                Fields.writeTrim(out, stable.last());
            } else {
                FollowingCodec.writePosition(out, stable.position());
            }
            out.putByte((stable.endsView() ? ENDS_VIEW : 0) | (stable.mayHaveSkipped() ? MAY_HAVE_SKIPPED : 0));
        }
    }

    /** Whether its extent says more than the last slot. */
    static boolean hasSlots(Progress progress) {
        Extent extent = progress.extent();
        return extent != null && !extent.stable().equals(extent.stable().lastSlotOnly());
    }

    /** The type of the message says which kind of extent there is, and without one, whether the log was closed. */
    static Progress read(WireReader in, boolean closedCleanly, boolean hasExtent, boolean hasSlots)
            throws MalformedMessageException {
        long applied = in.readIndex(Long.MAX_VALUE, "applied position");
        OptionalLong formerMark = in.readFlag("promise has a former mark")
                ? OptionalLong.of(in.readIndex(Long.MAX_VALUE, "former mark"))
                : OptionalLong.empty();
        if (hasSlots) {
            return new Progress(
                    applied,
                    formerMark,
                    in.readFlag("log was closed"),
                    new Extent(Fields.readViewId(in), readSlots(in)));
        }
        if (hasExtent) {
            return new Progress(
                    applied,
                    formerMark,
                    in.readFlag("log was closed"),
                    new Extent(
                            Fields.readViewId(in),
                            FollowingCodec.readPosition(in),
                            in.readFlag("state ends its view")));
        }
        Progress progress = new Progress(applied, formerMark, closedCleanly);
        if (progress.equals(Progress.NONE)) {
            throw new MalformedMessageException("a promise of this type must carry progress");
        }
        return progress;
    }

    private static AppliedSlots readSlots(WireReader in) throws MalformedMessageException {
        long viewId = Fields.readViewId(in);
        Trim last = Fields.readTrim(in);
        long flags = in.readUnsigned(ENDS_VIEW | MAY_HAVE_SKIPPED, "flags of the applied slots");
        AppliedSlots slots = new AppliedSlots(viewId, last, (flags & ENDS_VIEW) != 0, (flags & MAY_HAVE_SKIPPED) != 0);
        if (!slots.last().equals(last) || slots.equals(slots.lastSlotOnly())) {
            throw new MalformedMessageException("the applied slots of a promise are not in their shortest form");
        }
        return slots;
    }
}
