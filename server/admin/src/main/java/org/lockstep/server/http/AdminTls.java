package org.lockstep.server.http;

import io.netty.channel.Channel;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.config.AdminConfig;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.TlsConfig;
import org.lockstep.server.tls.ServerTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys of the admin server or of the metrics port. They change with their files, and when zoo.cfg is read again. */
final class AdminTls implements Consumer<Channel> {
    private static final Logger LOG = LoggerFactory.getLogger(AdminTls.class);
    private static final int LOOK_SECONDS = 10;

    private final Facts facts;
    private final Function<AdminConfig, TlsConfig> part;
    private final ServerTls keys;
    private final boolean takesPlainText;
    private TlsConfig config;

    /**
     * @param part picks the settings of this port
     * @param thread looks for changes
     * @throws ConfigException when the files do not give what a server needs
     */
    AdminTls(AdminConfig config, Function<AdminConfig, TlsConfig> part, boolean takesPlainText, Facts facts,
            ScheduledExecutorService thread) throws ConfigException {
        this.facts = facts;
        this.part = part;
        this.config = part.apply(config);
        this.takesPlainText = takesPlainText;
        this.keys = new ServerTls(this.config);
        LOG.info("HTTPS enabled, using {}", keys.provider());
        facts.watchExpiry(keys);
        thread.scheduleWithFixedDelay(this::look, LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
    }

    private void look() {
        TlsConfig now = facts.ask(server -> part.apply(server.config().admin()));
        if (now == null || now.equals(config)) {
            keys.look();
            return;
        }
        config = now;
        try {
            keys.renew(now);
        } catch (ConfigException e) {
            LOG.warn("Admin server TLS: reload failed, keeping the previous keys: {}", e.getMessage());
        }
    }

    @Override
    public void accept(Channel channel) {
        keys.addTo(channel, takesPlainText);
    }
}
