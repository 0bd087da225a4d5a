package org.lockstep.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Where native libraries are loaded from. They come in jars, and the JVM can load only files, from a file system that
 * is not mounted noexec. A prepared package has them on {@code java.library.path}. Otherwise they are unpacked in a
 * private directory, which is deleted once they are loaded.
 *
 * <p>Nothing is logged here, because this may run while logging is being set up.
 */
@NullMarked
public final class NativeDirectory {
    /** The file name of LMDB in a prepared package. */
    public static final String LMDB = "liblockstep-lmdb.so";

    /** More than the libraries take together. */
    private static final long NEEDED_BYTES = 8 << 20;

    private NativeDirectory() {}

    /** The file of this name on {@code java.library.path}. */
    public static Optional<Path> installed(String name) {
        return Stream.of(System.getProperty("java.library.path", "").split(File.pathSeparator))
                .map(directory -> new File(directory, name))
                .filter(file -> file.isAbsolute() && file.canExecute())
                .map(File::toPath)
                .findFirst();
    }

    public static Path temporary() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    public static boolean isTemporaryUsable() {
        return problem(temporary()).isEmpty();
    }

    /** Why libraries cannot be unpacked in {@code parent}, such as "/tmp is mounted noexec"; empty if they can. */
    public static Optional<String> problem(Path parent) {
        try {
            Path probe = Files.createTempFile(parent, "lockstep-native-", "");
            try {
                boolean runs = probe.toFile().setExecutable(true) && Files.isExecutable(probe);
                if (!runs) {
                    return Optional.of(parent + " is mounted noexec");
                }
                File disk = parent.toFile();
                boolean isFull = disk.getTotalSpace() > 0 && disk.getUsableSpace() < NEEDED_BYTES;
                return isFull ? Optional.of(parent + " is full") : Optional.empty();
            } finally {
                Files.delete(probe);
            }
        } catch (IOException e) {
            return Optional.of(parent + (Files.isDirectory(parent) ? " is not writable" : " does not exist"));
        }
    }

    /**
     * Runs {@code loader} with a private directory in the first usable parent. Meanwhile the given system properties
     * name that directory, unless the user has set them.
     *
     * @return false if no parent is usable; {@code loader} has not run then
     */
    public static boolean withFirstUsable(List<Path> parents, List<String> properties, Consumer<Path> loader) {
        for (Path parent : parents) {
            Optional<Path> directory = problem(parent).isEmpty() ? create(parent) : Optional.empty();
            if (directory.isPresent()) {
                use(directory.get(), properties, loader);
                return true;
            }
        }
        return false;
    }

    private static Optional<Path> create(Path parent) {
        try {
            return Optional.of(Files.createTempDirectory(parent, "lockstep-native-"));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static void use(Path directory, List<String> properties, Consumer<Path> loader) {
        String value = directory.toAbsolutePath().toString();
        properties.forEach(name -> System.getProperties().putIfAbsent(name, value));
        try {
            loader.accept(directory);
        } finally {
            properties.forEach(name -> System.getProperties().remove(name, value));
            // This fails on Windows, which keeps loaded libraries open.
            File[] files = directory.toFile().listFiles();
            Stream.of(files == null ? new File[0] : files).forEach(File::delete);
            directory.toFile().delete();
        }
    }

    /** The error message for a library that could not be loaded from any of {@code parents}. */
    public static String explain(String library, List<Path> parents, Throwable failure) {
        List<String> problems = new ArrayList<>();
        parents.forEach(parent -> problem(parent).ifPresent(problems::add));
        String start = "cannot load the native library of " + library + ": ";
        if (problems.size() == parents.size()) {
            return start + String.join(", and ", problems)
                    + "; run 'zkServer.sh prepare' as the owner of an installed package, or set -Djava.io.tmpdir to a writable directory that is not mounted noexec";
        }
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return start + cause;
    }
}
