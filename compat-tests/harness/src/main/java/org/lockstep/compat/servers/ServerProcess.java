package org.lockstep.compat.servers;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.lockstep.directory.DirectoryReplacement;

/**
 * A server in a JVM of its own, started from the class path of this JVM, or a copy of it ({@link FastStart}). It may be killed,
 * stood still, and started again on the same directory and port. Whatever happens, {@link #close()} or the end of this JVM kills
 * the process, by its pid.
 */
public abstract class ServerProcess implements AutoCloseable {
    /** Where servers take clients unless they are told otherwise. */
    public static final String HOST = "127.0.0.1";
    /**
     * How long a start, an election or a stop is waited for before it counts as stuck. A JVM that gets a tenth of a processor takes
     * more than half a minute for any of them; only a test that fails waits to the end.
     */
    public static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final int PROBE_TIMEOUT_MILLIS = 2000;
    private static final int PROBE_PAUSE_MILLIS = 20;
    private static final int PROBE_PAUSE_MILLIS_MAX = 100;
    private static final int LOG_TAIL_CHARS = 4000;

    private final ServerOptions options;
    private final Thread cleanup = new Thread(this::destroy, "server-cleanup");
    private Process process;

    protected ServerProcess(ServerOptions options) {
        this.options = options;
    }

    /** Java main class to run with the path of zoo.cfg as its only argument. */
    protected abstract String mainClass();

    /** What this kind of server runs from, given the class path of {@link ServerOptions}. */
    protected String classPath(String given) {
        return given;
    }

    /** JVM flags that this kind of server always needs. */
    protected abstract List<String> requiredJvmFlags();

    /** Adds this kind of server's own defaults; keys already present stay. */
    protected abstract void completeConfig(Properties config);

    /** A server of this kind and version. */
    protected abstract ServerProcess another(ServerOptions others);

    /** A name for messages. */
    public abstract String name();

    final ServerOptions options() {
        return options;
    }

    public final String host() {
        return options.host();
    }

    public final int port() {
        return options.port();
    }

    /** {@code host:port}, as client libraries take it. */
    public final String connectString() {
        return options.host() + ":" + options.port();
    }

    /** Standard output and error of every run so far, appended. */
    public final Path logFile() {
        return options.directory().resolve("server.log");
    }

    public final Path dataDir() {
        return Path.of(options.config().getProperty("dataDir"));
    }

    public final synchronized boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Process id of the current or last run. */
    public final synchronized long pid() {
        return started().pid();
    }

    /** Exit code of a run that has ended; waits up to {@code timeout} for its end. */
    public final int awaitExit(Duration timeout) throws IOException {
        Process current;
        synchronized (this) {
            current = started();
        }
        try {
            if (!current.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(describe("still runs after " + timeout));
            }
            return current.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(describe("interrupted while waiting for its end"), e);
        }
    }

    /** Starts the process and returns when it serves clients. */
    public final ServerProcess start() throws IOException {
        return start(PATIENCE);
    }

    /**
     * Starts the process and returns when it serves clients.
     *
     * @throws IOException with the end of its log when it dies or does not serve in time; nothing is left running then
     */
    public final ServerProcess start(Duration timeout) throws IOException {
        launch();
        try {
            awaitServing(timeout);
        } catch (IOException e) {
            destroy();
            throw e;
        }
        return this;
    }

