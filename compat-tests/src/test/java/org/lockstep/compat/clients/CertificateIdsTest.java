package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.providers.UnitProvider;

/** Who a client is by its certificate, where that is not just its subject. */
@Tag("slow")
class CertificateIdsTest {
    @TempDir
    Path directory;

    private static List<String> idsOf(ZooKeeper client) throws InterruptedException {
        return client.whoAmI().stream().filter(id -> !id.getAuthScheme().equals("ip"))
                .map(id -> id.getAuthScheme() + ":" + id.getUser()).toList();
    }

    private static ZooKeeper named(TlsServer server, String... uris) throws Exception {
        CertificateBuilder certificate = new CertificateBuilder().subject("CN=pod").ecp256();
        for (String uri : uris) {
            certificate.addSanUriName(uri);
        }
        return server.client(certificate.buildIssuedBy(server.keys.authority()));
    }

    @Test
    void byAnAlternativeNameOneOfWhichIsTheSuperUser() throws Exception {
        try (TlsServer server = new TlsServer(directory, "pem", options -> InProcessServer.embed(options).set("ssl.x509.clientCertIdType", "SAN")
                .set("ssl.x509.clientCertIdSanMatchRegex", "^spiffe://shop/")
                .set("ssl.x509.clientCertIdSanExtractRegex", "/([a-z]+)$")
                .set("ssl.x509.clientCertIdSanExtractMatcherGroupIndex", "1")
                .set("X509AuthenticationProvider.superUser", "root").set("ssl.clientAuth", "want"))) {
            ZooKeeper cart = named(server, "spiffe://elsewhere/root", "spiffe://shop/cart");
            cart.addAuthInfo("x509", new byte[0]);
            assertEquals(List.of("x509:cart"), idsOf(cart));
            cart.create("/cart", new byte[1], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);

            ZooKeeper ambiguous = named(server, "spiffe://shop/root", "spiffe://shop/cart");
            assertEquals(List.of("x509:CN=pod"), idsOf(ambiguous));
            assertThrows(KeeperException.NoAuthException.class, () -> ambiguous.getData("/cart", false, null));
            assertEquals(List.of(), idsOf(server.client((X509Bundle) null)));
            assertEquals(1, named(server, "spiffe://shop/root").setData("/cart", null, 0).getVersion());
        }
    }

    @Tag("release")
    @Test
    void byAProviderOfTheUsers() throws Exception {
        String jars = Stream.of(System.getProperty("java.class.path").split(":")).filter(jar -> jar.contains("/netty-"))
                .reduce(ProviderJars.directory(directory.resolve("lib-ext"), "3.9.7").toString(), (all, jar) -> all + ":" + jar);
        try (TlsServer server = new TlsServer(directory, "pem", options -> options.set("authProviderPath", jars)
                .set("authProvider.unit", UnitProvider.class.getName()).set("ssl.authProvider", "unit"))) {
            ZooKeeper ann = server.client(server.keys.client("CN=ann,OU=sales"));
            assertEquals(List.of("unit:OU=sales"), idsOf(ann));
            ann.create("/sales", new byte[1], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            assertEquals(1, server.client(server.keys.client("CN=bob,OU=sales")).getData("/sales", false, null).length);
            ZooKeeper eve = server.client(server.keys.client("CN=eve,OU=legal"));
            assertThrows(KeeperException.NoAuthException.class, () -> eve.getData("/sales", false, null));

            ZooKeeper nobody = server.client(server.clientConfig(server.keys.client("CN=nobody")), server.securePort,
                    new CountDownLatch(1));
            assertThrows(KeeperException.ConnectionLossException.class, () -> nobody.exists("/", false));
            assertEquals(0, nobody.getSessionId());
        }
    }

    @Test
    void aProviderThatIsNotThereIsNamedAtTheStart() {
        IOException refused = assertThrows(IOException.class,
                () -> new TlsServer(directory, "pem", options -> InProcessServer.embed(options).set("ssl.authProvider", "unit")).close());
        assertTrue(refused.getMessage().contains("ssl.authProvider=unit: no provider offers"), refused.getMessage());
    }
}
