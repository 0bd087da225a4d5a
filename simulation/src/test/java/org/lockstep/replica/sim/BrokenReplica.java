package org.lockstep.replica.sim;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * The replica, the log and their simulator once more, with a {@link PlantedFault} compiled in. Nothing in the product knows of the
 * faults.
 */
final class BrokenReplica extends ClassLoader {
    private static final String REPLICA = "org.lockstep.replica.";
    private static final String LOG = "org.lockstep.log.";
    private static final String FRONTEND = "org.lockstep.frontend.";

    private final Map<String, ByteArrayOutputStream> changed = new HashMap<>();

    /** In the class {@code name} of {@code room}, {@code broken} stands for {@code sound}. */
    BrokenReplica(Path room, String name, String sound, String broken) throws IOException {
        super(BrokenReplica.class.getClassLoader());
        Path file = room.resolve(name + ".java");
        String source = Files.readString(file);
        int at = source.indexOf(sound);
        if (at < 0 || source.indexOf(sound, at + 1) >= 0) {
            throw new IllegalStateException(file + " has not one place to plant a fault in: " + sound);
        }
        compile(file.toUri(), source.replace(sound, broken));
    }

    private void compile(URI uri, String source) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        JavaFileObject unit = new SimpleJavaFileObject(uri, JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source;
            }
        };
        try (JavaFileManager files = new ForwardingJavaFileManager<>(compiler.getStandardFileManager(null, null, null)) {
            @Override
            public JavaFileObject getJavaFileForOutput(Location location, String name, JavaFileObject.Kind kind,
                    javax.tools.FileObject sibling) {
                return new SimpleJavaFileObject(URI.create("memory:///" + name.replace('.', '/') + ".class"), kind) {
                    @Override
                    public ByteArrayOutputStream openOutputStream() {
                        return changed.computeIfAbsent(name, key -> new ByteArrayOutputStream());
                    }
                };
            }
        }) {
            List<String> options = List.of("-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path"));
            if (!compiler.getTask(null, files, null, options, null, List.of(unit)).call()) {
                throw new IllegalStateException(uri + " does not compile with the fault planted in it");
            }
        }
    }

    /** The rooms' classes are defined here, so that all of them see the changed ones. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(REPLICA) && !name.startsWith(LOG) && !name.startsWith(FRONTEND)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            return known != null ? known : define(name);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        ByteArrayOutputStream bytes = changed.get(name);
        try (InputStream sound = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (bytes == null && sound == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = bytes != null ? bytes.toByteArray() : sound.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
