package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.dist.ThreeHosts.ANYTHING;
import static org.lockstep.dist.ThreeHosts.between;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs secure-an-ensemble.md and the pages that continue it, while an application writes below {@code /app}. */
@Tag("slow")
@Tag("root")
@Tag("release")
class SecurityWalkThroughTest {
    private static final Pattern CLIENT_PROPERTIES = Pattern.compile("```properties\n([^`]+)\n```");
    private static final String BELOW_APP = "-Dparent=/app";

    private final ThreeHosts hosts = new ThreeHosts();

    @Test
    void theEnsembleIsSecuredAndNoClientLosesASessionOrAWrite(@TempDir Path directory) throws Exception {
        String page = ThreeHosts.page("tasks/secure-an-ensemble.md");
        String guide = ThreeHosts.page("getting-started/three-hosts.md");
        hosts.follow(between(guide, "Install and configure", "Write a znode"));
        hosts.step("printf 'create /app\\ncreate /app/config secret\\n' | bin/lockstep cli", ".*Created /app/config.*");

        hosts.call("export", "CLIENT_FLAGS=" + BELOW_APP);
        hosts.call("start_clients", "zk1:2181,zk2:2181,zk3:2181");
        hosts.follow(between(page, "Secure a running ensemble", "Move the clients"));
        hosts.call("stop_clients");

        Matcher properties = CLIENT_PROPERTIES.matcher(page.substring(page.indexOf("# Move the clients\n")));
        assertTrue(properties.find(), "The page lacks the client's properties");
        hosts.call("install", "-D", "-t", "/etc/app", "/home/zk1/ca/app.pem", "/home/zk1/ca/ca.pem");
        hosts.call(
                "export",
                "CLIENT_FLAGS=" + BELOW_APP + " -D" + properties.group(1).replace("\n", " -D"));
        hosts.call("start_clients", "zk1:2281,zk2:2281,zk3:2281");
        hosts.follow(properties.replaceFirst(""));
        hosts.follow(ThreeHosts.page("tasks/change-the-super-password.md"));
        hosts.follow(ThreeHosts.page("tasks/renew-certificates.md"));
        hosts.call("stop_clients");

        hosts.step("! bin/zkCli.sh -server zk1:2281 get /app/config", ".*Insufficient permission : /app/config.*");
        hosts.step("bin/lockstep cli --server zk1:2281 --password-file ~/ca/super.txt get /app/config", "secret");
        hosts.step("for host in zk1 zk2 zk3; do (: </dev/tcp/$host/2181) && exit 1; done; true", ANYTHING);
        hosts.step(
                "bin/lockstep doctor | grep ' TLS '",
                ".*\nok +TLS +the first to expire is the certificate CN=zk1 [^\n]*");
        hosts.run(directory);
    }
}
