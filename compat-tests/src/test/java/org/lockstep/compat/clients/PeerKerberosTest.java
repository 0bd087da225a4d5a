package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;

/** Kerberos settings on which it depends whether servers meet, with a real KDC. */
@NullMarked
@Tag("slow")
class PeerKerberosTest {
    private static final String HOST = "zk.example.com";
    private static final String SECTION = """
            %s {
              com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="%s" principal="%s@%s";
            };
            """;

    @Tag("release")
    @ParameterizedTest
    @CsvSource({"APACHE, false", "LOCKSTEP, false", "LOCKSTEP, true"})
    void serversThatAreListedByAddressFormAnEnsembleUnderTheirCanonicalNames(
            Kind kind, boolean systemsLibrary, @TempDir Path directory) throws Exception {
        try (Kdc kdc = new Kdc(directory.resolve("kdc"))) {
            String principal = "zkquorum/" + HOST;
            Path keyTab = kdc.keyTab(principal);
            Path jaas = Files.writeString(
                    directory.resolve("jaas.conf"),
                    SECTION.formatted("QuorumServer", keyTab, principal, Kdc.REALM)
                            + SECTION.formatted("QuorumLearner", keyTab, principal, Kdc.REALM));
            Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 " + HOST + " localhost\n");
            EnsembleProcesses made = new EnsembleProcesses(
                    kind,
                    2,
                    Place.LOOPBACK,
                    directory,
                    options -> options.patient()
                            .heapMegabytes(192)
                            .jvmFlag("-XX:TieredStopAtLevel=1")
                            .jvmFlag("-Djava.security.auth.login.config=" + jaas)
                            .jvmFlag("-Djava.security.krb5.conf=" + kdc.clientConfig)
                            .jvmFlag("-Djdk.net.hosts.file=" + hosts)
                            .jvmFlag("-Dsun.security.jgss.native=" + systemsLibrary)
                            .jvmFlag("-Dzookeeper.kerberos.canonicalizeHostNames=true")
                            .environment(Map.of(
                                    "KRB5_CONFIG", kdc.clientConfig.toString(),
                                    "KRB5_KTNAME", keyTab.toString(),
                                    "KRB5_CLIENT_KTNAME", keyTab.toString(),
                                    "KRB5CCNAME", "MEMORY:server",
                                    "KRB5RCACHEDIR", directory.toString()))
                            .set("quorum.auth.enableSasl", "true")
                            .set("quorum.auth.learnerRequireSasl", "true")
                            .set("quorum.auth.serverRequireSasl", "true")
                            .set("quorum.auth.kerberos.servicePrincipal", "zkquorum/_HOST"));
            try (EnsembleProcesses ensemble = made.start()) {
                assertEquals(Set.of("leader", "follower"), Set.of(ensemble.mode(0), ensemble.mode(1)));
            }
        }
    }
}
