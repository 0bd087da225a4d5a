package org.lockstep.wire.door;

import java.util.Arrays;
import org.lockstep.metrics.LogLimiter;
import org.lockstep.wire.ClientText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A log for what clients can cause as often as they like. A few lines of each kind, which is told by their format, are written
 * within ten seconds; the first one after that says how many were left out. For any thread.
 */
public final class ClientLog {
    private static final int LINES_MAX = 10;

    private final Logger log;
    /** The kinds are formats, so the code bounds their number. */
    private final LogLimiter limiter = new LogLimiter(LINES_MAX, Integer.MAX_VALUE);

    private ClientLog(Logger log) {
        this.log = log;
    }

    public static ClientLog of(Class<?> owner) {
        return new ClientLog(LoggerFactory.getLogger(owner));
    }

    public void warn(String format, Object... arguments) {
        write(Level.WARN, format, arguments);
    }

    /** Tells of a refusal that is part of normal life; the line ends with the name of its counter. */
    public void info(Refusal kind, String format, Object... arguments) {
        write(Level.INFO, named(kind, format), arguments);
    }

    /** The same for one that an operator should look at. */
    public void warn(Refusal kind, String format, Object... arguments) {
        write(Level.WARN, named(kind, format), arguments);
    }

    /** The same for one that is this server's fault. */
    public void error(Refusal kind, String format, Object... arguments) {
        write(Level.ERROR, named(kind, format), arguments);
    }

    private static String named(Refusal kind, String format) {
        return format + " [" + kind.figure() + "]";
    }

    /** As with any logger, a last argument without a place in {@code format} may be a {@link Throwable}. */
    private void write(Level level, String format, Object... arguments) {
        long leftOut = limiter.admit(format, System.nanoTime());
        if (leftOut == 0) {
            emit(level, format, inOneLine(arguments));
        } else if (leftOut > 0) {
            emit(level, format + " (and " + leftOut + " more like this)", inOneLine(arguments));
        }
    }

    /** Not Logger.atLevel: a server embedded in somebody's tests may run on SLF4J 1.7, which lacks it. */
    private void emit(Level level, String format, Object[] arguments) {
        switch (level) {
            case ERROR -> log.error(format, arguments);
            case WARN -> log.warn(format, arguments);
            default -> log.info(format, arguments);
        }
    }

    /** Libraries quote in their messages what they refuse, so no text is trusted. */
    private static Object[] inOneLine(Object[] arguments) {
        return Arrays.stream(arguments).map(each -> each instanceof String text ? ClientText.inOneLine(text) : each).toArray();
    }
}
