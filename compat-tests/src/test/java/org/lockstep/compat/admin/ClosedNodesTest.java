package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.management.Attribute;
import javax.management.MBeanAttributeInfo;
import javax.management.ObjectName;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** No HTTP route shows a caller without a password what a client without one could not read. Words and JMX show what ZooKeeper's do. */
@Tag("slow")
class ClosedNodesTest {
    private static final Pattern LINK = Pattern.compile("href=\"([^\"]+)\"");
    private static final List<String> WORDS = List.of("ruok", "isro", "gtmk", "envi", "srvr", "stat", "cons", "mntr", "conf", "dirs",
            "dump", "wchs", "wchc", "wchp", "crst", "srst");
    private static final String VALUE = "planted-value";
    private static final String NAME = "unguessed";
    private static final String OWNER = "digest owner:secret";

    @TempDir
    Path directory;
    private final int port = FreePorts.next();
    private final int metricsPort = FreePorts.next();
    private final int jmxPort = FreePorts.next();

    private ServerOptions options(String name) throws Exception {
        ServerOptions options = new ServerOptions(Files.createDirectory(directory.resolve(name))).heapMegabytes(256)
                .set("4lw.commands.whitelist", "*");
        Jmx.flags(jmxPort).forEach(options::jvmFlag);
        return options;
    }

    /** A value, an ephemeral and a watch, below a znode that only its owner may list. */
    private static ZooKeeper plant(ServerProcess server) throws Exception {
        ZooKeeper owner = new ZooKeeper(server.connectString(), 30_000, event -> { });
        owner.addAuthInfo("digest", "owner:secret".getBytes());
        owner.create("/vault", VALUE.getBytes(), ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        owner.create("/vault/unguessed", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        owner.create("/vault/unguessed/open", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        owner.create("/public", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        owner.exists("/vault/unguessed", true);
        return owner;
    }

    @Test
    void noRouteShowsWhatIsInOrBelowAClosedNode() throws Exception {
        List<String> namedByZooKeeper;
        try (ServerProcess apache = new ApacheProcess(options("apache")).start()) {
            ZooKeeper owner = plant(apache);
            namedByZooKeeper = containing(wordsAndBeans(apache), NAME);
            owner.close();
        }
        ServerOptions options = options("lockstep").set("admin.enableServer", "true")
                .set("admin.serverPort", Integer.toString(port)).set("metricsProvider.httpPort", Integer.toString(metricsPort))
                .set("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider");
        try (ServerProcess server = new LockstepProcess(options).start()) {
            AdminHttp.awaitListening(server, port);
            AdminHttp.awaitListening(server, metricsPort);
            ZooKeeper owner = plant(server);
            try {
                Map<String, String> answers = pages(owner);
                assertEquals(List.of(), containing(answers, NAME));
                answers.putAll(wordsAndBeans(server));
                assertEquals(List.of("JMX EphemeralNodes", "dump", "wchc", "wchp"), namedByZooKeeper);
                assertEquals(namedByZooKeeper, containing(answers, NAME));
                String hash = owner.getACL("/vault", null).get(0).getId().getId().substring("owner:".length());
                Base64.Encoder base64 = Base64.getEncoder();
                for (String secret : List.of(VALUE, base64.encodeToString(VALUE.getBytes()), hash,
                        base64.encodeToString(owner.getSessionPasswd()), HexFormat.of().formatHex(owner.getSessionPasswd()))) {
                    assertEquals(List.of(), containing(answers, secret), secret);
                }

                String dump = page(owner, "/commands/dump");
                assertTrue(dump.contains("\"/vault/***\"") && dump.contains("\"/public\""), dump);
                for (String command : List.of("dump", "watches", "watches_by_path", "snapshot")) {
                    assertTrue(page(owner, "/commands/" + command, "Authorization", OWNER).contains(NAME), command);
                }
                assertTrue(page(owner, "/commands/top").contains("\"/vault\""));
                assertTrue(page(owner, "/commands/top", "Authorization", OWNER).contains("/unguessed/open"));
                assertTrue(AdminHttp.JSON.readTree(page(owner, "/page/znode?path=/vault")).get("stat").isNull());
            } finally {
                owner.close();
            }
        }
    }

    private static List<String> containing(Map<String, String> answers, String text) {
        return answers.keySet().stream().filter(asked -> answers.get(asked).contains(text)).toList();
    }

    /** Every route, without a password and with a wrong one. */
    private Map<String, String> pages(ZooKeeper owner) throws Exception {
        List<String> pages = new ArrayList<>(List.of("/", "/znodes", "/health/live", "/health/ready", "/page/status",
                "/page/znode?path=/", "/page/znode?path=/vault", "/commands/snapshot?form=state", "/commands/snapshot?after=0.-1.0",
                "/commands/snapshot?after=1.-1.0"));
        LINK.matcher(page(owner, "/commands")).results().forEach(link -> pages.add(link.group(1)));
        assertTrue(pages.containsAll(List.of("/commands/ensemble", "/commands/snapshot", "/commands/dump")), pages::toString);
        Map<String, String> answers = new TreeMap<>(Map.of("/metrics", AdminHttp.get(metricsPort, "/metrics").body()));
        for (String path : pages) {
            answers.put(path, page(owner, path) + page(owner, path, "Authorization", "digest owner:wrong"));
        }
        return answers;
    }

    private Map<String, String> wordsAndBeans(ServerProcess server) throws Exception {
        Map<String, String> answers = new TreeMap<>();
        for (String word : WORDS) {
            answers.put(word, server.word(word));
        }
        try (Jmx jmx = new Jmx(jmxPort)) {
            jmx.await(server, "0xN");
            for (ObjectName bean : jmx.all().values()) {
                String[] names = Arrays.stream(jmx.beans().getMBeanInfo(bean).getAttributes()).map(MBeanAttributeInfo::getName)
                        .toArray(String[]::new);
                for (Attribute attribute : jmx.beans().getAttributes(bean, names).asList()) {
                    answers.merge("JMX " + attribute.getName(), Arrays.deepToString(new Object[] {attribute.getValue()}), String::concat);
                }
            }
        }
        return answers;
    }

    /** The owner keeps the node among the busiest, however long the test takes. */
    private String page(ZooKeeper owner, String path, String... headers) throws Exception {
        HttpResponse<String> response;
        do { // the previous download may not be closed yet
            owner.getData("/vault/unguessed/open", false, null);
            response = AdminHttp.get(port, path, headers);
        } while (response.statusCode() == 429);
        return response.body();
    }
}
