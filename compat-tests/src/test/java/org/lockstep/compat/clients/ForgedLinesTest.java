package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.wire.door.FreePorts;

/** Whatever is sent to any port of a server begins no line of its log or audit log, and no secret gets into either. */
@Tag("slow")
class ForgedLinesTest {
    private static final String FORGERY = "x\nFORGED\rFORGED\u2028FORGED\tFORGED\u202eFORGED";
    private static final Pattern FORGED = Pattern.compile(".*[\\v\\t\\p{Cf}]FORGED");
    private static final String PASSWORD = "open-sesame";
    /** The JDK quotes this field when it refuses it, before it has looked at any password. */
    private static final byte[] TOKEN = ("charset=\"" + FORGERY + "\",response=" + PASSWORD).getBytes(StandardCharsets.UTF_8);
    private static final int ADMIN_PORT = FreePorts.next();
    private static final int PEER_PORT = FreePorts.next();

    @TempDir
    static Path directory;
    private static TlsServer server;
    private static String digest;
    /** Of the log, by the tests before; the first one has the lines of the start, too. */
    private static int checkedChars;

    @BeforeAll
    static void start() throws Exception {
        digest = DigestAuthenticationProvider.generateDigest("super:" + PASSWORD);
        Path jaas = Files.writeString(directory.resolve("jaas.conf"), """
                Server { %1$s required user_bob="%2$s"; };
                QuorumServer { %1$s required user_server="%2$s"; };
                QuorumLearner { %1$s required username="server" password="%2$s"; };
                """.formatted("org.apache.zookeeper.server.auth.DigestLoginModule", PASSWORD));
        server = new TlsServer(directory, "p12", options -> options.logLevel("DEBUG").set("audit.enable", "true")
                .jvmFlag("-Djava.security.auth.login.config=" + jaas).set("DigestAuthenticationProvider.superDigest", digest)
                .jvmFlag("-Dzookeeper.SASLAuthenticationProvider.superPassword=" + PASSWORD)
                .set("admin.enableServer", "true").set("admin.serverPort", Integer.toString(ADMIN_PORT))
                .serverId(1).set("server.1", "127.0.0.1:" + PEER_PORT + ":" + FreePorts.next()).set("standaloneEnabled", "false")
                .set("initLimit", "10").set("syncLimit", "5").set("reconfigEnabled", "true").set("slowRequestMillis", "1")
                .jvmFlag("-Dio.netty.handler.ssl.noOpenSsl=true") // the JDK quotes what it refuses, BoringSSL does not
                .set("quorum.auth.enableSasl", "true"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void nothingIsForgedOrBetrayed() throws Exception {
        server.closeAll();
        String log = newLines();
        checkedChars += log.length();
        assertEquals(List.of(), FORGED.matcher(log).results().map(found -> found.group()).toList());
        for (String secret : List.of(PASSWORD, TlsKeys.PASSWORD, digest.substring("super:".length()))) {
            assertEquals(List.of(), log.lines().filter(line -> line.contains(secret)).toList());
        }
    }

    private static String newLines() throws IOException {
        return new String(Files.readAllBytes(server.process.logFile()), StandardCharsets.UTF_8).substring(checkedChars);
    }

    private static void awaitLine(String words) throws Exception {
        Await.until("a line with " + words, () -> newLines().contains(words));
    }

    private static RawClient session() throws IOException {
        RawClient client = new RawClient(server.process);
        client.handshake(30_000);
        return client;
    }

    private static void ask(RawClient client, int opcode, Record request) throws IOException {
        client.send(1, opcode, request);
        client.readReply();
    }

    private static void create(RawClient client, String path, String data) throws IOException {
        ask(client, OpCode.create, new CreateRequest(path, data.getBytes(), ZooDefs.Ids.OPEN_ACL_UNSAFE, 0));
    }

    private static void say(int port, byte[] bytes) throws IOException {
        try (RawClient client = new RawClient(server.process.host(), port)) {
            client.write(bytes);
            assertTrue(client.isClosedByServer());
        }
    }

    @Test
    void pathsUsersSchemesAndAcls() throws Exception {
        try (RawClient client = session()) {
            for (String user : List.of(FORGERY, "super")) {
                ask(client, OpCode.auth, new AuthPacket(0, "digest", (user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8)));
            }
            create(client, "/" + FORGERY, PASSWORD);
            ask(client, OpCode.reconfig, new ReconfigRequest("server.2=" + FORGERY, FORGERY, null, -1));
            // The third is a common mistake: the password where its digest should be.
            for (Id id : List.of(new Id(FORGERY, FORGERY), new Id("digest", digest), new Id("digest", "bob:" + PASSWORD),
                    new Id("auth", "bob:" + PASSWORD), new Id("digest", null), new Id("sasl", "last"))) {
                ask(client, OpCode.setACL, new SetACLRequest("/none", List.of(new ACL(ZooDefs.Perms.ALL, id)), -1));
            }
            ask(client, OpCode.auth, new AuthPacket(0, FORGERY, PASSWORD.getBytes()));
        }
        awaitLine("is not supported");
        awaitLine("acl=sasl:last:cdrwa");
    }

    /** Unicode's line separator is one that a node's name may have. */
    @Test
    void aQuota() throws Exception {
        String path = "/q\u2028FORGED\u202eFORGED";
        try (RawClient client = session()) {
            create(client, path, "");
            create(client, "/zookeeper/quota" + path, "");
            create(client, "/zookeeper/quota" + path + "/zookeeper_limits", "count=1,bytes=-1");
            create(client, "/zookeeper/quota" + path + "/zookeeper_stats", "count=0,bytes=0");
            create(client, path + "/more", "");
        }
        awaitLine("Quota exceeded");
    }

    @Test
    void theUserOfSasl() throws Exception {
        try (JaasClients sections = new JaasClients()) {
            sections.add("Client", "org.apache.zookeeper.server.auth.DigestLoginModule",
                    Map.of("username", FORGERY, "password", PASSWORD));
            ZKClientConfig config = new ZKClientConfig();
            config.setProperty("zookeeper.fips-mode", "false");
            config.setProperty("zookeeper.sasl.client", "true");
            server.client(config, server.process.port(), new CountDownLatch(1));
            awaitLine("cannot acquire password for x");
        }
    }

    @Test
    void aTokenOfSasl() throws Exception {
        try (RawClient client = session()) {
            ask(client, OpCode.sasl, new GetSASLRequest(new byte[0]));
            ask(client, OpCode.sasl, new GetSASLRequest(TOKEN));
        }
        awaitLine("failed during SASL");
    }

    @Test
    void aTokenAtThePortForServers() throws Exception {
        byte token = 2;
        byte[] proof = ByteBuffer.allocate(18 + TOKEN.length).put("LOCKSASL".getBytes()).put(token).putInt(0)
                .put(token).putInt(TOKEN.length).put(TOKEN).array();
        Await.until("a line about the proof", () -> { // a slow server gives up before it has read the token
            say(PEER_PORT, proof);
            return newLines().contains("SASL authentication failed");
        });
    }

    @Test
    void subjectsOfCertificates() throws Exception {
        String subject = "CN=\"" + FORGERY + "\"";
        server.client(server.keys.client(subject)).create("/certified", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        awaitLine("znode=/certified");
        Path unknown = server.keys.keyFile("unknown", new TlsKeys(directory.resolve("strangers")).client(subject), "pem");
        server.openssl("srvr", "-cert", unknown.toString(), "-key", unknown.toString());
        awaitLine("TLS handshake failed");
    }

    @Test
    void theNameOfTheServerInAHandshake() throws Exception {
        server.openssl("srvr", "-servername", "x\nFORGED");
        awaitLine("TLS handshake failed: Illegal server name");
    }

    @Test
    void wordsAndHttp() throws Exception {
        for (String word : List.of("ruok" + FORGERY, FORGERY)) {
            say(server.process.port(), word.getBytes(StandardCharsets.UTF_8));
        }
        awaitLine("is out of range");
        AdminHttp.awaitListening(server.process, ADMIN_PORT);
        String text = URLEncoder.encode(FORGERY, StandardCharsets.UTF_8);
        for (String page : List.of("/", "/commands/", "/page/znode?path=/", "/page/status?after=", "/commands/stmk?traceMask=",
                "/commands/snapshot?after=", "/commands/restore?")) {
            AdminHttp.get(ADMIN_PORT, page + text, "Authorization", "digest super:" + PASSWORD);
        }
    }
}
