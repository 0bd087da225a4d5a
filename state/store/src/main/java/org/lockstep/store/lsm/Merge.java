package org.lockstep.store.lsm;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A merge of tables that runs in steps, between checkpoints. Closing it unfinished changes nothing. */
@NullMarked
interface Merge extends AutoCloseable {
    /** The sequence of the newest run that it reads. Only newer runs may be replaced while it lasts. */
    long sequence();

    /** Reads about {@code bytes} more. Returns true once its output is complete. */
    boolean step(int bytes) throws IOException;

    /** The size of its output so far. */
    long writtenBytes();

    /** Fsyncs the output, and returns {@code current} with that in place of the input. */
    Version finish(Version current) throws IOException;

    @Override
    void close() throws IOException;
}
