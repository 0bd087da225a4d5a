package org.lockstep.server.tls;

import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS contexts of a listening port, for one version of its stores. Thread-safe.
 *
 * <p>BoringSSL cannot be made to ask for client certificates with Ed25519 or P-521 keys, so such a client presents
 * none or aborts. ZooKeeper serves it. An address whose handshake failed that way therefore gets the JDK when it
 * retries.
 */
@NullMarked
final class ListenerContexts {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerContexts.class);
    private static final int ADDRESSES_MAX = 4096;

    private final TlsMaterial material;
    private final boolean checksDates;
    private final SslContext usual;
    private final Set<InetAddress> needJdk = new LinkedHashSet<>();
    private boolean jdkTried;
    private @Nullable SslContext jdk;

    ListenerContexts(TlsMaterial material, boolean checksDates) throws ConfigException {
        this.material = material;
        this.checksDates = checksDates;
        this.usual = Contexts.ofDialed(material, material.provider(), checksDates, false);
    }

    boolean checksRevocation() {
        return Revocation.checks(material.config());
    }

    synchronized SslContext of(InetAddress client) {
        return jdk != null && needJdk.contains(client) ? jdk : usual;
    }

    synchronized void onFailure(InetAddress client, Throwable failure) {
        if (!material.provider().isBoringSsl() || !HandshakeFailures.mayBeKeyType(failure)) {
            return;
        }
        if (needJdk.add(client) && needJdk.size() > ADDRESSES_MAX) {
            needJdk.remove(needJdk.iterator().next());
        }
        if (!jdkTried) {
            jdkTried = true;
            try {
                jdk = Contexts.ofDialed(material, ProviderChoice.jdk(material.config()), checksDates, false);
            } catch (ConfigException e) {
                LOG.info("Clients with Ed25519 or P-521 keys cannot connect: {}", e.getMessage());
            }
        }
    }
}
