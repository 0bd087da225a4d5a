package org.lockstep.compat.servers;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

/**
 * Lets servers start as {@code bin/zkServer.sh} starts them: from jars, with an archive of their classes that a trial start has
 * written. It spares each start a third of its processor time. Directories on the class path are packed into jars first, because the
 * JVM archives no class of a directory.
 *
 * <p>It is done where {@code -Dservers.fastStart=DIRECTORY} says where the jars and archives lie. Processes that run side by side may
 * name the same directory: the first one prepares for all.
 */
public final class FastStart {
    private static final String DIRECTORY = System.getProperty("servers.fastStart");
    private static final int TRIAL_HEAP_MEGABYTES = 128;
    static final FastStart NONE = new FastStart(null, List.of());
    /** By class path. */
    private static final Map<String, FastStart> PREPARED = new HashMap<>();

    private final String jars;
    private final List<String> jvmFlags;

    private FastStart(String jars, List<String> jvmFlags) {
        this.jars = jars;
        this.jvmFlags = jvmFlags;
    }

    /** Whether servers already get a class archive, so that a caller must not add another. */
    public static boolean isEnabled() {
        return DIRECTORY != null;
    }

    /**
     * For servers with that class path. Thread-safe.
     *
     * @param trial makes the server that is started and stopped once when nobody has prepared this class path yet
     * @throws IOException when the trial fails, or leaves no archive
     */
    static synchronized FastStart of(String classPath, Function<ServerOptions, ServerProcess> trial) throws IOException {
        if (!isEnabled()) {
            return NONE;
        }
        FastStart prepared = PREPARED.get(classPath);
        if (prepared == null) {
            prepared = prepare(classPath, trial);
            PREPARED.put(classPath, prepared);
        }
        return prepared;
    }

    private static FastStart prepare(String classPath, Function<ServerOptions, ServerProcess> trial) throws IOException {
        Path directory = Files.createDirectories(Path.of(DIRECTORY, fingerprint(classPath))).toAbsolutePath();
        try (FileChannel lock = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock(); // until it is closed
            String jars = packed(classPath, directory);
            Path archive = directory.resolve("classes.jsa");
            if (!Files.exists(archive)) {
                tryStart(jars, directory, archive, trial);
            }
            return new FastStart(jars, List.of("-XX:SharedArchiveFile=" + archive, "-Xshare:auto", "-Xlog:cds=off",
                    "-Xlog:class+path=off"));
        }
    }

    private static void tryStart(String jars, Path directory, Path archive, Function<ServerOptions, ServerProcess> trial)
            throws IOException {
        ServerOptions options = new ServerOptions(Files.createDirectories(directory.resolve("trial"))).classPath(jars)
                .plainStart()
                .heapMegabytes(TRIAL_HEAP_MEGABYTES).jvmFlag("-XX:ArchiveClassesAtExit=" + archive);
        try (ServerProcess server = trial.apply(options)) {
            server.start().stop();
            if (!Files.exists(archive)) {
                throw new IOException("no archive was written; end of the log:\n" + server.logTail());
            }
        }
    }

    /** The class path to start with: jars only. {@code given} where nothing is prepared. */
    String classPath(String given) {
        return jars == null ? given : jars;
    }

    List<String> jvmFlags() {
        return jvmFlags;
    }

    /** Another one whenever a file on the class path has changed. */
    private static String fingerprint(String classPath) throws IOException {
        StringBuilder files = new StringBuilder();
        for (String entry : classPath.split(File.pathSeparator)) {
            Path path = Path.of(entry);
            if (Files.exists(path)) {
                try (Stream<Path> all = Files.walk(path)) {
                    all.filter(Files::isRegularFile).sorted().forEach(file -> files.append(file).append(' ').append(stamp(file)).append('\n'));
                }
            }
        }
        return UUID.nameUUIDFromBytes(files.toString().getBytes(StandardCharsets.UTF_8)).toString();
    }

    private static String stamp(Path file) {
        try {
            return Files.size(file) + " " + Files.getLastModifiedTime(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String packed(String classPath, Path directory) throws IOException {
        List<String> entries = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator)) {
            Path path = Path.of(entry);
            if (Files.isDirectory(path)) {
                Path jar = directory.resolve("classes-" + entries.size() + ".jar");
                if (!Files.exists(jar)) {
                    pack(path, jar);
                }
                entries.add(jar.toString());
            } else if (Files.exists(path)) {
                entries.add(entry);
            }
        }
        return String.join(File.pathSeparator, entries);
    }

    private static void pack(Path classes, Path jar) throws IOException {
        Path unfinished = jar.resolveSibling("unfinished.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(unfinished)); Stream<Path> all = Files.walk(classes)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                out.putNextEntry(new JarEntry(classes.relativize(file).toString().replace(File.separatorChar, '/')));
                Files.copy(file, out);
                out.closeEntry();
            }
        }
        Files.move(unfinished, jar);
    }
}
