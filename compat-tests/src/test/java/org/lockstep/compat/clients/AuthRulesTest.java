package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.SaslClientCallbackHandler;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** {@code enforce.auth.*}, {@code allowSaslFailedClients} and the name {@code super} mean what they mean to Apache ZooKeeper. */
@Tag("slow")
class AuthRulesTest {
    private static final byte[] READ = RawClient.request(1, OpCode.exists, new ExistsRequest("/", false));
    private static final byte[] DIGEST = RawClient.request(-4, OpCode.auth, new AuthPacket(0, "digest", "bob:his".getBytes()));
    private static final byte[] SASL = RawClient.request(2, OpCode.sasl, new GetSASLRequest(new byte[0]));
    private static final byte[] BAD_SASL = RawClient.request(2, OpCode.sasl, new GetSASLRequest("nonsense".getBytes()));

    @TempDir
    Path directory;

    /** Answers to three clients that read: without a proof; after a digest; after a failure of SASL and a digest. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                        | true  | served, served, served
            digest      | true  | -124, served, served
            digest      | false | -124, served, -115
            digest,sasl | true  | -124, served, -124
            """)
    void whoIsServed(String schemes, boolean mayFail, String expected) throws Exception {
        try (ServerProcess apache = new ApacheProcess(options(schemes, mayFail));
                ServerProcess lockstep = new LockstepProcess(options(schemes, mayFail))) {
            apache.launch();
            lockstep.launch();
            for (ServerProcess server : List.of(apache, lockstep)) {
                server.awaitServing(Await.LIMIT);
                assertEquals(expected, String.join(", ", outcome(server, READ), outcome(server, DIGEST, READ),
                        outcome(server, SASL, BAD_SASL, DIGEST, READ)), server.name());
            }
        }
    }

    @Test
    void theNameSuperStandsForEverySaslUserAndNobodyElse() throws Exception {
        try (ServerProcess apache = new ApacheProcess(options(null, false)).start();
                ServerProcess lockstep = new LockstepProcess(options(null, false)).start()) {
            for (ServerProcess server : List.of(apache, lockstep)) {
                try (RawClient client = new RawClient(server)) {
                    client.handshake(40_000);
                    proveSuper(client);
                    assertEquals(Code.OK, readNodeOf(new Id("sasl", "bob"), client), server.name());
                    assertEquals(Code.NOAUTH, readNodeOf(new Id("digest", "bob:x"), client), server.name());
                }
            }
        }
    }

    static void proveSuper(RawClient client) throws IOException {
        SaslClient sasl = Sasl.createSaslClient(new String[] {"DIGEST-MD5"}, "super", "zookeeper", "zk-sasl-md5", null,
                new SaslClientCallbackHandler("its", "Client"));
        for (byte[] token = {}; !sasl.isComplete(); ) {
            client.send(1, OpCode.sasl, new GetSASLRequest(token));
            token = sasl.evaluateChallenge(client.readReply(new SetSASLResponse()).getToken());
        }
    }

    private static Code readNodeOf(Id owner, RawClient client) throws IOException {
        String path = "/" + owner.getScheme();
        client.send(2, OpCode.create, new CreateRequest(path, null, List.of(new ACL(Perms.ALL, owner)), 0));
        assertEquals(0, client.readReply().getErr());
        client.send(3, OpCode.getData, new GetDataRequest(path, false));
        return Code.get(client.readReply().getErr());
    }

    private ServerOptions options(String schemes, boolean mayFail) throws IOException {
        Path own = Files.createTempDirectory(directory, "server");
        Path jaas = Files.writeString(own.resolve("jaas.conf"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_super=\"its\"; };");
        ServerOptions options = InProcessServer.embed(new ServerOptions(own)).heapMegabytes(192).jvmFlag("-XX:TieredStopAtLevel=1")
                .jvmFlag("-Dzookeeper.fips-mode=false") // or ZooKeeper offers no DIGEST-MD5
                .jvmFlag("-Djava.security.auth.login.config=" + jaas).set("allowSaslFailedClients", Boolean.toString(mayFail))
                .set("authProvider.1", "org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
        return schemes == null ? options : options.set("enforce.auth.enabled", "true").set("enforce.auth.schemes", schemes);
    }

    /** The first error, with which the connection must end. */
    private static String outcome(ServerProcess server, byte[]... requests) throws IOException {
        try (RawClient client = new RawClient(server)) {
            client.handshake(40_000);
            for (byte[] request : requests) {
                client.write(request);
                int err = client.readReply().getErr();
                if (err != 0) {
                    return err + (client.isClosedByServer() ? "" : " and still open");
                }
            }
            return "served";
        }
    }
}
