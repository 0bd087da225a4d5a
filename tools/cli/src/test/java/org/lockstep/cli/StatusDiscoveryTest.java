package org.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.FreePorts;

/** How status finds three real servers. Unless a test says otherwise, they allow no four-letter word but srvr. */
@Tag("slow")
class StatusDiscoveryTest {
    private static final String HEALTHY = "3 of 3 voters are serving: one server may be restarted.\n";
    private static final String TRUST_STORE = "zookeeper.ssl.trustStore.location";
    private static final List<String> FIRST_DOWN = List.of("1 down", "2 serving", "3 serving");

    @TempDir
    private Path directory;

    private final Map<Integer, LockstepServer> servers = new HashMap<>();
    private final Map<Integer, Properties> settings = new HashMap<>();
    private final int[] ports = {0, FreePorts.next(), FreePorts.next(), FreePorts.next()};

    private record Result(int code, String out, String err) {
        /** The id and the mode of each row, with "serving" for the leader and the followers. */
        List<String> rows() {
            return out.lines()
                    .filter(line -> line.matches("[-0-9] {3}.*"))
                    .map(line -> line.split(" +"))
                    .map(cells -> cells[0] + " " + cells[2].replaceFirst("leader|follower", "serving"))
                    .toList();
        }
    }

    @AfterEach
    void stopServers() {
        servers.values().forEach(LockstepServer::close);
        System.clearProperty(TRUST_STORE);
    }

    @Test
    void linesWithClientPorts() throws Exception {
        start(id -> "127.0.0.1", id -> ";127.0.0.1:" + ports[id], id -> Map.of());
        assertHealthy("--server", address(2));
        assertHealthy(address(2));
        assertHealthy("--server", "localhost:" + ports[1] + "," + address(1));

        Path conf = Files.createDirectory(directory.resolve("conf"));
        Files.writeString(conf.resolve("zoo_sample.cfg"), "clientPort=" + ports[1]);
        assertHealthy("--config", conf.toString());
        Path stale = Files.writeString(directory.resolve("stale.cfg"), line(1) + line(2));
        assertTrue(assertHealthy(stale.toString()).err().contains("lists 2 voters, but the ensemble has 3"));

        servers.remove(1).close();
        assertEquals(1, awaitRows(FIRST_DOWN, address(2)).code());
        assertEquals(1, awaitRows(FIRST_DOWN, address(2) + "," + address(3)).code());

        // What zkEnsemble.sh leaves in the installation. The sample names only the server that is down.
        Path trial = Files.createDirectories(directory.resolve("ensemble-data/2/data"))
                .getParent();
        Files.writeString(trial.resolve("zoo.cfg"), line(1) + line(2) + line(3));
        Files.writeString(
                trial.resolve("data/zookeeper_server.pid"),
                ProcessHandle.current().pid() + "\n");
        awaitRows(FIRST_DOWN, "--config", conf.toString());

        reload(2, Map.of("enforce.auth.enabled", "true", "enforce.auth.schemes", "digest"));
        Result refused = awaitRows(List.of("- serving"), address(2));
        assertEquals(1, refused.code(), refused.toString());
        assertTrue(refused.out().contains("could not be listed"), refused.toString());
        assertTrue(refused.err().contains("add conf to 4lw.commands.whitelist"), refused.toString());
        assertTrue(status("-o", "json", address(2)).out().contains("\"complete\": false"));

        reload(2, Map.of("4lw.commands.whitelist", "conf"));
        awaitRows(FIRST_DOWN, address(2));
    }

    @Test
    void linesWithoutClientPortsOnSeveralHosts() throws Exception {
        ports[2] = ports[1];
        start(
                id -> "127.0.0." + id,
                id -> "",
                id -> Map.of("clientPort", "" + ports[id], "clientPortAddress", "127.0.0." + id));
        Result guessed = awaitRows(List.of("1 serving", "2 serving", "3 unchecked"), address(1));
        assertEquals(1, guessed.code());
        assertTrue(guessed.out().contains("2 of 3 voters are serving, and 1 could not be checked"), guessed.out());
        assertTrue(guessed.err().contains("cannot check server 3: "), guessed.err());
        assertHealthy(address(1) + ",127.0.0.3:" + ports[3]);

        servers.remove(2).close();
        awaitRows(List.of("1 serving", "2 down", "3 unchecked"), address(1));
    }

    @Tag("release")
    @Test
    void linesWithoutClientPortsOnOneHost() throws Exception {
        start(
                id -> "127.0.0.1",
                id -> "",
                id -> Map.of("clientPort", "" + ports[id], "clientPortAddress", "127.0.0.1"));
        Path file = Files.writeString(
                directory.resolve("zoo.cfg"), "clientPort=" + ports[2] + "\n" + line(1) + line(2) + line(3));
        for (String target : List.of(address(2), file.toString())) {
            Result one = awaitRows(List.of("1 unchecked", "2 serving", "3 unchecked"), target);
            assertEquals(1, one.code());
            assertTrue(one.err().contains("end its server.N line with ;PORT"), one.err());
        }
        assertHealthy(address(3) + "," + address(1) + "," + address(2));
    }

