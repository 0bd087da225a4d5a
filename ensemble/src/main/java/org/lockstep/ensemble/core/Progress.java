package org.lockstep.ensemble.core;

import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a voter knows about the last view besides its {@link Report}. It matters only to a restart. The positions
 * ({@link Order}) are in that view. Everything applied is stable, so this need not be frozen.
 *
 * @param applied how far this process has applied the view from outside it, or has staged it for a cut; else {@link
 *     Order#NONE}
 * @param formerMark a position that reaches the {@link Report#flushedMark} of some member: what this disk reported
 *     before it gave up its log for a copied state, or the cut of a view that it has staged
 * @param closedCleanly whether the mark of an orderly stop proves that the report lists everything its writer appended
 * @param extent null in the first promise of a live member
 */
@NullMarked
public record Progress(
        long applied,
        OptionalLong formerMark,
        boolean closedCleanly,
        @Nullable Extent extent) {
    public static final Progress NONE = new Progress(Order.NONE, OptionalLong.empty());

    /** Without an extent. */
    public Progress(long applied, OptionalLong formerMark, boolean closedCleanly) {
        this(applied, formerMark, closedCleanly, null);
    }

    /** Without an extent or an orderly stop. */
    public Progress(long applied, OptionalLong formerMark) {
        this(applied, formerMark, false);
    }
}
