package org.lockstep.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.lockstep.frontend.audit.AuditLog;

class QueuedLoggingTest {
    private final CompletableFuture<Void> isRead = new CompletableFuture<>();
    private final List<String> written = new ArrayList<>();

    @Tag("slow")
    @Test
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aConsoleThatHangsCostsLinesAndNotTheLastWords() {
        Logger root = loggerThatHangs();
        QueuedLogging logging = new QueuedLogging(root);
        List<String> lines = IntStream.range(0, LineQueue.LINES_MAX + 7).mapToObj(i -> "line " + i).toList();
        lines.forEach(root::info);
        root.error("last words");
        assertFalse(logging.awaitWritten());

        isRead.complete(null);
        while (!logging.awaitWritten()) {
            assertFalse(Thread.interrupted(), "the lines are never written"); // each call waits for two seconds only
        }
        assertTrue(written.remove("7 lines were dropped: the console or the log file could not keep up"));
        assertEquals("last words", written.remove(written.size() - 1));
        assertEquals(lines.subList(0, LineQueue.LINES_MAX), written);
        root.getLoggerContext().stop();
    }

    @Test
    void auditLinesWaitInTheirOwnQueueAndNotInThisOne() throws InterruptedException {
        Logger root = loggerThatHangs();
        QueuedLogging logging = new QueuedLogging(root);
        Thread audit = new Thread(() -> root.getLoggerContext().getLogger(AuditLog.LOGGER).info("entry"));
        audit.start();
        audit.join(200);
        boolean waited = audit.isAlive() && logging.awaitWritten();
        isRead.complete(null);
        audit.join();
        assertTrue(waited);
        assertEquals(List.of("entry"), written);
        root.getLoggerContext().stop();
    }

    private Logger loggerThatHangs() {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        AppenderBase<ILoggingEvent> console = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                isRead.join();
                written.add(event.getFormattedMessage());
            }
        };
        console.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(console);
        return root;
    }
}
