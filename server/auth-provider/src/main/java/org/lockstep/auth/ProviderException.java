package org.lockstep.auth;

/** A provider that cannot be had. The message names it and says what to do. */
public final class ProviderException extends Exception {
    private static final long serialVersionUID = 1;

    ProviderException(String message, Throwable cause) {
        super(message, cause);
    }
}
