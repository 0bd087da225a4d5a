package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.RevocationServer;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.servers.Command;
import org.lockstep.wire.door.FreePorts;

/** Whose certificate was revoked is not let in: by the list that it names, or by what its signer answers. */
@Tag("slow")
class TlsRevocationTest {
    @TempDir
    Path directory;

    private static String ask(TlsServer server, Path key) throws Exception {
        return server.openssl("srvr", "-cert", key.toString(), "-key", key.toString());
    }

    /** Tries again until the log has the reason, because the server limits the rate of these lines. */
    private static void assertRefused(TlsServer server, Path key, String reason) throws Exception {
        Await.until("a refusal with: " + reason, () -> {
            assertFalse(ask(server, key).contains("Mode: "));
            return server.process.logTail().contains(reason);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"OPENSSL", "JDK"})
    void revokedByAList(String provider) throws Exception {
        try (TlsServer server = new TlsServer(directory.resolve("server"), "pem",
                options -> options.set("ssl.crl", "true").set("ssl.sslProvider", provider))) {
            RevocationServer lists = RevocationServer.getInstance();
            lists.register(server.keys.authority());
            X509Bundle good = issue(server, lists, "CN=good");
            X509Bundle bad = issue(server, lists, "CN=bad");
            lists.revoke(bad, Instant.now());
            assertTrue(ask(server, server.keys.keyFile("good", good, "pem")).contains("Mode: standalone"));
            assertRefused(server, server.keys.keyFile("bad", bad, "pem"), "has been revoked");
            assertRefused(server, server.keys.keyFile("unknown", server.keys.client("CN=unknown"), "pem"),
                    "Could not determine revocation status");
            for (String version : List.of("-tls1_2", "-tls1_3")) {
                String session = directory.resolve("session" + version).toString();
                assertTrue(server.askAs(good, version, "-sess_out", session).contains("Mode: standalone"));
                assertFalse(server.openssl("srvr", version, "-sess_in", session).contains("Mode: "), "resumed, and not looked up");
            }
        }
    }

    private static X509Bundle issue(TlsServer server, RevocationServer lists, String subject) throws Exception {
        return new CertificateBuilder().subject(subject).ecp256()
                .addCrlDistributionPoint(lists.getCrlUri(server.keys.authority())).buildIssuedBy(server.keys.authority());
    }

    /** OpenSSL signs, and answers for what it has signed. */
    @Tag("release")
    @Test
    void revokedByItsSigner() throws Exception {
        try (TlsServer server = new TlsServer(directory.resolve("server"), "pem", options -> options.set("ssl.ocsp", "true"))) {
            int port = FreePorts.next();
            Path authority = server.keys.keyFile("authority", server.keys.authority(), "pem");
            Path good = issue(authority, "good", 4097, port);
            Path bad = issue(authority, "bad", 4098, port);
            Path index = Files.writeString(directory.resolve("index.txt"),
                    "V\t400101000000Z\t\t1001\tunknown\t/CN=good\nR\t400101000000Z\t250101000000Z\t1002\tunknown\t/CN=bad\n");
            Path log = directory.resolve("ocsp.log");
            Process signer = new ProcessBuilder("openssl", "ocsp", "-port", Integer.toString(port), "-index", index.toString(), "-CA",
                    authority.toString(), "-rsigner", authority.toString(), "-rkey", authority.toString())
                    .redirectErrorStream(true).redirectOutput(log.toFile()).start();
            try {
                // It is not to be tried by a connection: one without a question holds it up.
                Await.until("the signer", () -> Files.readString(log).contains("ACCEPT"));
                assertTrue(ask(server, good).contains("Mode: standalone"), () -> "see " + directory);
                assertRefused(server, bad, "has been revoked");
            } finally {
                signer.destroyForcibly().waitFor();
            }
        }
    }

    private Path issue(Path authority, String name, int serial, int port) throws Exception {
        Path extensions = Files.writeString(directory.resolve(name + ".ext"),
                "authorityInfoAccess=OCSP;URI:http://127.0.0.1:" + port + "\n");
        Path key = directory.resolve(name + ".key");
        Path request = directory.resolve(name + ".csr");
        Path certificate = directory.resolve(name + ".crt");
        Command.run("openssl", "req", "-newkey", "rsa:2048", "-nodes", "-keyout", key.toString(), "-out", request.toString(), "-subj",
                "/CN=" + name);
        Command.run("openssl", "x509", "-req", "-in", request.toString(), "-CA", authority.toString(), "-CAkey", authority.toString(),
                "-set_serial", Integer.toString(serial), "-days", "30", "-extfile", extensions.toString(), "-out",
                certificate.toString());
        return Files.writeString(directory.resolve(name + ".pem"), Files.readString(key) + Files.readString(certificate));
    }
}
