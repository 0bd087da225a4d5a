package org.lockstep.server.handover;

import java.lang.reflect.InvocationTargetException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the JVM's management agent late. The JVM would bind the remote JMX port before {@code main}, while the old
 * process still has it. So {@code zkServer.sh} gives the new process those properties with a prefix.
 */
@NullMarked
public final class DeferredJmx {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredJmx.class);
    private static final String PREFIX = "lockstep.deferred.";

    private DeferredJmx() {}

    public static void start() {
        List<String> names = System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith(PREFIX + "com.sun.management."))
                .toList();
        if (names.isEmpty()) {
            return;
        }
        names.forEach(name -> System.setProperty(name.substring(PREFIX.length()), System.getProperty(name)));
        try {
            Class.forName("jdk.internal.agent.Agent").getMethod("startAgent").invoke(null);
        } catch (ReflectiveOperationException e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            LOG.warn("Remote JMX is unavailable until the next ordinary restart: {}", String.valueOf(cause));
        }
    }
}
