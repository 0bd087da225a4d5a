package org.lockstep.server.process;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Sees to it that nobody waits for a console that is not read, or for a file on a disk that hangs. Here and not in logback.xml,
 * so that it also holds with one that was made for ZooKeeper.
 */
public final class QueuedLogging {
    private static final long PATIENCE_NANOS = 2_000_000_000L;
    private static final long LOOK_NANOS = 1_000_000;
    private static final long STDERR_MILLIS = 500;

    private final List<LineQueue> queues = new ArrayList<>();

    /** Puts a queue before each appender of {@code logger}, unless the operator wants lines written by who logs them. */
    public QueuedLogging(org.slf4j.Logger logger) {
        if (!Boolean.getBoolean("lockstep.log.direct") && logger instanceof Logger root) {
            List<Appender<ILoggingEvent>> targets = new ArrayList<>();
            root.iteratorForAppenders().forEachRemaining(targets::add);
            for (Appender<ILoggingEvent> target : targets) {
                LineQueue queue = new LineQueue(root, target);
                queue.start();
                root.addAppender(queue);
                root.detachAppender(target);
                queues.add(queue);
            }
        }
    }

    /** Before the process ends: waits until all lines are written; false when that takes too long. */
    public boolean awaitWritten() {
        long begin = System.nanoTime();
        for (int i = 0; i < queues.size(); i++) { // there may be no memory for an iterator
            while (!queues.get(i).isWritten()) {
                if (System.nanoTime() - begin > PATIENCE_NANOS) {
                    return false;
                }
                LockSupport.parkNanos(LOOK_NANOS);
            }
        }
        return true;
    }

    /** As {@link #awaitWritten}; then {@code words} go to standard error, which may be the very pipe that nobody reads. */
    public void endWith(String words) {
        if (awaitWritten()) {
            System.err.println(words);
            return;
        }
        Thread saying = new Thread(() -> System.err.println(words), "lockstep-last-words");
        saying.start();
        try {
            saying.join(STDERR_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
