package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** {@code enforce.auth.*} and {@code allowSaslFailedClients} mean what they mean to Apache ZooKeeper. */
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

    private ServerOptions options(String schemes, boolean mayFail) throws IOException {
        Path own = Files.createTempDirectory(directory, "server");
        Path jaas = Files.writeString(own.resolve("jaas.conf"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob=\"bobs\"; };");
        ServerOptions options = new ServerOptions(own).heapMegabytes(192).jvmFlag("-XX:TieredStopAtLevel=1")
                .jvmFlag("-Djava.security.auth.login.config=" + jaas).set("allowSaslFailedClients", Boolean.toString(mayFail))
                .set("authProvider.1", "org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
        return schemes == null ? options : options.set("enforce.auth.enabled", "true").set("enforce.auth.schemes", schemes);
    }

    /** The first error, with which the connection must end. */
    private static String outcome(ServerProcess server, byte[]... requests) throws IOException {
        try (RawClient client = new RawClient(server.host(), server.port())) {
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
