package org.lockstep.ensemble.codec;

import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Extent;
import org.lockstep.ensemble.core.Progress;

/** Encodes the {@link Progress} at the end of a promise. */
@NullMarked
final class ProgressCodec {
    private ProgressCodec() {}

    static void write(WireWriter out, Progress progress) {
        out.putIndex(progress.applied());
        out.putFlag(progress.formerMark().isPresent());
        progress.formerMark().ifPresent(out::putIndex);
        Extent extent = progress.extent();
        if (extent != null) {
            out.putFlag(progress.closedCleanly());
            out.putUnsigned(extent.installedViewId());
            FollowingCodec.writePosition(out, extent.stable());
            out.putFlag(extent.endsView());
        }
    }

    /** The type of the message says whether there is an extent, and without one, whether the log was closed. */
    static Progress read(WireReader in, boolean closedCleanly, boolean hasExtent) throws MalformedMessageException {
        long applied = in.readIndex(Long.MAX_VALUE, "applied position");
        OptionalLong formerMark = in.readFlag("promise has a former mark")
                ? OptionalLong.of(in.readIndex(Long.MAX_VALUE, "former mark"))
                : OptionalLong.empty();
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
}
