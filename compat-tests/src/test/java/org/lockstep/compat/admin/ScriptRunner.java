package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.lockstep.compat.servers.FastStart;
import org.lockstep.wire.door.FreePorts;

/** Runs a script of bin/ as an operator would, with the classes that the tests were built with as the server. */
public final class ScriptRunner {
    private static final int LIMIT_SECONDS = 180;
    static final Path BIN =
            Path.of(System.getProperty("basedir", System.getProperty("user.dir"))).resolveSibling("bin");
    /** Scripts find ports free seconds before their servers bind them: those of two test processes must look in other places. */
    private static final int PORTS_FROM = 4000 + FreePorts.rangeNumber() * 50;

    private final Path directory;
    private final Path script;
    private final Map<String, String> variables = new HashMap<>();
    private final FastStart fastStart = FastStart.ofTestClasses();
    private final List<String> jvmFlags = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));
    private List<String> commandPrefix = List.of();

    /** What a script said and how it ended. */
    public record Run(int code, String out, String err) {
        @Override
        public String toString() {
            return "exit code " + code + "\n" + out + err;
        }
    }

    /** @param directory for this test alone: gets the server's jar, its logs and what the script says */
    public ScriptRunner(Path directory, String script) throws IOException {
        this.directory = directory;
        this.script = BIN.resolve(script);
        // The scripts split JVMFLAGS at blanks, which the path of the archive may have.
        fastStart.jvmFlags().stream().filter(flag -> !flag.contains(" ")).forEach(jvmFlags::add);
        if (!script.equals("zkEnsemble.sh")) {
            jvmFlags.add("-XX:CompileThresholdScaling=4"); // most tools end before compiling pays off
        }
        if (FastStart.isEnabled()) {
            install(Files.createSymbolicLink(directory.resolve("server.jar.new"), Path.of(fastStart.classPath())));
        } else {
            serverIs(fastStart.classPath());
        }
    }

    /** Runs the server from another class path from now on. */
    void serverIs(String classPath) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, Arrays.stream(classPath.split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString()).collect(Collectors.joining(" ")));
        Path next = directory.resolve("server.jar.new");
        try (OutputStream jar = Files.newOutputStream(next)) {
            new JarOutputStream(jar, manifest).close();
        }
        install(next);
    }

    /** Atomically, because a JVM may be starting from the jar that is there. */
    private void install(Path next) throws IOException {
        Files.move(next, directory.resolve("server.jar"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Runs the script and waits for its end. */
    public Run run(String command, String... arguments) throws Exception {
        return start(command, command, arguments).await();
    }

    /**
     * Starts the script and returns at once.
     *
     * @param name of the files that get what it says
     * @param command its first argument
     */
    public Running start(String name, String command, String... arguments) throws IOException {
        List<String> line = new ArrayList<>(List.of("bash", script.toString(), command));
        line.addAll(List.of(arguments));
        return start(name, line);
    }

    /** Starts the script on a pseudo-terminal of 80 by 24 characters. What is written to the process is typed there. */
    public Running startOnTerminal(String name, String... arguments) throws IOException {
        String words = Stream.concat(Stream.of(script.toString()), Arrays.stream(arguments))
                .map(word -> "'" + word.replace("'", "'\\''") + "'").collect(Collectors.joining(" "));
        return start(name, List.of("env", "TERM=xterm", "SHELL=/bin/sh", "script", "--quiet", "--return", "--command",
                "stty cols 80 rows 24; exec bash " + words, "/dev/null"));
    }

    private Running start(String name, List<String> line) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(commandPrefix.stream(), line.stream()).toList());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.startsWith("ZOO") || key.endsWith("JVMFLAGS") || key.equals("CLASSPATH"));
        environment.put("LOCKSTEP_SERVER_JAR", directory.resolve("server.jar").toString());
        // zkCli.sh may take JLine off its class path, so it needs the list of jars.
        boolean isShell = script.endsWith("zkCli.sh") || line.contains("cli");
        environment.put("LOCKSTEP_CLI_CLASSPATH", isShell ? System.getProperty("java.class.path") : fastStart.classPath());
        environment.put("ZOO_LOG_DIR", directory.resolve("logs").toString());
        environment.put("ZK_SERVER_HEAP", "128");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("JVMFLAGS", String.join(" ", jvmFlags));
        environment.put("ZK_ENSEMBLE_PORTS_FROM", Integer.toString(PORTS_FROM));
        environment.put("ZK_ENSEMBLE_WAIT_TENTHS", "1200");
        environment.putAll(variables);
        // Files, not pipes: a server that was started keeps what it has inherited.
        Path out = directory.resolve(name + ".stdout");
        Path err = directory.resolve(name + ".stderr");
        return new Running(name, builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start(), out, err);
    }

    /** Adds to the {@code JVMFLAGS} of what is started from now on. */
    public ScriptRunner jvmFlags(String... flags) {
        jvmFlags.addAll(List.of(flags));
        return this;
    }

    /** From now on, uses the jars that Maven has packaged, and no JVM flags but the script's own. */
    public ScriptRunner asShipped() {
        jvmFlags.clear();
        return environment("LOCKSTEP_SERVER_JAR", "").environment("LOCKSTEP_CLI_CLASSPATH", "");
    }

    /** From now on, runs the script through a command such as {@code nsenter}. */
    public ScriptRunner commandPrefix(List<String> words) {
        commandPrefix = words;
        return this;
    }

    /** Sets a variable in the environment of what is started from now on. */
    public ScriptRunner environment(String name, String value) {
        variables.put(name, value);
        return this;
    }

    /** A script that was started; {@link #close} kills what still runs of it. */
    public record Running(String name, Process process, Path out, Path err) implements AutoCloseable {
        public Run await() throws Exception {
            return await(LIMIT_SECONDS);
        }

        public Run await(long limitSeconds) throws Exception {
            assertTrue(process.waitFor(limitSeconds, TimeUnit.SECONDS), () -> name + " does not end: " + said());
            return new Run(process.exitValue(), Files.readString(out), Files.readString(err));
        }

        /** What it has written so far. */
        public String said() {
            try {
                return Files.readString(out) + Files.readString(err);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** SIGKILL, to the JVM: the script has become it. */
        @Override
        public void close() {
            process.destroyForcibly().onExit().join();
        }
    }
}
