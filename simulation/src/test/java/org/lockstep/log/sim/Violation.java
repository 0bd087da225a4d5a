package org.lockstep.log.sim;

/** Storage has broken a promise. */
final class Violation extends RuntimeException {
    private Violation(String message) {
        super(message);
    }

    static void require(boolean condition, String format, Object... arguments) {
        if (!condition) {
            throw new Violation(String.format(format, arguments));
        }
    }
}
