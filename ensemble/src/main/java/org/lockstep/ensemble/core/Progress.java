package org.lockstep.ensemble.core;

import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * What a voter knows about the last view besides its {@link Report}. It matters only to a restart. Both values are
 * positions ({@link Order}) in that view. Everything applied is stable, so this need not be frozen.
 *
 * @param applied how far this process has applied the view from outside it, or has staged it for a cut; else {@link
 *     Order#NONE}
 * @param formerMark a position that reaches the {@link Report#flushedMark} of some member: what this disk reported
 *     before it gave up its log for a copied state, or the cut of a view that it has staged
 */
@NullMarked
public record Progress(long applied, OptionalLong formerMark) {
    public static final Progress NONE = new Progress(Order.NONE, OptionalLong.empty());
}
