package org.lockstep.server.provider;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.lockstep.auth.AuthClient;
import org.lockstep.auth.AuthProvider;
import org.lockstep.auth.ProviderException;
import org.lockstep.auth.ProviderLoader;
import org.lockstep.frontend.auth.AuthProviders;
import org.lockstep.server.config.ConfigException;
import org.lockstep.state.acl.AuthScheme;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The providers of this server by their schemes. */
public final class Providers implements AuthProviders, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Providers.class);
    /** One that blocks for good keeps its thread; with so many of them, nobody who needs a provider is served any more. */
    private static final int THREADS_MAX = 16;
    private static final int IDLE_SECONDS = 60;

    /** Null when no provider needs jars. */
    private final ProviderLoader loader;
    private final Map<String, AuthProvider> byScheme = new HashMap<>();
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(THREADS_MAX, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), new DefaultThreadFactory("lockstep-provider", true));

    private Providers(ProviderLoader loader) {
        this.loader = loader;
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * Null when there are none. A class that cannot be loaded is left out, with a warning.
     *
     * @param classes by the keys that name them
     * @param places jars, and directories of such
     * @param server is queried by the built-in {@link KeyProvider}
     */
    public static Providers open(Map<String, String> classes, List<Path> places, KeyProvider.Server server) throws ConfigException {
        Map<String, String> custom = new LinkedHashMap<>(classes);
        boolean hasKeyProvider = custom.values().removeIf(KeyProvider.ZOOKEEPER_CLASS::equals);
        ProviderLoader loader = null;
        try {
            loader = custom.isEmpty() ? null : ProviderLoader.open(places);
        } catch (ProviderException e) {
            custom.forEach((key, name) -> warnOfMissing(key, name, e));
            custom.clear();
        }
        if (loader == null && !hasKeyProvider) {
            return null;
        }
        Providers opened = new Providers(loader);
        if (hasKeyProvider) {
            opened.byScheme.put(KeyProvider.SCHEME, new KeyProvider(server));
        }
        try {
            for (Map.Entry<String, String> entry : custom.entrySet()) {
                opened.add(entry.getKey(), entry.getValue());
            }
            return opened;
        } catch (ConfigException e) {
            opened.close();
            throw e;
        }
    }

    /** ZooKeeper starts without such a provider, too. */
    private static void warnOfMissing(String key, String name, ProviderException cause) {
        LOG.warn("{}={}: {}. The provider is ignored, and ACL entries of its scheme match nobody", key, name, cause.getMessage());
    }

    private void add(String key, String name) throws ConfigException {
        AuthProvider provider;
        try {
            provider = loader.provider(name);
        } catch (ProviderException e) {
            warnOfMissing(key, name, e);
            return;
        }
        String scheme = provider.scheme();
        if (scheme == null || scheme.isEmpty() || AuthScheme.BUILT_IN.contains(scheme)) {
            throw new ConfigException(key + "=" + name + ": it offers the scheme '" + scheme + "', which is built in and cannot be "
                    + "replaced; change its getScheme() to return another name");
        }
        if (byScheme.putIfAbsent(scheme, provider) != null) {
            throw new ConfigException(key + "=" + name + ": it offers the scheme '" + scheme
                    + "', and so does another provider; remove one of them");
        }
        LOG.info("Authentication scheme {} enabled, provided by {} from {}", scheme, name, loader.jars());
    }

    /** Null when nobody here knows the scheme. */
    @Override
    public AuthProvider of(String scheme) {
        return byScheme.get(scheme);
    }

    /** What providers are to see of a connection. */
    @Override
    public AuthClient client(AuthClient.Facts facts) {
        return loader == null ? new KeyProvider.Client() : loader.client(facts);
    }

    /** Has {@code task} run by a thread that may wait. */
    @Override
    public Future<?> submit(Runnable task) {
        return threads.submit(task);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            if (loader != null) {
                loader.close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot close the jars of the authentication providers", e);
        }
    }
}
