package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class OpenConnectionsTest {
    @Test
    void aConnectionThatIsClosedForALimitIsLogged() {
        Logger logger = (Logger) LoggerFactory.getLogger(OpenConnections.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            OpenConnections connections = new OpenConnections(2, 100);
            EmbeddedChannel idle = new EmbeddedChannel(connections);
            EmbeddedChannel slow = new EmbeddedChannel(connections);
            EmbeddedChannel last = new EmbeddedChannel(connections);
            assertFalse(idle.isOpen());
            connections.answers(slow, 60);
            connections.answers(last, 60);
            assertFalse(slow.isOpen());
            assertTrue(last.isOpen());
        } finally {
            logger.detachAppender(log);
        }
        assertEquals(
                List.of(
                        "more than 2 are open, and it has been idle for longest",
                        "it has not read its response, and others need that memory"),
                log.list.stream().map(event -> event.getArgumentArray()[1]).toList());
    }
}