    @Tag("release")
    @Test
    void anUnlistedServerOfAnotherEnsemble() throws Exception {
        start(id -> "127.0.0.1", id -> ";127.0.0.1:" + ports[id], id -> Map.of());
        String stranger = "127.0.0.1:" + FreePorts.next();
        Path data = Files.createDirectory(directory.resolve("data7"));
        Files.writeString(data.resolve("myid"), "7");
        Properties own = new Properties();
        own.putAll(Map.of("dataDir", data.toString(), "standaloneEnabled", "false", "bootstrap.wait", "0"));
        own.setProperty("server.7", "127.0.0.1:" + FreePorts.next() + ":1;" + stranger);
        servers.put(7, LockstepServer.start(ServerConfig.of(own), (what, cause) -> {}));

        Result result =
                awaitRows(List.of("1 serving", "2 serving", "3 serving", "- serving"), address(1) + "," + stranger);
        assertEquals(1, result.code());
        assertTrue(result.out().contains("Not in the membership: " + stranger + ". Check the addresses"), result.out());
        assertTrue(result.out().contains("If they were one ensemble before disks were restored"), result.out());
        assertTrue(result.out().contains("3 of 3 voters are serving"), result.out());
    }

    @Tag("release")
    @Test
    void portsThatAcceptOnlyTls() throws Exception {
        String store = directory.resolve("store.p12").toString();
        List<String> keytool = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        keytool.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=localhost", "-ext", "san=ip:127.0.0.1"));
        keytool.addAll(List.of("-keystore", store, "-storepass", "secret"));
        assertEquals(0, new ProcessBuilder(keytool).start().waitFor());
        Map<String, String> tls =
                Map.of("ssl.keyStore.location", store, "ssl.keyStore.password", "secret", "ssl.clientAuth", "none");
        byte[] certificate = KeyStore.getInstance(new File(store), "secret".toCharArray())
                .getCertificate("mykey")
                .getEncoded();
        String pem = "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(certificate)
                + "\n-----END CERTIFICATE-----\n";
        System.setProperty(
                TRUST_STORE,
                Files.writeString(directory.resolve("trusted.pem"), pem).toString());
        start(id -> "127.0.0.1", id -> ";;127.0.0.1:" + ports[id], id -> tls);
        assertHealthy("--server", address(1));

        System.clearProperty(TRUST_STORE);
        Result untrusted = awaitRows(List.of("- unchecked"), address(1));
        assertEquals(2, untrusted.code());
        assertTrue(untrusted.err().contains("ZK_CLIENT_CONFIG"), untrusted.err());
    }

    private void start(IntFunction<String> host, IntFunction<String> suffix, IntFunction<Map<String, String>> own)
            throws Exception {
        Properties shared = new Properties();
        shared.putAll(Map.of("fsyncPolicy", "no-sync", "admin.enableServer", "false"));
        for (int id = 1; id <= 3; id++) {
            shared.setProperty("server." + id, host.apply(id) + ":" + FreePorts.next() + ":1" + suffix.apply(id));
        }
        List<String> addresses = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            Path data = Files.createDirectory(directory.resolve("data" + id));
            Files.writeString(data.resolve("myid"), "" + id);
            Properties all = (Properties) shared.clone();
            all.putAll(own.apply(id));
            all.setProperty("dataDir", data.toString());
            settings.put(id, all);
            servers.put(id, LockstepServer.start(ServerConfig.of(all), (what, cause) -> {}));
            addresses.add(host.apply(id) + ":" + ports[id]);
        }
        assertHealthy(String.join(",", addresses));
    }

    private void reload(int id, Map<String, String> changes) throws Exception {
        settings.get(id).putAll(changes);
        servers.get(id).reload(ServerConfig.of(settings.get(id)));
    }

    private String address(int id) {
        return "127.0.0.1:" + ports[id];
    }

    private String line(int id) {
        return "server." + id + "=" + settings.get(id).getProperty("server." + id) + "\n";
    }

    private static Result assertHealthy(String... arguments) throws InterruptedException {
        Result result = await(each -> each.out().endsWith(HEALTHY), arguments);
        assertEquals(List.of("1 serving", "2 serving", "3 serving"), result.rows(), result.toString());
        assertEquals(0, result.code());
        return result;
    }

    private static Result awaitRows(List<String> rows, String... arguments) throws InterruptedException {
        return await(result -> result.rows().equals(rows), arguments);
    }

    private static Result status(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Lockstep.commandLine("status", "status")
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new Result(code, out.toString(), err.toString());
    }

    /** Repeats the command, because a busy machine can change the view at any time. */
    private static Result await(Predicate<Result> expected, String... arguments) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
        while (true) {
            Result result = status(arguments);
            if (expected.test(result)) {
                return result;
            }
            assertTrue(System.nanoTime() < deadline, result.toString());
            Thread.sleep(50);
        }
    }
}