    /** Starts the process and returns at once. */
    public final synchronized void launch() throws IOException {
        if (isAlive()) {
            throw new IllegalStateException(describe("runs already"));
        }
        if (process == null) {
            Runtime.getRuntime().addShutdownHook(cleanup);
        }
        if (options.launcher() != null && this instanceof LockstepProcess) {
            process = options.launcher().launch(writeConfig(), logFile());
            return;
        }
        ProcessBuilder builder = new ProcessBuilder(commandLine(writeConfig(), writeLogback()));
        builder.environment().putAll(options.environment());
        builder.directory(options.directory().toFile());
        builder.redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()));
        process = builder.start();
        process.getOutputStream().close();
    }

    /** Returns when {@code srvr} names a mode, which a server does only once it serves. */
    public final void awaitServing(Duration timeout) throws IOException {
        long beganNanos = System.nanoTime();
        long deadlineNanos = beganNanos + timeout.toNanos();
        while (!isServing() || (process instanceof StartProgress embedded && !embedded.isStartComplete())) {
            if (!isAlive()) {
                throw new IOException(describe("ended before it served"));
            }
            if (System.nanoTime() > deadlineNanos) {
                throw new IOException(describe("does not serve after " + timeout));
            }
            // Each probe costs a starting server processor time, so the pause grows with the wait.
            long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
            pause(Math.min(PROBE_PAUSE_MILLIS_MAX, PROBE_PAUSE_MILLIS + waitedMillis / 10));
        }
    }

    /** True when the server answers {@code srvr} as one that serves clients. */
    public final boolean isServing() {
        return isServing(host(), port());
    }

    /** The answer to a four-letter word. */
    public final String word(String word) throws IOException {
        return FourLetterWord.ask(host(), port(), word, (int) PATIENCE.toMillis());
    }

    /** The values of {@code mntr}, by names that begin with {@code zk_}. */
    public final Map<String, String> mntr() throws IOException {
        return FourLetterWord.monitor(host(), port(), (int) PATIENCE.toMillis());
    }

    /** The rest of the line of {@code srvr} that begins with {@code label}. Empty without such a line, or without a prompt answer. */
    public final String status(String label) {
        try {
            return FourLetterWord.ask(host(), port(), "srvr", PROBE_TIMEOUT_MILLIS).lines()
                    .filter(line -> line.startsWith(label)).findFirst().orElse(label).substring(label.length());
        } catch (IOException silent) {
            return "";
        }
    }

    static boolean isServing(String host, int port) {
        try {
            return FourLetterWord.ask(host, port, "srvr", PROBE_TIMEOUT_MILLIS).contains("Mode: ");
        } catch (IOException notYet) {
            return false;
        }
    }

    /** SIGKILL, and waits for the end. The directory stays, for another {@link #start()}. */
    public final synchronized void kill() {
        if (isAlive()) {
            process.toHandle().destroyForcibly(); // fails for an embedded server, whose clean stop must not pass for a crash
        }
        destroy();
    }

    /** SIGSTOP: the process stands still with its connections open, until {@link #thaw()} or {@link #kill()}. */
    public final void freeze() throws IOException {
        signal("STOP");
    }

    /** SIGCONT. Harmless to a process that runs. */
    public final void thaw() throws IOException {
        signal("CONT");
    }

    /** Removes the data directory of a server that does not run, as a replaced disk would. */
    public final void wipe() throws IOException {
        if (isAlive()) {
            throw new IllegalStateException(describe("runs"));
        }
        DirectoryReplacement.deleteTree(dataDir());
    }

    private void signal(String name) throws IOException {
        Command.run("sh", "-c", "kill -" + name + " " + pid()); // a minimal system has only the shell's kill
    }

    /** SIGTERM, then SIGKILL if it does not end; returns the exit code. */
    public final int stop() throws IOException {
        Process current;
        synchronized (this) {
            current = started();
        }
        current.destroy();
        try {
            return awaitExit(PATIENCE);
        } finally {
            destroy();
        }
    }

    /** Kills what still runs. Harmless when nothing does. */
    @Override
    public final void close() {
        destroy();
        try {
            Runtime.getRuntime().removeShutdownHook(cleanup);
        } catch (IllegalStateException shuttingDown) {
            // the hook runs by itself now
        }
    }

    /** All of {@link #logFile}, to look for a line: it may have left {@link #logTail} by then. */
    public final String log() throws IOException {
        return new String(Files.readAllBytes(logFile()), StandardCharsets.UTF_8);
    }

    /** The log's ERROR lines, each with the lines that continue it, such as a stack trace. */
    public final List<String> errors() throws IOException {
        return Stream.of(log().split("\n(?=\\d{4}-\\d\\d-\\d\\d )")).filter(entry -> entry.contains(" ERROR ")).toList();
    }

    /** The last lines of the log, for a message. */
    public final String logTail() {
        try {
            String log = log();
            return log.substring(Math.max(0, log.length() - LOG_TAIL_CHARS));
        } catch (IOException e) {
            return "(no log: " + e.getMessage() + ")";
        }
    }

    private synchronized void destroy() {
        if (process == null || !process.isAlive()) {
            return;
        }
        process.destroyForcibly();
        try {
            process.waitFor(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Process started() {
        if (process == null) {
            throw new IllegalStateException(name() + " was never started");
        }
        return process;
    }

    private List<String> commandLine(Path zooCfg, Path logback) throws IOException {
        String classPath = classPath(options.classPath());
        FastStart start = options.isPlainStart() ? FastStart.plain(classPath) : FastStart.of(classPath, this::another);
        List<String> flags = new ArrayList<>();
        flags.add("-Xmx" + options.heapMegabytes() + "m");
        flags.add("-Dlogback.configurationFile=" + logback);
        if (FastStart.isEnabled() && options.jvmFlags().stream().noneMatch(flag -> flag.startsWith("-Dlogback."))) {
            flags.add("-D" + ConsoleLogging.LEVEL_PROPERTY + "=" + options.logLevel()); // earlier releases read the file
        }
        flags.add("-Dlockstep.log.direct=true"); // tests read the output right after an event, or after kill -9
        flags.add("-Dlockstep.handover.skipWarmUp=true"); // it would double the cost of each restart
        flags.addAll(requiredJvmFlags());
        flags.addAll(options.jvmFlags());
        List<String> command = new ArrayList<>(options.commandPrefix());
        command.addAll(start.command(flags, mainClass(), zooCfg.toString()));
        return command;
    }

    private Path writeConfig() throws IOException {
        if (options.zooCfg() != null) {
            return options.zooCfg();
        }
        Properties config = options.config();
        completeConfig(config);
        Path dataDir = Files.createDirectories(dataDir());
        if (options.serverId() != 0) {
            Files.writeString(dataDir.resolve("myid"), Integer.toString(options.serverId()));
        }
        Path file = options.directory().resolve("zoo.cfg");
        try (Writer out = Files.newBufferedWriter(file, StandardCharsets.UTF_8)) {
            config.store(out, name());
        }
        return file;
    }

    private Path writeLogback() throws IOException {
        return Files.writeString(options.directory().resolve("logback.xml"), """
                <configuration>
                  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
                  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%%d %%-5level [%%thread] %%logger{0} - %%msg%%n</pattern></encoder>
                  </appender>
                  <root level="%s"><appender-ref ref="OUT"/></root>
                </configuration>
                """.formatted(options.logLevel()));
    }

    private String describe(String what) {
        return name() + " on " + connectString() + " " + what + "; end of its log:\n" + logTail();
    }

    /** Between two looks at a server that is not ready yet. */
    static void pause() throws IOException {
        pause(PROBE_PAUSE_MILLIS);
    }

    private static void pause(long millis) throws IOException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for a server", e);
        }
    }
}
