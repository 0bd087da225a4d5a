package org.lockstep.server.process;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task at each SIGHUP, instead of ending the process. The JDK has signals in {@code sun.misc} only, which the compiler
 * warns of whoever names it; so nobody does.
 */
public final class Hangup {
    private static final Logger LOG = LoggerFactory.getLogger(Hangup.class);

    private Hangup() {}

    /** @param task is run on a thread of the JVM's, a new one for each signal; it may wait */
    public static void handle(Runnable task) {
        InvocationHandler toTask = (proxy, method, arguments) -> switch (method.getName()) {
            case "handle" -> {
                task.run();
                yield null;
            }
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> "SIGHUP";
        };
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object proxy = Proxy.newProxyInstance(handler.getClassLoader(), new Class<?>[] {handler}, toTask);
            Object hangup = signal.getConstructor(String.class).newInstance("HUP");
            Object before = signal.getMethod("handle", signal, handler).invoke(null, hangup, proxy);
            if (before == handler.getField("SIG_IGN").get(null)) { // the JVM leaves it so
                LOG.warn("SIGHUP is ignored, for example because of nohup, so configuration changes need a restart. Use "
                        + "zkServer.sh start to enable reloading");
            }
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            LOG.warn("Cannot install a SIGHUP handler ({}), so configuration changes need a restart", e.toString());
        }
    }
}
