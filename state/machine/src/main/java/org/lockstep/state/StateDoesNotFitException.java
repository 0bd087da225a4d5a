package org.lockstep.state;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** The disk has too little space for another server's state. The message says how much is needed. */
@NullMarked
public final class StateDoesNotFitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final byte[] mark;
    private final boolean fitsInstead;
    private final transient BooleanSupplier isWorthRetrying;

    public StateDoesNotFitException(String message, byte[] mark, boolean fitsInstead, BooleanSupplier isWorthRetrying) {
        super(message);
        this.mark = mark.clone();
        this.fitsInstead = fitsInstead;
        this.isWorthRetrying = isWorthRetrying;
    }

    /** The mark of the state that was offered. */
    public byte[] mark() {
        return mark.clone();
    }

    /** Whether it is known to fit once this server's own state is deleted. */
    public boolean fitsInstead() {
        return fitsInstead;
    }

    /** False while another attempt would only fill the disk again. It measures the free space, so it may block. */
    public boolean isWorthRetrying() {
        return isWorthRetrying.getAsBoolean();
    }
}
