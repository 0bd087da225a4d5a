package org.lockstep.server.http;

import com.codahale.metrics.MetricRegistry;
import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.Figures;
import org.lockstep.server.admin.Figures.Reading;
import org.lockstep.server.admin.JvmMetrics;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.AdminConfig;
import org.lockstep.server.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ZooKeeper's admin server and its page for Prometheus. Who cannot look at a server must not keep it from serving: a port that is
 * taken costs a warning.
 */
public final class AdminServer {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

    private final HttpPort http = new HttpPort();

    private AdminServer() {}

    /**
     * Opens what {@code config} asks for, as long as the process lives.
     *
     * @param facts where the server is asked
     * @param initialConfiguration the settings at the start, without secrets
     * @return the port of the admin server; empty if that is disabled or could not be opened
     */
    public static OptionalInt open(AdminConfig config, Facts facts, String initialConfiguration) {
        if (!config.enabled() && !config.metricsEnabled() && config.metricsHttps() == null) {
            return OptionalInt.empty();
        }
        AdminServer server = new AdminServer();
        OptionalInt port = config.enabled() ? server.openPages(config, facts, initialConfiguration) : OptionalInt.empty();
        server.openMetrics(config, facts);
        return port;
    }

    /** As in ZooKeeper, one port takes both HTTP and HTTPS if the two settings name the same. */
    private void openMetrics(AdminConfig config, Facts facts) {
        Function<Query, Answer> page = first(query -> metrics(query, facts, config.jvmMetrics()));
        AdminConfig.Https https = config.metricsHttps();
        boolean unified = false;
        if (https != null) {
            try {
                boolean samePort = config.metricsEnabled() && https.port() != 0 && https.port() == config.metricsPort();
                AdminTls tls = new AdminTls(config, AdminConfig::metricsTls, samePort, facts,
                        Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("lockstep-metrics-tls", true)));
                open("metricsProvider.httpsPort", List.of(config.metricsAddress()), https.port(), config.idleTimeoutMillis(), tls, page);
                unified = samePort;
            } catch (ConfigException e) {
                LOG.warn("{}. Metrics are not served over HTTPS", e.getMessage());
            }
        }
        if (config.metricsEnabled() && !unified) {
            open("metricsProvider.httpPort", List.of(config.metricsAddress()), config.metricsPort(), config.idleTimeoutMillis(),
                    null, page);
        }
    }

    private OptionalInt openPages(AdminConfig config, Facts facts, String initialConfiguration) {
        Timeline timeline = new Timeline(facts).start();
        Members members = new Members(facts, timeline);
        PeerQueries peers = new PeerQueries(facts);
        EventsPage events = new EventsPage(facts, peers);
        SessionsPage sessions = new SessionsPage(facts, peers, events);
        BackupToken token = new BackupToken(facts);
        List<Command> commands = new ArrayList<>(new ServerCommands(initialConfiguration).all(members::freeBytesOfOthers, token));
        commands.addAll(ClientCommands.ALL);
        commands.addAll(EnsembleCommands.ALL);
        commands.add(new Command(List.of("ensemble"), Command.Need.NOTHING, (asked, query) -> members.all(query, true)));
        try {
            return open("admin.serverPort", config.addresses(), config.port(), config.idleTimeoutMillis(),
                    config.tls() == null ? null
                            : new AdminTls(config, AdminConfig::tls, config.takesPlainText(), facts, timeline.thread()),
                    first(new CommandPages(facts, config.commandUrl(), commands)::answer, new HealthPages(facts)::answer, token::answer,
                            query -> Admission.answer(config, query),
                            new ZnodePages(facts)::answer, events::answer, sessions::answer, new Page(facts, timeline, members)::answer));
        } catch (ConfigException e) {
            LOG.warn("The admin server is not started: {}", e.getMessage());
            return OptionalInt.empty();
        }
    }

    private static Answer metrics(Query query, Facts facts, boolean ofJvm) {
        if (!query.path().equals("/metrics")) {
            return null;
        }
        MetricRegistry meters = facts.ask(ServerFacts::metrics);
        List<Reading> asked = meters == null ? null : facts.ask(self -> self.isServing() ? Figures.asked(self) : null);
        PrometheusText text = new PrometheusText(asked != null && Admission.mayListRoot(facts, query));
        text.metric("lockstep_serving", "gauge", "1 when this server accepts clients, otherwise 0; always present");
        text.sample("lockstep_serving", "", asked != null && Boolean.TRUE.equals(facts.ask(ServerFacts::isAvailable)) ? 1 : 0);
        if (meters != null) {
            text.add(asked == null ? List.of() : asked).add(Figures.metered(meters));
        }
        if (ofJvm) {
            JvmMetrics.collect(text);
        }
        return new Answer(200, PrometheusText.TYPE, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    @SafeVarargs
    private static Function<Query, Answer> first(Function<Query, Answer>... pages) {
        return query -> {
            for (Function<Query, Answer> page : pages) {
                Answer answer = page.apply(query);
                if (answer != null) {
                    return answer;
                }
            }
            return Answer.text(404, "not found\n");
        };
    }

    /** Returns the port if any of the addresses is open. If any free port will do, all get that of the first. */
    private OptionalInt open(String key, List<String> hosts, int port, int idleTimeoutMillis, Consumer<Channel> tls,
            Function<Query, Answer> pages) {
        OptionalInt bound = OptionalInt.empty();
        for (String host : hosts) {
            OptionalInt next = open(key, host, hosts.size() == 1, bound.orElse(port), idleTimeoutMillis, tls, pages);
            bound = bound.isPresent() ? bound : next;
        }
        return bound;
    }

    private OptionalInt open(String key, String host, boolean isOnlyAddress, int port, int idleTimeoutMillis, Consumer<Channel> tls,
            Function<Query, Answer> pages) {
        try {
            int bound = http.open(host, isOnlyAddress, port, idleTimeoutMillis, tls, uri -> uri.matches(".*/rest(ore)?(\\?.*)?"), pages);
            LOG.info("{}: listening on {}:{}", key, host, bound);
            return OptionalInt.of(bound);
        } catch (IOException e) {
            LOG.warn("{}: {}; the server runs without it. Stop the process that uses the port, or give each server on "
                    + "this machine its own {}",
                    key, e.getMessage(), key);
            return OptionalInt.empty();
        }
    }
}
