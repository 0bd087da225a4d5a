package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;

/** Servers that prove to each other by SASL who they are, by a password and by a real Kerberos. */
@Tag("slow")
class PeerSaslTest {
    private static final Duration TICKET_LIFE = Duration.ofSeconds(4);

    @TempDir
    Path directory;
    private final List<ServerOptions> options = new ArrayList<>();

    private EnsembleProcesses ensemble(int size, String jaas, String... flags) throws Exception {
        Path file = Files.writeString(directory.resolve("jaas.conf"), jaas);
        return new EnsembleProcesses(size, directory, each -> {
            each.patient().heapMegabytes(192).jvmFlag("-XX:+UseSerialGC").jvmFlag("-XX:TieredStopAtLevel=1")
                    .jvmFlag("-Dio.netty.leakDetection.level=paranoid").jvmFlag("-Djava.security.auth.login.config=" + file)
                    .set("quorum.auth.enableSasl", "true");
            List.of(flags).forEach(each::jvmFlag);
            options.add(each);
        });
    }

    /** As docs/reference/security.md has it, from the middle of the second round on; then one server loses what it proves itself with. */
    @Tag("release")
    @Test
    void anEnsembleGoesOverToPasswordsWhileItServes() throws Exception {
        EnsembleProcesses made = ensemble(3, """
                QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_server="well kept"; };
                QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="server" password="well kept"; };
                """);
        options.forEach(InProcessServer::embed);
        options.subList(1, 3).forEach(each -> each.set("quorum.auth.learnerRequireSasl", "true"));
        try (EnsembleProcesses ensemble = made.start();
                AcknowledgedWrites writes = new AcknowledgedWrites(ensemble.connectString())) {
            writes.acrossRestarts(ensemble, Map.of("quorum.auth.learnerRequireSasl", "true"), 0);
            writes.acrossRestarts(ensemble, Map.of("quorum.auth.serverRequireSasl", "true"), 0);
            writes.acrossRestarts(ensemble, Map.of("quorum.auth.serverRequireSasl", "true"), 1);

            ensemble.server(2).stop();
            for (String key : List.of("enableSasl", "learnerRequireSasl", "serverRequireSasl")) {
                options.get(2).set("quorum.auth." + key, "false");
            }
            ensemble.server(2).launch();
            Await.logged(ensemble.server(0), "it claims to be server 3, but it has not authenticated with SASL");
            Await.logged(ensemble.server(0), "Cannot reach server 3 at 127.0.0.1");
            Await.logged(ensemble.server(0), "it does not accept SASL authentication: set quorum.auth.enableSasl=true there");
            Await.logged(ensemble.server(2), "refused this server: it claims to be server 3, but it has not authenticated with SASL");
            Await.logged(ensemble.server(2), "it tries to authenticate with SASL: set quorum.auth.enableSasl=true");
            writes.awaitMore();
            assertTrue(ensemble.server(0).word("srvr").matches("(?s).*members (1,2|2,1);.*"));
            assertFalse(ensemble.server(2).word("srvr").contains("(members "));
            writes.stop();
            assertEquals(List.of(), writes.missing(writes.client()), "acknowledged and not there");
            for (int i = 0; i < 3; i++) {
                String log = Files.readString(ensemble.server(i).logFile());
                assertFalse(log.contains("LEAK") || log.contains("well kept"), log);
            }
        }
    }

    @Test
    void principalsOfKerberosAreTheServersOfTheirHostsAlsoWhenTheirTicketsHaveRunOut() throws Exception {
        try (Kdc kdc = new Kdc(directory.resolve("kdc"))) {
            String section = """
                %s {
                  com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="%s" principal="%s@%s";
                };
                """;
            String server = "zkquorum/127.0.0.1";
            String stranger = "zkquorum/localhost";
            String check = section.formatted("QuorumServer", kdc.keyTab(server), server, Kdc.REALM);
            String jaas = check + section.formatted("QuorumLearner", kdc.keyTab("learner/127.0.0.1"), "learner/127.0.0.1", Kdc.REALM)
                    + section.formatted("Stranger", kdc.keyTab(stranger), stranger, Kdc.REALM);
            kdc.limitTickets("learner/127.0.0.1", TICKET_LIFE);
            try (EnsembleProcesses ensemble = ensemble(2, jaas, "-Djava.security.krb5.conf=" + kdc.clientConfig)) {
                for (ServerOptions each : options) {
                    each.set("quorum.auth.learnerRequireSasl", "true").set("quorum.auth.serverRequireSasl", "true");
                }
                options.get(1).set("quorum.auth.kerberos.servicePrincipal", "zkquorum/_HOST");
                options.get(1).set("quorum.auth.learner.saslLoginContext", "Stranger");
                ensemble.launch();
                Await.logged(ensemble.server(0), "principal " + stranger + "@" + Kdc.REALM + " does not match 127.0.0.1");
                Await.logged(ensemble.server(0), "Cannot reach server 2");
                assertFalse(ensemble.server(0).word("srvr").contains("(members "));
                ensemble.killAll();
                options.get(0).set("quorum.auth.kerberos.servicePrincipal", "zkquorum/_HOST");
                options.get(1).set("quorum.auth.learner.saslLoginContext", "QuorumLearner");
                ensemble.start();
                Await.view(ensemble.server(0), "1,2");
                linksAgainWithANewTicket(kdc, ensemble);
            }
        }
    }

    /** Server 2 comes back as a stranger, whose dials are refused: so the link is one that server 1 has proven itself on. */
    private void linksAgainWithANewTicket(Kdc kdc, EnsembleProcesses ensemble) throws Exception {
        ensemble.server(1).kill();
        Thread.sleep(TICKET_LIFE.plusSeconds(1).toMillis());
        long logins = kdc.logins("learner/127.0.0.1");
        options.get(1).set("quorum.auth.learner.saslLoginContext", "Stranger");
        Path log = ensemble.server(1).logFile();
        int before = Files.readString(log).length();
        ensemble.server(1).launch();
        Await.until("a new link", () -> Files.readString(log).substring(before).contains("Connected to server 1"));
        assertTrue(kdc.logins("learner/127.0.0.1") > logins);
    }
}
