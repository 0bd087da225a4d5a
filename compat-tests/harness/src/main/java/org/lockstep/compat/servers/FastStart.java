package org.lockstep.compat.servers;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Lets servers start as {@code bin/zkServer.sh} starts them: from jars, with an archive of their classes that a trial start has
 * written. It spares each start a third of its processor time. Directories on the class path are packed into jars first, because the
 * JVM archives no class of a directory. One more jar names all the others in its manifest, because the scripts take only one.
 *
 * <p>It is done where {@code -Dservers.fastStart=DIRECTORY} says where the jars and archives lie. Processes that run side by side may
 * name the same directory: the first one prepares for all.
 */
public final class FastStart {
    private static final String DIRECTORY = System.getProperty("servers.fastStart");
    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
    private static final int TRIAL_HEAP_MEGABYTES = 512;
    /** For all servers that this JVM starts: {@code -Dservers.jvmFlags=FLAG,...}. Those of {@link ServerOptions} outweigh them. */
    private static final List<String> JVM_FLAGS = Stream.of(System.getProperty("servers.jvmFlags", "").split(","))
            .filter(flag -> !flag.isEmpty()).toList();
    /** By class path. */
    private static final Map<String, FastStart> PREPARED = new HashMap<>();

    private final String jars;
    private final List<String> jvmFlags;

    private FastStart(String jars, List<String> jvmFlags) {
        this.jars = jars;
        this.jvmFlags = jvmFlags;
    }

    /** Without an archive. */
    static FastStart plain(String classPath) {
        return new FastStart(classPath, List.of());
    }

    /** For any program that runs from the class path of this JVM, with the archive that Lockstep's servers use. */
    public static FastStart ofTestClasses() throws IOException {
        return of(System.getProperty("java.class.path"), TrialServer::new);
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
            return plain(classPath);
        }
        FastStart prepared = PREPARED.get(classPath);
        if (prepared == null) {
            prepared = prepare(classPath, trial);
            PREPARED.put(classPath, prepared);
        }
        return prepared;
    }

    private static FastStart prepare(String classPath, Function<ServerOptions, ServerProcess> trial) throws IOException {
        Path directory = Files.createDirectories(Path.of(DIRECTORY, fingerprint(classPath))).toRealPath();
        try (FileChannel lock = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock(); // until it is closed
            String jars = launcher(classPath, directory).toString();
            Path archive = directory.resolve("classes.jsa");
            if (!Files.exists(archive)) {
                tryStart(jars, directory, archive, trial);
            }
            // At a random address, each JVM would rewrite most pages of the archive.
            List<String> flags = new ArrayList<>(List.of("-XX:SharedArchiveFile=" + archive, "-Xshare:auto", "-Xlog:cds=off",
                    "-Xlog:class+path=off", "-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0"));
            if (Files.isReadable(HUGE_PAGES) && Files.readString(HUGE_PAGES).contains("[madvise]")) {
                flags.add("-XX:+UseTransparentHugePages");
            }
            return new FastStart(jars, flags);
        }
    }

    private static void tryStart(String jars, Path directory, Path archive, Function<ServerOptions, ServerProcess> trial)
            throws IOException {
        ServerOptions options = new ServerOptions(Files.createDirectories(directory.resolve("trial"))).classPath(jars)
                .plainStart()
                .heapMegabytes(TRIAL_HEAP_MEGABYTES).jvmFlag("-XX:ArchiveClassesAtExit=" + archive);
        try (ServerProcess server = trial.apply(options)) {
            TrialServer.exercise(server.start());
            server.stop();
            if (!Files.exists(archive)) {
                throw new IOException("no archive was written; end of the log:\n" + server.logTail());
            }
        }
    }

    /** The class path to start with. It is a single jar if {@link #isEnabled}. */
    public String classPath() {
        return jars;
    }

    /** The archive's flags and those of {@code -Dservers.jvmFlags}. A JVM with another class path ignores the archive. */
    public List<String> jvmFlags() {
        return Stream.concat(jvmFlags.stream(), JVM_FLAGS.stream()).toList();
    }

    /** The command line that runs {@code program}. {@code flags} override those of {@link #jvmFlags}. */
    public List<String> command(List<String> flags, String program, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmFlags());
        command.addAll(flags);
        command.addAll(List.of("-cp", jars, program));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Another one whenever a file on the class path has changed. */
    private static String fingerprint(String classPath) throws IOException {
        StringBuilder files = new StringBuilder();
        for (String entry : classPath.split(File.pathSeparator)) {
            Path path = Path.of(entry);
            if (Files.exists(path)) {
                try (Stream<Path> all = Files.walk(path)) {
                    for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
                        files.append(file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file)).append('\n');
                    }
                }
            }
        }
        return UUID.nameUUIDFromBytes(files.toString().getBytes(StandardCharsets.UTF_8)).toString();
    }

    private static Path launcher(String classPath, Path directory) throws IOException {
        Path launcher = directory.resolve("launcher.jar");
        if (!Files.exists(launcher)) {
            List<String> entries = new ArrayList<>();
            for (Path jar : packed(classPath, directory)) {
                entries.add(relativeUrl(directory, jar));
            }
            Manifest manifest = new Manifest();
            manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
            manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", entries));
            Path unfinished = directory.resolve("unfinished.jar");
            new JarOutputStream(Files.newOutputStream(unfinished), manifest).close();
            Files.move(unfinished, launcher);
        }
        return launcher;
    }

    /** The JVM archives the classes of a jar that a manifest names only if that name is relative. */
    private static String relativeUrl(Path directory, Path jar) throws IOException {
        try {
            return new URI(null, null, directory.relativize(jar.toRealPath()).toString(), null).toASCIIString();
        } catch (URISyntaxException e) {
            throw new IOException("a manifest cannot name " + jar, e);
        }
    }

    private static List<Path> packed(String classPath, Path directory) throws IOException {
        List<Path> entries = new ArrayList<>();
        boolean isComplete = classPath.endsWith(System.getProperty("java.class.path")); // an earlier release is just one jar
        for (String entry : classPath.split(File.pathSeparator)) {
            Path path = Path.of(entry);
            if (Files.isDirectory(path)) {
                Path jar = directory.resolve("classes-" + entries.size() + ".jar");
                if (!Files.exists(jar)) {
                    pack(path, jar);
                }
                entries.add(jar);
            } else if (isComplete && namesOtherJars(path)) {
                entries.add(withoutOtherJars(path, directory));
            } else if (Files.exists(path)) {
                entries.add(path);
            }
        }
        return entries.stream().distinct().toList();
    }

    private static boolean namesOtherJars(Path jar) throws IOException {
        if (!Files.isRegularFile(jar)) {
            return false;
        }
        try (JarFile file = new JarFile(jar.toFile(), false)) {
            return file.getManifest() != null && file.getManifest().getMainAttributes().containsKey(Attributes.Name.CLASS_PATH);
        }
    }

    /** The server's jar names copies of jars that are on the class path anyway, and each JVM would open both. */
    private static Path withoutOtherJars(Path jar, Path directory) throws IOException {
        Path copy = Files.copy(jar, directory.resolve(jar.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        try (FileSystem entries = FileSystems.newFileSystem(copy)) {
            Path file = entries.getPath(JarFile.MANIFEST_NAME);
            Manifest manifest = new Manifest(new ByteArrayInputStream(Files.readAllBytes(file)));
            manifest.getMainAttributes().remove(Attributes.Name.CLASS_PATH);
            try (OutputStream out = Files.newOutputStream(file)) {
                manifest.write(out);
            }
        }
        return copy;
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
