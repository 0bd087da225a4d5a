package org.lockstep.node;

import org.jspecify.annotations.NullMarked;

/** A node must not run on this data. The message names the cause and the remedy. */
@NullMarked
public final class StartRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean damage;

    private StartRefusedException(boolean damage, String message) {
        super(message);
        this.damage = damage;
    }

    static StartRefusedException damaged(String message) {
        return new StartRefusedException(true, message);
    }

    /** The data is intact, but belongs to another server or configuration. */
    static StartRefusedException foreign(String message) {
        return new StartRefusedException(false, message);
    }

    public boolean isDamage() {
        return damage;
    }
}
