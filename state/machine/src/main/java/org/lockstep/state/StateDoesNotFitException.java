package org.lockstep.state;

import org.jspecify.annotations.NullMarked;

/** The disk has too little space for a checkpoint, or for another server's state. The message says what it lacks. */
@NullMarked
public final class StateDoesNotFitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final byte[] mark;
    private final boolean fitsInstead;

    public StateDoesNotFitException(String message, byte[] mark, boolean fitsInstead) {
        super(message);
        this.mark = mark.clone();
        this.fitsInstead = fitsInstead;
    }

    /** The mark of the state that was offered. */
    public byte[] mark() {
        return mark.clone();
    }

    /** Whether it is known to fit once this server's own state is deleted. */
    public boolean fitsInstead() {
        return fitsInstead;
    }
}
