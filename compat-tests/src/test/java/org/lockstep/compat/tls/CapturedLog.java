package org.lockstep.compat.tls;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects what the Lockstep servers in this JVM log, and silences ZooKeeper's stack traces, until it is closed. */
final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger lockstep = (Logger) LoggerFactory.getLogger("org.lockstep");
    private final Logger apache = (Logger) LoggerFactory.getLogger("org.apache.zookeeper");
    private final List<String> lines = new CopyOnWriteArrayList<>();

    CapturedLog() {
        start();
        lockstep.addAppender(this);
        lockstep.setAdditive(false);
        apache.setLevel(Level.OFF);
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getLevel() + " " + event.getFormattedMessage());
    }

    /** Whether one line contains all of {@code parts}. */
    boolean has(String... parts) {
        return lines.stream().anyMatch(line -> List.of(parts).stream().allMatch(line::contains));
    }

    void clear() {
        lines.clear();
    }

    @Override
    public String toString() {
        return String.join("\n", lines);
    }

    @Override
    public void close() {
        lockstep.detachAppender(this);
        lockstep.setAdditive(true);
        apache.setLevel(null);
    }
}
