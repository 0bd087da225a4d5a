package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.migration.LabHosts.Host;

/** Server 1 runs at a new IP address, while its name still leads to the old host, which refuses the port. */
@Tag("slow")
@Tag("root")
@Tag("release")
class StaleNameTest {
    private static final String REFUSED = "connects from another host";

    @Test
    void itServesUntilAnotherProcessAnswersAtTheName(@TempDir Path directory) throws Exception {
        try (LabHosts lab = new LabHosts(directory)) {
            Host old = lab.production.get(0);
            Host peer = lab.production.get(1);
            Host moved = lab.staging.get(0);
            Path names = Files.write(
                    directory.resolve("hosts"),
                    lab.production.stream()
                            .map(host -> host.address() + " zk" + host.id())
                            .toList());
            for (Host host : List.of(old, peer, lab.production.get(2), moved)) {
                host.options().jvmFlag("-Djdk.net.hosts.file=" + names).set("quorumListenOnAllIPs", "true");
                lab.production.forEach(listed -> host.list(listed.id(), "zk" + listed.id()));
            }
            LabHosts.start(lab.production);
            old.server().stop();
            old.copyDiskTo(moved);

            moved.server().launch();
            Await.until(
                    "server 1 serves or is refused",
                    () -> moved.server().isServing() || peer.server().log().contains(REFUSED));
            assertFalse(peer.server().log().contains(REFUSED), peer.server()::logTail);
            Await.view(moved.server(), "1,2,3");

            // Now the process at the new address is a clone.
            old.server().launch();
            Await.logged(moved.server(), "that server was found running at zk1");
            LabHosts.start(lab.production);
            Await.until(moved.server(), () -> !moved.server().isServing());
        }
    }
}
