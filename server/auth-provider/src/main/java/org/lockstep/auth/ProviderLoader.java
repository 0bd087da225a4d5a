package org.lockstep.auth;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The class loader of users' providers, and how they come out of it. It has the JDK, the user's jars, and of this server's
 * classes only what both sides talk in. See the package.
 */
public final class ProviderLoader extends URLClassLoader {
    private static final String OWN = "org.lockstep.auth.zookeeper.";
    private static final List<String> SHARED = List.of("org.lockstep.auth.", "org.lockstep.wire.", "org.slf4j.");
    private static final String REMEDY = "; put the provider's jar there, with ZooKeeper's zookeeper-N.jar and "
            + "zookeeper-jute-N.jar (3.6 or later), or set authProviderPath to their location";

    private final ClassLoader server = ProviderLoader.class.getClassLoader();
    private final List<Path> jars;
    private final List<Path> places;
    private final AuthBridge bridge;

    static {
        registerAsParallelCapable();
    }

    private ProviderLoader(List<Path> places, List<Path> jars) throws ProviderException {
        super("authentication providers", urls(jars), ClassLoader.getPlatformClassLoader());
        this.places = places;
        this.jars = jars;
        this.bridge = openBridge();
    }

    /** @param places jars, and directories of such */
    public static ProviderLoader open(List<Path> places) throws ProviderException {
        List<Path> jars = new ArrayList<>();
        for (Path place : places) {
            if (!Files.isDirectory(place)) {
                jars.add(place);
                continue;
            }
            try (Stream<Path> files = Files.list(place)) {
                files.filter(file -> file.toString().endsWith(".jar")).sorted().forEach(jars::add);
            } catch (IOException | UncheckedIOException e) {
                throw new ProviderException("the directory " + place + " cannot be read (" + e + ")" + REMEDY, e);
            }
        }
        return new ProviderLoader(places, jars);
    }

    private static URL[] urls(List<Path> jars) {
        return jars.stream().map(jar -> {
            try {
                return jar.toUri().toURL();
            } catch (MalformedURLException e) {
                throw new IllegalArgumentException("invalid jar path: " + jar, e);
            }
        }).toArray(URL[]::new);
    }

    private AuthBridge openBridge() throws ProviderException {
        try {
            return (AuthBridge) loadClass(OWN + "ZooKeeperBridge").getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new ProviderException("ZooKeeper's classes, which a provider needs, are not in " + shownPlaces() + " ("
                    + reason(e) + ")" + REMEDY, e);
        }
    }

    /** The jars that were found. */
    public List<Path> jars() {
        return jars;
    }

    /** What providers are to see of a connection. */
    public AuthClient client(AuthClient.Facts facts) {
        return bridge.client(facts);
    }

    /** Makes an object of the class {@code name}, as ZooKeeper does: by its constructor without parameters. */
    public AuthProvider provider(String name) throws ProviderException {
        try {
            return bridge.open(loadClass(name));
        } catch (ClassNotFoundException e) {
            throw new ProviderException(name + " is not in " + shownPlaces() + REMEDY, e);
        } catch (ClassCastException e) {
            throw new ProviderException(name + " does not implement org.apache.zookeeper.server.auth.AuthenticationProvider; name "
                    + "a class that does", e);
        } catch (NoClassDefFoundError e) {
            throw new ProviderException(name + " needs the class " + String.valueOf(e.getMessage()).replace('/', '.')
                    + ", which is not in " + shownPlaces() + "; put the jar that contains it there", e);
        } catch (ReflectiveOperationException | LinkageError | RuntimeException e) {
            throw new ProviderException(name + " cannot be instantiated (" + reason(e)
                    + "); fix the provider or its configuration", e);
        }
    }

    private String shownPlaces() {
        return places.size() == 1 ? places.get(0).toString() : places.toString();
    }

    private static String reason(Throwable e) {
        return String.valueOf(e instanceof InvocationTargetException && e.getCause() != null ? e.getCause() : e);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OWN) && SHARED.stream().anyMatch(name::startsWith)) {
            return server.loadClass(name);
        }
        return super.loadClass(name, resolve);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return name.startsWith(OWN) ? defineOwn(name) : super.findClass(name);
    }

    private Class<?> defineOwn(String name) throws ClassNotFoundException {
        try (InputStream in = server.getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
