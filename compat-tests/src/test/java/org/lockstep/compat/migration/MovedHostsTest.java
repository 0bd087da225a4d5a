package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.migration.LabHosts.Host;

/** A server that is not at its listed address is no copy if its file names the real peers. */
@Tag("slow")
@Tag("root")
@Tag("release")
class MovedHostsTest {
    @TempDir
    Path directory;

    @Test
    void aServerRejoinsBehindNatAndFromAnAddressThatNobodyKnows() throws Exception {
        try (LabHosts lab = new LabHosts(directory)) {
            lab.startProduction();
            Host listed = lab.production.get(2);
            Host moved = lab.staging.get(2);
            List<Host> ensemble = List.of(lab.production.get(0), lab.production.get(1), moved);
            listed.copyDiskTo(moved);
            listed.server().stop();
            LabHosts.list(List.of(moved), lab.production);

            // Like a new pod whose name still leads to the old one: only its own connections work.
            moved.options().set("quorumListenOnAllIPs", "true");
            LabHosts.start(ensemble);
            moved.server().stop();

            listed.run("sysctl -w net.ipv4.ip_forward=1");
            listed.run("iptables-legacy -w -t nat -A PREROUTING -p tcp --dport 2888 -j DNAT --to " + moved.address());
            listed.run("iptables-legacy -w -t nat -A POSTROUTING -p tcp --dport 2888 -j MASQUERADE");
            moved.options().set("quorumListenOnAllIPs", "false");
            moved.list(3, "0.0.0.0");
            LabHosts.start(ensemble);
            assertTrue(moved.server().word("conf").contains("server.3=" + listed.address()));
            moved.server().stop();

            // Its own line has the private address, and only the others' connections work.
            moved.run("iptables-legacy -w -A OUTPUT -p tcp --dport 2888 -j REJECT");
            moved.list(3, moved.address());
            LabHosts.start(ensemble);
            Await.logged(moved.server(), "Connected to server 1 at " + listed.address());
        }
    }
}
