package org.lockstep.store.legacy;

import org.lockstep.directory.DataDirectory;
import org.lockstep.files.StorageOptions;

/** Opens a state with limits so low that a tree of a thousand znodes uses deltas and merges them often. */
public final class SmallDeltas {
    private SmallDeltas() {}

    public static LmdbState open(DataDirectory directory, StorageOptions options) {
        return LmdbState.open(directory, options, new DeltaLimits(1, 8, 100, 400, 8));
    }
}
