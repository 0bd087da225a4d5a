package org.lockstep.store.common;

import org.jspecify.annotations.NullMarked;

/** Fills a new state in key order, which is much faster than checkpoints would be. */
@NullMarked
public interface StateLoader extends EntrySink, AutoCloseable {
    /** Makes the state complete and durable. */
    void finish(byte[] mark);

    /** Reads the znodes of the finished state back, verifies their checksums and counts them. */
    long verify();

    @Override
    void close();
}
