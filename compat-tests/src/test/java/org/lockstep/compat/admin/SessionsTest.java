package org.lockstep.compat.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.wire.BulkSession;
import org.lockstep.wire.door.FreePorts;

/** {@code lockstep sessions} and its page. The clients use one server, and the queries another. */
@Tag("slow")
class SessionsTest {
    private static final int TIMEOUT_MILLIS = 40_000;
    private static final Map<String, String> SUPER = Map.of("ZK_AUTH", "super:secret");
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private static final List<Integer> PORTS = new ArrayList<>();
    private static EnsembleProcesses ensemble;
    private static int port;

    private final List<ZooKeeper> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        String superDigest = DigestAuthenticationProvider.generateDigest("super:secret");
        ensemble = new EnsembleProcesses(3, directory, options -> {
            PORTS.add(FreePorts.next());
            options.heapMegabytes(192)
                    .adminPort(PORTS.get(PORTS.size() - 1))
                    .set("maxSessionTimeout", Integer.toString(BulkSession.TIMEOUT_MILLIS))
                    .jvmFlag("-Dzookeeper.DigestAuthenticationProvider.superDigest=" + superDigest);
        });
        ensemble.start();
        port = PORTS.get(0);
        AdminHttp.awaitListening(ensemble.server(0), port);
        Await.until(
                ensemble.server(0),
                () -> CommandResult.run(port, "sessions", "-o", "json").out().contains("\"missing\" : [ ]"));
    }

    @AfterAll
    static void stop() {
        ensemble.close();
    }

    @AfterEach
    void closeClients() throws Exception {
        for (ZooKeeper client : clients) {
            client.close();
        }
    }

    private ZooKeeper connect() throws Exception {
        ZooKeeper client = new ZooKeeper(ensemble.server(1).connectString(), TIMEOUT_MILLIS, event -> {});
        clients.add(client);
        client.exists("/", false);
        return client;
    }

    private static String id(ZooKeeper client) {
        return "0x" + Long.toHexString(client.getSessionId());
    }

    /** Returns once the server that is asked has the znode too. */
    private static String create(ZooKeeper client, String path, List<ACL> acl, CreateMode mode) throws Exception {
        String created = client.create(path, null, acl, mode);
        ZooKeeper other = new ZooKeeper(ensemble.server(0).connectString(), TIMEOUT_MILLIS, event -> {});
        other.sync("/");
        other.close();
        return created;
    }

    @Test
    void aLockLeadsToItsHolderAndThenToTheEndOfThatSession(@TempDir Path profile) throws Exception {
        ZooKeeper holder = connect();
        ZooKeeper waiter = connect();
        holder.addAuthInfo("digest", (MARKUP + ":password").getBytes(UTF_8));
        create(holder, "/lock", Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        String held = create(holder, "/lock/z" + MARKUP, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
        create(waiter, "/lock/a-", Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
        create(waiter, "/lock/forgotten", Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        waiter.exists(held, true);

        JsonNode rows = CommandResult.json(port, "sessions", "--path", "/lock").get("sessions");
        assertEquals(List.of(id(holder), id(waiter), "null"), rows.findValuesAsText("id"));
        assertEquals(List.of("connected", "connected", "not ephemeral"), rows.findValuesAsText("state"));
        assertEquals(List.of("0", "1"), rows.findValuesAsText("watches"));
        assertEquals(List.of("1", "1"), rows.findValuesAsText("ephemerals"));
        assertEquals(TIMEOUT_MILLIS, rows.at("/0/timeout_ms").asInt());
        String address = rows.at("/0/address").asText();
        assertTrue(ensemble.server(1).word("stat").contains(address + "["), address);
        // An earlier session may have had the same port.
        JsonNode ofAddress = CommandResult.json(port, "sessions", "--client", address);
        assertTrue(ofAddress.findValuesAsText("id").contains(id(holder)), ofAddress.toString());
        assertEquals(Set.of(address), Set.copyOf(ofAddress.findValuesAsText("address")));
        for (String lookup : List.of("--id=" + id(holder), "--id=" + holder.getSessionId(), "--path=" + held)) {
            assertEquals(
                    List.of(id(holder)),
                    CommandResult.json(port, "sessions", lookup).findValuesAsText("id"));
        }

        try (Browser browser = new Browser(profile)) {
            browser.open("http://127.0.0.1:" + port + "/znodes#/lock");
            browser.await("document.querySelector('#stat a') != null");
            browser.run("document.querySelector('#stat a').click()");
            browser.await("document.querySelector('#rows td:last-child')?.textContent == '" + held + "'");
            browser.run(
                    "document.getElementById('user').value = 'super'; document.getElementById('password').value = 'secret';"
                            + "document.querySelector('#sign button').click()");
            browser.await("document.querySelector('[data-title=User]')?.textContent == 'digest:" + MARKUP + "'");
            browser.assertFitsPhoneAndDesktop("lock");
            browser.run("document.querySelector('#rows a').click()");
            browser.await("document.querySelector('#details a')?.textContent == '" + held + "'");
            browser.run("document.querySelector('#details a').click()");
            browser.await("document.querySelector('#stat a')?.textContent == '" + id(holder) + "'");
            assertEquals(List.of(), browser.complaints);
        }

        holder.close();
        CommandResult closed = CommandResult.run(SUPER, port, "sessions", "--id", id(holder));
        assertTrue(closed.out().matches("(?s).*closed by its client at .*User +digest:<img.*"), closed.out());
        assertTrue(closed.out().contains(address), closed.out());
        String unknown = CommandResult.run(port, "sessions", "--id", "0x7").err();
        assertTrue(unknown.matches("(?s)No such session.* closed sessions back to .* no expired session.*"), unknown);
    }

    @Test
    void usersAndProtectedPathsAreHidden() throws Exception {
        ZooKeeper bob = connect();
        bob.addAuthInfo("digest", "bob:password".getBytes(UTF_8));
        create(bob, "/private", new ArrayList<>(Ids.CREATOR_ALL_ACL), CreateMode.PERSISTENT);
        create(bob, "/private/hidden-name", Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        create(bob, "/hidden-node", new ArrayList<>(Ids.CREATOR_ALL_ACL), CreateMode.EPHEMERAL);
        create(bob, "/public", Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

        for (Map<String, String> stranger : List.of(Map.<String, String>of(), Map.of("ZK_AUTH", "super:wrong"))) {
            String json = CommandResult.run(stranger, port, "sessions", "--id", id(bob), "-o", "json")
                    .out();
            assertTrue(json.contains("/public"), json);
            assertFalse(json.contains("hidden-") || json.contains("bob"), json);
            for (String path : List.of("/private", "/hidden-node")) {
                CommandResult refused = CommandResult.run(stranger, port, "sessions", "--path", path);
                assertEquals(new CommandResult(1, "", refused.err()), refused);
                assertTrue(refused.err().contains("password"), refused.err());
            }
        }
        String asBob = CommandResult.run(Map.of("ZK_AUTH", "bob:password"), port, "sessions", "--id", id(bob))
                .out();
        assertTrue(asBob.contains("/private/hidden-name") && !asBob.contains("digest:bob"), asBob);
        assertTrue(CommandResult.run(SUPER, port, "sessions").out().contains("digest:bob"));
    }

    /** A page of a thousand is larger than one message between servers. */
    @Tag("release")
    @Test
    void manySessionsComeInPages() throws Exception {
        int count = 1_500;
        for (int i = 0; i < count; i++) {
            new BulkSession(ensemble.addresses().get(2)).close();
        }
        Set<String> ids = new HashSet<>();
        int pages = 0;
        List<String> arguments = Arrays.asList("sessions", "--limit", "1000", "--after", Long.toString(Long.MIN_VALUE));
        for (boolean hasMore = true; hasMore; pages++) {
            JsonNode page = CommandResult.json(port, arguments.toArray(String[]::new));
            for (JsonNode session : page.get("sessions")) {
                assertTrue(ids.add(session.get("id").asText()));
                assertTrue(session.get("last_contact").isNumber(), session.toString());
            }
            hasMore = !page.get("next").isNull();
            arguments.set(4, page.get("next").asText());
        }
        assertEquals(List.of(2, count), List.of(pages, ids.size()));
    }
}
