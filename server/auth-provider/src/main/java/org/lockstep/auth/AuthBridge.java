package org.lockstep.auth;

/** The way into the class loader of a user's providers. */
public interface AuthBridge {
    /**
     * Makes an object of a provider's class.
     *
     * @throws ClassCastException when it is no authentication provider
     * @throws ReflectiveOperationException when it cannot be made
     */
    AuthProvider open(Class<?> type) throws ReflectiveOperationException;

    /** Makes what providers see of a connection. */
    AuthClient client(AuthClient.Facts facts);
}
