package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import javax.security.auth.login.Configuration;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.compat.servers.StartProgress;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.slf4j.LoggerFactory;

/**
 * Runs a Lockstep server in the tests' JVM, which saves about two seconds of CPU time per start. It can be stopped and
 * restarted, but not killed or frozen, and has neither an admin server nor a heap limit. Its log file gets what a
 * process would print: log lines, leaked buffers and uncaught exceptions.
 */
public final class InProcessServer extends Process implements StartProgress {
    private static final Pattern SETTING_FLAG = Pattern.compile("-D(?:zookeeper\\.|(?=jute\\.|znode\\.))(.+?)=(.*)");
    private static final String JAAS = "java.security.auth.login.config";
    private static final String BOOT_ID = "lockstep.bootId";
    private static final Logger LOCKSTEP = (Logger) LoggerFactory.getLogger("org.lockstep");
    private static final Logger LEAKS = (Logger) LoggerFactory.getLogger(ResourceLeakDetector.class);
    private static final List<InProcessServer> RUNNING = new CopyOnWriteArrayList<>();
    /** The loggers are shared, so the thread tells whose line it is. */
    private static final ThreadLocal<InProcessServer> OWNER = new InheritableThreadLocal<>();

    private final Properties zooCfg = new Properties();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final Thread main = new Thread(this::run, "embedded-main");
    private final FileAppender<ILoggingEvent> log = new FileAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (OWNER.get() == InProcessServer.this || !RUNNING.contains(OWNER.get())) {
                super.append(event);
            }
        }
    };

    private volatile boolean isStartComplete;

    private InProcessServer(Path file, Path logFile, List<String> jvmFlags) throws IOException {
        for (String flag : jvmFlags) {
            SETTING_FLAG.matcher(flag).results().forEach(setting -> zooCfg.put(setting.group(1), setting.group(2)));
        }
        try (Reader in = Files.newBufferedReader(file)) {
            zooCfg.load(in);
        }
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(LOCKSTEP.getLoggerContext());
        encoder.setPattern("%d %-5level [%thread] %logger{0} - %msg%n");
        encoder.start();
        log.setContext(LOCKSTEP.getLoggerContext());
        log.setEncoder(encoder);
        log.setFile(logFile.toString());
        log.start();
        register(this, jvmFlags);
        main.setDaemon(true);
        main.start();
    }

    /**
     * Applies from the next start. Of the JVM flags, only settings, the JAAS file, the boot id and leak detection
     * count. Embedded servers that run at the same time must have the same boot id.
     */
    public static ServerOptions embed(ServerOptions options) {
        return options.launcher((zooCfg, logFile) -> new InProcessServer(zooCfg, logFile, options.jvmFlags()));
    }

    /** The same for all servers, for example before the start that follows a test's last kill. */
    public static EnsembleProcesses embedAll(EnsembleProcesses ensemble) {
        ensemble.options().forEach(InProcessServer::embed);
        return ensemble;
    }

    /** For a test that starts {@link LockstepServer} itself. The default is any free port on loopback. */
    public static ServerConfig config(Path dataDir, Map<String, String> settings) throws ConfigException {
        Properties zooCfg = new Properties();
        zooCfg.setProperty("dataDir", dataDir.toString());
        zooCfg.setProperty("clientPort", "0");
        zooCfg.setProperty("clientPortAddress", ServerProcess.HOST);
        zooCfg.putAll(settings);
        return ServerConfig.of(zooCfg);
    }

    private void run() {
        OWNER.set(this);
        try {
            ServerConfig config = ServerConfig.isolated(zooCfg);
            config.warnings().forEach(LOCKSTEP::warn);
            LockstepServer server = LockstepServer.start(config, this::fail);
            isStartComplete = true;
            exitCode.join();
            server.close();
        } catch (Exception e) {
            fail("the server cannot run", e);
        } finally {
            unregister(this);
        }
    }

    private void fail(String what, Throwable cause) {
        LOCKSTEP.error("Stopping: {}", what, cause);
        exitCode.complete(1);
    }

    private static synchronized void register(InProcessServer server, List<String> jvmFlags) {
        useBootId(jvmFlags.stream()
                .filter(flag -> flag.startsWith("-D" + BOOT_ID + "="))
                .map(flag -> flag.split("=", 2)[1])
                .reduce(null, (earlier, later) -> later));
        if (RUNNING.isEmpty()) {
            LOCKSTEP.setLevel(Level.INFO);
            LOCKSTEP.setAdditive(false);
            Thread.setDefaultUncaughtExceptionHandler((thread, e) -> {
                if (OWNER.get() == null) {
                    e.printStackTrace();
                } else {
                    OWNER.get().fail("Exception in thread " + thread.getName(), e);
                }
            });
            ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
            if (jvmFlags.contains("-Dio.netty.leakDetection.level=paranoid")) {
                ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
                System.gc(); // Netty finds what earlier tests have leaked, and reports it at the next allocation
                ByteBufAllocator.DEFAULT.directBuffer().release();
            }
        }
        jvmFlags.stream()
                .filter(flag -> flag.startsWith("-D" + JAAS))
                .forEach(flag -> useJaasFile(flag.split("=", 2)[1]));
        RUNNING.add(server);
        LOCKSTEP.addAppender(server.log);
        LEAKS.addAppender(server.log);
    }

    private static synchronized void unregister(InProcessServer server) {
        LOCKSTEP.detachAppender(server.log);
        LEAKS.detachAppender(server.log);
        server.log.stop();
        RUNNING.remove(server);
        if (RUNNING.isEmpty()) {
            LOCKSTEP.setLevel(null);
            LOCKSTEP.setAdditive(true);
            Thread.setDefaultUncaughtExceptionHandler(null);
            ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
            useJaasFile(null);
            useBootId(null);
        }
    }

    /** @param bootId null for that of the machine */
    private static void useBootId(String bootId) {
        if (!RUNNING.isEmpty() && !Objects.equals(bootId, System.getProperty(BOOT_ID))) {
            throw new IllegalStateException("an embedded server with another boot id than " + bootId + " is running");
        }
        System.getProperties().compute(BOOT_ID, (key, before) -> bootId);
    }

    private static void useJaasFile(String file) {
        if (!Objects.equals(file, System.getProperty(JAAS))) {
            System.getProperties().compute(JAAS, (key, before) -> file);
            Configuration.setConfiguration(null); // the JDK caches the file's content
        }
    }

    @Override
    public boolean isStartComplete() {
        return isStartComplete;
    }

    @Override
    public void destroy() {
        exitCode.complete(0);
    }

    @Override
    public int waitFor() throws InterruptedException {
        main.join();
        return exitValue();
    }

    @Override
    public int exitValue() {
        if (main.isAlive()) {
            throw new IllegalThreadStateException("the server is still running");
        }
        return exitCode.getNow(1);
    }

    @Override
    public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
    }

    @Override
    public InputStream getInputStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }
}
