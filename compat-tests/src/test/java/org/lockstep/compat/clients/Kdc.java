package org.lockstep.compat.clients;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.lockstep.wire.door.FreePorts;

/** A Kerberos realm of its own: MIT's key distribution centre on the loopback address. */
final class Kdc implements AutoCloseable {
    static final String REALM = "EXAMPLE.COM";

    final Path clientConfig;
    private final Path directory;
    private final Process process;

    Kdc(Path directory) throws Exception {
        this.directory = Files.createDirectories(directory);
        int port = FreePorts.next();
        clientConfig = Files.writeString(directory.resolve("krb5.conf"), """
            [libdefaults]
            default_realm = %s
            dns_lookup_kdc = false
            dns_lookup_realm = false
            dns_canonicalize_hostname = false
            rdns = false
            udp_preference_limit = 1
            [realms]
            %s = {
              kdc = 127.0.0.1:%d
            }
            """.formatted(REALM, REALM, port));
        Files.writeString(directory.resolve("kdc.conf"), """
            [logging]
            kdc = STDERR
            [realms]
            %s = {
              database_name = %s/principal
              key_stash_file = %s/stash
              acl_file = %s/acl
              kdc_listen = 127.0.0.1:%d
              kdc_tcp_listen = 127.0.0.1:%d
            }
            """.formatted(REALM, directory, directory, directory, port, port));
        run("kdb5_util", "create", "-s", "-r", REALM, "-P", "not a secret");
        process = command("krb5kdc", "-n").redirectOutput(directory.resolve("kdc.log").toFile()).start();
        Await.until("the KDC", () -> {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress("127.0.0.1", port));
                return true;
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    /** Makes a principal; returns a file with its key. */
    Path keyTab(String principal) throws Exception {
        Path file = directory.resolve(principal.replace('/', '-') + ".keytab");
        run("kadmin.local", "-r", REALM, "addprinc", "-randkey", principal);
        run("kadmin.local", "-r", REALM, "ktadd", "-k", file.toString(), principal);
        return file;
    }

    /** Tickets of this principal, and for it, last no longer from now on. */
    void limitTickets(String principal, Duration life) throws Exception {
        run("kadmin.local", "-r", REALM, "modprinc", "-maxlife", life.toSeconds() + "s", principal);
    }

    /** How often this principal has logged in. */
    long logins(String principal) throws IOException {
        return Files.readAllLines(directory.resolve("kdc.log")).stream()
                .filter(line -> line.contains("AS_REQ") && line.contains("ISSUE") && line.contains(principal + "@")).count();
    }

    /** The tools are where only root's path may lead. */
    private ProcessBuilder command(String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        Path sbin = Path.of("/usr/sbin", words[0]);
        line.set(0, Files.isExecutable(sbin) ? sbin.toString() : words[0]);
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().putAll(Map.of("KRB5_CONFIG", clientConfig.toString(), "KRB5_KDC_PROFILE",
                directory.resolve("kdc.conf").toString()));
        return builder;
    }

    private void run(String... words) throws Exception {
        Process started = command(words).start();
        String printed = new String(started.getInputStream().readAllBytes());
        if (started.waitFor() != 0) {
            throw new IOException(String.join(" ", words) + ": " + printed);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
