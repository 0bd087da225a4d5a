package org.lockstep.replica.sim;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The replica, the log and their simulator once more, with a {@link PlantedFault} compiled in. Nothing in the product knows of the
 * faults.
 */
final class BrokenReplica extends ClassLoader {
    private static final String REPLICA = "org.lockstep.replica.";
    private static final String LOG = "org.lockstep.log.";
    private static final String ENSEMBLE = "org.lockstep.ensemble.";
    private static final String FRONTEND = "org.lockstep.frontend.";

    private final Map<String, byte[]> changed;

    /** In the class {@code name} of {@code room}, {@code broken} stands for {@code sound}. */
    BrokenReplica(Path room, String name, String sound, String broken) throws IOException {
        super(BrokenReplica.class.getClassLoader());
        changed = SourceEdit.compile(List.of(new SourceEdit(room.resolve(name + ".java"), sound, broken)));
    }

    /** The rooms' classes are defined here, so that all of them see the changed ones. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(REPLICA) && !name.startsWith(LOG) && !name.startsWith(FRONTEND) && !name.startsWith(ENSEMBLE)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            return known != null ? known : define(name);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        byte[] bytes = changed.get(name);
        try (InputStream sound = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (bytes == null && sound == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = bytes != null ? bytes : sound.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
