package org.lockstep.auth.zookeeper;

import org.apache.zookeeper.server.auth.AuthenticationProvider;
import org.lockstep.auth.AuthBridge;
import org.lockstep.auth.AuthClient;
import org.lockstep.auth.AuthProvider;

/** Made by name. */
public final class ZooKeeperBridge implements AuthBridge {
    /** A jar that has no such class, or is too old, is found out here, not by the first client. */
    public ZooKeeperBridge() {
        client(new AuthClient.Facts(null, 0, false, null));
    }

    @Override
    public AuthProvider open(Class<?> type) throws ReflectiveOperationException {
        return new ZooKeeperProvider(type.asSubclass(AuthenticationProvider.class).getDeclaredConstructor().newInstance());
    }

    @Override
    public AuthClient client(AuthClient.Facts facts) {
        return new ClientOfServer(facts);
    }
}
