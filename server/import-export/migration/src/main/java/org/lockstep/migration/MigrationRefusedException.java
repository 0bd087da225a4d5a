package org.lockstep.migration;

/** The new ensemble refuses a request of the migration. */
public final class MigrationRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int error;

    /** @param error one of {@link org.lockstep.wire.ErrorCode} */
    MigrationRefusedException(int error, String message) {
        super(message);
        this.error = error;
    }

    int error() {
        return error;
    }
}
