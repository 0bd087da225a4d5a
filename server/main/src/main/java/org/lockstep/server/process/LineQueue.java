package org.lockstep.server.process;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.lockstep.frontend.audit.AuditLog;

/** Logback's queue before one appender. It never blocks; beyond what Logback does, it says how many lines it has dropped. */
final class LineQueue extends AsyncAppender {
    static final int LINES_MAX = 4096;
    /** Room for errors alone, so that a flood does not cost the last words. */
    private static final int ERRORS_MAX = 256;

    private final Logger root;
    private final Appender<ILoggingEvent> target;
    private final AtomicInteger unwritten = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();

    LineQueue(Logger root, Appender<ILoggingEvent> target) {
        this.root = root;
        this.target = target;
        setContext(root.getLoggerContext());
        setName(target.getName());
        setQueueSize(LINES_MAX + ERRORS_MAX);
        setDiscardingThreshold(0);
        setNeverBlock(true);
        setIncludeCallerData(true); // ZooKeeper's pattern shows class and line
        Writer writer = new Writer();
        writer.setContext(getContext());
        writer.start();
        addAppender(writer);
    }

    boolean isWritten() {
        return unwritten.get() == 0;
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (AuditLog.LOGGER.equals(event.getLoggerName())) {
            target.doAppend(event); // it has a thread and a longer queue of its own
            return;
        }
        preprocess(event); // what may fail does so before the line is counted
        if (unwritten.incrementAndGet() <= (event.getLevel() == Level.ERROR ? LINES_MAX + ERRORS_MAX : LINES_MAX)) {
            super.append(event);
        } else {
            dropped.incrementAndGet();
            unwritten.decrementAndGet();
        }
    }

    /** On the queue's thread. */
    private final class Writer extends UnsynchronizedAppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            try {
                target.doAppend(event);
                long count = dropped.getAndSet(0);
                if (count > 0) {
                    target.doAppend(new LoggingEvent(Logger.FQCN, root, Level.WARN,
                            count + " lines were dropped: the console or the log file could not keep up", null, null));
                }
            } catch (OutOfMemoryError e) {
                dropped.incrementAndGet(); // this thread is needed for the last words
            } finally {
                unwritten.decrementAndGet();
            }
        }

        @Override
        public void stop() {
            target.stop();
            super.stop();
        }
    }
}
