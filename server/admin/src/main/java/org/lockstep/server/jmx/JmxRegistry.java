package org.lockstep.server.jmx;

import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.config.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the JVM's beans as the server stands: names change with its role and with its clients. It looks every other second, on a
 * thread of its own, so that neither a view nor a client waits for a bean.
 */
public final class JmxRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(JmxRegistry.class);
    private static final int PAUSE_SECONDS = 2;

    private final Set<String> registered = new HashSet<>();
    private final Facts facts;
    private final ServerBeans source;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread made = new Thread(task, "lockstep-jmx");
        made.setDaemon(true);
        return made;
    });

    private List<Object> shown;

    /** @param change gives a setting that takes effect at once another value */
    public JmxRegistry(Facts facts, BiConsumer<Setting, Integer> change) {
        this.facts = facts;
        this.source = new ServerBeans(facts, change);
    }

    /** Looks as long as the process lives; not at once, since the first look loads 300 classes while the clients come back. */
    public void start() {
        thread.scheduleWithFixedDelay(this::look, PAUSE_SECONDS, PAUSE_SECONDS, TimeUnit.SECONDS);
    }

    private void look() {
        try {
            List<Object> fingerprint = facts.ask(ServerBeans::fingerprint);
            if (fingerprint != null && fingerprint.equals(shown)) {
                return;
            }
            MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
            ServerBeans.Standing standing = facts.ask(ServerBeans::standing);
            Map<String, Supplier<Bean<?>>> wanted = source.all(standing);
            for (String gone : registered.stream().filter(name -> !wanted.containsKey(name)).toList()) {
                registered.remove(gone);
                beans.unregisterMBean(new ObjectName(gone));
            }
            for (Map.Entry<String, Supplier<Bean<?>>> bean : wanted.entrySet()) {
                if (registered.add(bean.getKey())) {
                    beans.registerMBean(bean.getValue().get(), new ObjectName(bean.getKey()));
                }
            }
            shown = standing == null ? null : fingerprint;
        } catch (JMException | RuntimeException e) {
            LOG.warn("Cannot update the JMX beans", e);
        }
    }
}
