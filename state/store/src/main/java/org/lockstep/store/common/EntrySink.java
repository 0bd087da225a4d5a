package org.lockstep.store.common;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.StateBase;

/** Receives the entries of a state, ordered by table and then by key. */
@NullMarked
@FunctionalInterface
public interface EntrySink {
    /** The number of the znodes' table. */
    int ZNODES = 0;

    /** @param value starts with a checksum of the key and the rest; valid only during the call */
    void add(int table, byte[] key, ByteBuffer value);

    static int numberOf(StateBase.Table table) {
        return table.ordinal() + 1;
    }
}
