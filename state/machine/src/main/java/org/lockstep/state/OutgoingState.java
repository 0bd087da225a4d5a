package org.lockstep.state;

/**
 * The state as of one checkpoint, in parts, for another server: what {@link IncomingState} takes there. One thread at a time; to be
 * closed soon, as an open one costs room on the disk.
 */
public interface OutgoingState extends AutoCloseable {
    /** What the other side begins with. */
    byte[] header();

    /** As {@link #header}, and with the disk space that the copy needs, if that is known. */
    default byte[] headerWithSize() {
        return header();
    }

    /** The mark of the checkpoint. */
    byte[] mark();

    /** The next part; null behind the last. Throws when the copy cannot go on. */
    byte[] next();

    @Override
    void close();
}
