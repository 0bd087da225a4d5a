package org.lockstep.frontend.auth;

import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.auth.AuthClient;
import org.lockstep.auth.AuthProvider;

/** The users' own authentication providers that this server has loaded. */
@NullMarked
public interface AuthProviders {
    /** The provider of a scheme, or null if there is none. */
    @Nullable
    AuthProvider of(String scheme);

    /** The view of a connection that providers are given. */
    AuthClient client(AuthClient.Facts facts);

    /** Runs a task on a thread that may block. */
    Future<?> submit(Runnable task);
}
