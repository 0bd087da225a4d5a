package org.lockstep.state;

/** Takes the parts of another server's {@link OutgoingState} and keeps them on the medium, beside the own state. One thread at a time. */
public interface IncomingState extends AutoCloseable {
    /** The next part, in order. */
    void write(byte[] part);

    /** Whether all of it is here and on the medium. */
    boolean isWhole();

    /** The mark of the checkpoint that it is a copy of. */
    byte[] mark();

    @Override
    void close();
}
