package org.lockstep.compat.clients;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.slf4j.LoggerFactory;

/**
 * A Lockstep server in the tests' JVM. Its log file gets what a process would print: log lines, leaked buffers and
 * uncaught exceptions. Only one can run at a time, because the loggers are shared.
 */
public final class InProcessServer implements AutoCloseable {
    private final Logger lockstep = (Logger) LoggerFactory.getLogger("org.lockstep");
    private final Logger leaks = (Logger) LoggerFactory.getLogger(ResourceLeakDetector.class);
    private final FileAppender<ILoggingEvent> log = new FileAppender<>();
    private final Thread.UncaughtExceptionHandler formerHandler = Thread.getDefaultUncaughtExceptionHandler();
    private final LockstepServer server;

    InProcessServer(Properties zooCfg, Path logFile) throws Exception {
        Files.createDirectories(Path.of(zooCfg.getProperty("dataDir")));
        System.gc(); // Netty finds what earlier tests have leaked, and reports it at the allocation below
        startLogging(logFile);
        try {
            server = LockstepServer.start(read(zooCfg));
        } catch (Exception e) {
            stopLogging();
            throw e;
        }
        ByteBufAllocator.DEFAULT.directBuffer().release();
        leaks.addAppender(log);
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

    /** Ignores the system properties that other tests may have left, which would be settings too. */
    private static ServerConfig read(Properties zooCfg) throws ConfigException {
        Properties system = System.getProperties();
        Properties hidden = new Properties();
        for (String name : system.stringPropertyNames()) {
            if (name.matches("(zookeeper|jute|znode)\\..*")) {
                hidden.put(name, system.remove(name));
            }
        }
        try {
            return ServerConfig.of(zooCfg);
        } finally {
            system.putAll(hidden);
        }
    }

    private void startLogging(Path file) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(lockstep.getLoggerContext());
        encoder.setPattern("%d %-5level [%thread] %logger{0} - %msg%n");
        encoder.start();
        log.setContext(lockstep.getLoggerContext());
        log.setEncoder(encoder);
        log.setFile(file.toString());
        log.start();
        lockstep.setLevel(Level.INFO);
        lockstep.setAdditive(false);
        lockstep.addAppender(log);
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> {
            if (thread.getName().startsWith("lockstep-")) {
                lockstep.error("Exception in thread {}", thread.getName(), e);
            } else {
                e.printStackTrace();
            }
        });
    }

    private void stopLogging() {
        Thread.setDefaultUncaughtExceptionHandler(formerHandler);
        leaks.detachAppender(log);
        lockstep.detachAppender(log);
        lockstep.setAdditive(true);
        lockstep.setLevel(null);
        log.stop();
    }

    @Override
    public void close() {
        stopLogging();
        server.close();
    }
}
