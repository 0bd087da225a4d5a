package org.lockstep.replica.sim;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.lockstep.ensemble.sim.SourceEdit;

/**
 * The replica, the log and their simulator once more, with a {@link PlantedFault} compiled in. Nothing in the product knows of the
 * faults.
 */
final class BrokenReplica extends ClassLoader {
    private static final List<String> USUAL =
            List.of("org.lockstep.replica.", "org.lockstep.directory.", "org.lockstep.log.", "org.lockstep.store.", "org.lockstep.files.",
                    "org.lockstep.frontend.", "org.lockstep.node.");

    /** The packages that are defined here. A fault below the replica needs all, which costs the JIT more time. */
    private final List<String> packages;
    private final Map<String, byte[]> changed;

    /** In the class {@code name} of {@code room}, {@code broken} stands for {@code sound}. */
    BrokenReplica(Path room, String name, String sound, String broken) throws IOException {
        this(List.of(new SourceEdit(room.resolve(name + ".java"), sound, broken)));
    }

    BrokenReplica(List<SourceEdit> edits) throws IOException {
        super(BrokenReplica.class.getClassLoader());
        changed = SourceEdit.compile(edits);
        boolean isUsual = changed.keySet().stream().allMatch(type -> USUAL.stream().anyMatch(type::startsWith));
        packages = isUsual ? USUAL : List.of("org.lockstep.");
    }

    /** The rooms' classes are defined here, so that all of them see the changed ones. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (packages.stream().noneMatch(name::startsWith)) {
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
