package org.lockstep.metrics;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.MessageFormatter;

/**
 * Writes the log lines that are also events, whatever the log's level. Like the log, the listener belongs to the whole
 * process. Thread-safe.
 */
@NullMarked
public final class Events {
    private static volatile @Nullable Listener listener;

    /** Must not block. */
    public interface Listener {
        void onEvent(EventTag tag, boolean isWarning, String text);
    }

    private Events() {}

    public static void setListener(@Nullable Listener value) {
        listener = value;
    }

    public static void info(Logger log, EventTag tag, String format, @Nullable Object... arguments) {
        log.info(format, arguments);
        publish(tag, false, format, arguments);
    }

    public static void warn(Logger log, EventTag tag, String format, @Nullable Object... arguments) {
        log.warn(format, arguments);
        publish(tag, true, format, arguments);
    }

    public static void error(Logger log, EventTag tag, String format, @Nullable Object... arguments) {
        log.error(format, arguments);
        publish(tag, true, format, arguments);
    }

    private static void publish(EventTag tag, boolean isWarning, String format, @Nullable Object[] arguments) {
        Listener current = listener;
        if (current != null) {
            current.onEvent(
                    tag,
                    isWarning,
                    MessageFormatter.arrayFormat(format, arguments).getMessage());
        }
    }
}
