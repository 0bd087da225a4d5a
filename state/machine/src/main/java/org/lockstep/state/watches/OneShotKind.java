package org.lockstep.state.watches;

import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.EventType;

/** The lists of one-shot watches in a {@code setWatches} request, in their order. */
@NullMarked
public enum OneShotKind {
    DATA,
    EXIST,
    CHILD;

    private static final OneShotKind[] LISTS = values();

    static OneShotKind ofList(int index) {
        return LISTS[index];
    }

    /** Whether a client passes an event of this type to such a watch, and then forgets the watch. */
    boolean isFiredBy(int type) {
        return type == EventType.NODE_DELETED || (type == EventType.NODE_CHILDREN_CHANGED) == (this == CHILD);
    }
}
