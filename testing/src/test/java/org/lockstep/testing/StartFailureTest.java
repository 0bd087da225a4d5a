package org.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * A logging library that does not fit stops the servers. Maven shows only the exception's message, so that must say
 * why.
 */
class StartFailureTest {
    private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();

    @BeforeEach
    void breakLogging() {
        logging.addTurboFilter(new TurboFilter() {
            @Override
            public FilterReply decide(
                    Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable error) {
                if (logger.getName().equals("org.lockstep.replica.Incarnation")) {
                    throw new NoSuchMethodError("Logger.missing");
                }
                return FilterReply.NEUTRAL;
            }
        });
    }

    @AfterEach
    void repairLogging() {
        logging.resetTurboFilterList();
    }

    @Test
    void aServerNamesTheCause() {
        assertNamesTheCause(() -> LockstepServer.start().close());
    }

    @Tag("slow")
    @Test
    void anEnsembleNamesTheCause() {
        assertNamesTheCause(() -> LockstepEnsemble.start(3).close());
    }

    private static void assertNamesTheCause(Executable start) {
        String message = assertThrows(RuntimeException.class, start).getMessage();
        assertTrue(message.contains("NoSuchMethodError: Logger.missing"), message);
    }
}
