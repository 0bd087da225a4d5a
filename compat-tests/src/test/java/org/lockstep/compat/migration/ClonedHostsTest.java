package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.ZkCli;
import org.lockstep.compat.migration.LabHosts.Host;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.ExitCode;

/** Production's disks are cloned to hosts that can reach it. */
@Tag("slow")
@Tag("root")
class ClonedHostsTest {
    @TempDir
    Path directory;

    private LabHosts lab;
    private Host original;
    private Host copy;

    @BeforeEach
    void createHosts() throws Exception {
        lab = new LabHosts(directory);
        original = lab.production.get(2);
        copy = lab.staging.get(2);
    }

    @AfterEach
    void close() {
        lab.close();
    }

    /** The disks come from the last release. */
    @Tag("release")
    @Test
    void theManualsProcedureGivesAnEnsembleThatNeverContactsTheOriginal() throws Exception {
        Release release = Release.latest();
        lab.production.forEach(host -> release.install(host.options()));
        lab.startProduction();
        zkCli(original, "create", "/old").assertOk("Created /old");
        LabHosts.list(lab.staging, lab.production);

        new ManualProcedure("tasks/clone-an-ensemble.md", "Clone an ensemble")
                .step(
                        "Install this release",
                        () -> lab.staging.forEach(host -> Release.installThisBuild(host.options())))
                .step("Replace every `server.N` line", () -> LabHosts.list(lab.staging, lab.staging))
                .step("Give each new server the copy", this::copyDisks)
                .step("Start the new servers", () -> {
                    original.server().stop(); // its seat is free
                    LabHosts.start(lab.staging);
                })
                .step(
                        "Check the membership",
                        () -> zkCli(copy, "config")
                                .assertOk("server.1=" + lab.staging.get(0).address() + LabHosts.PORTS + ":participant"))
                .follow();

        assertEachHasOnlyItsOwnWrites();
        for (Host clone : lab.staging) {
            for (Host host : lab.production) {
                assertFalse(clone.hasContacted(host), clone.server()::logTail);
            }
        }
        assertTrue(copy.hasContacted(lab.staging.get(0)));
    }

    @Tag("release")
    @Test
    void aMachineThatWasClonedWithItsConfigurationDoesNotLockTheOriginalOut() throws Exception {
        lab.startProduction();
        original.server().stop();
        original.copyDiskTo(copy);
        LabHosts.list(List.of(copy), lab.production);

        copy.options().set("electionPortBindRetry", "1");
        copy.server().launch();
        assertEquals(ExitCode.UNABLE_TO_BIND_QUORUM_PORT.value(), copy.server().awaitExit(ServerProcess.PATIENCE));
        assertFalse(copy.hasContacted(lab.production.get(0)));

        // Now it looks like a server behind NAT, and joins, as a ZooKeeper server would.
        copy.list(3, "0.0.0.0");
        copy.server().start();
        zkCli(copy, "create", "/acknowledged").assertOk("Created /acknowledged");
        LabHosts.start(lab.production);
        Await.logged(copy.server(), "that server was found running at " + original.address());
        Await.until(copy.server(), () -> !copy.server().isServing());
        zkCli(original, "ls", "/").assertOk("[acknowledged, zookeeper]");

        // ZooKeeper calls a server with a lower id back at its listed address, so such a copy never joins.
        copy.server().kill();
        Host first = lab.production.get(0);
        Host copyOfFirst = lab.staging.get(0);
        first.server().stop();
        first.copyDiskTo(copyOfFirst);
        LabHosts.list(List.of(copyOfFirst), lab.production);
        copyOfFirst.options().set("quorumListenOnAllIPs", "true");
        copyOfFirst.server().launch();
        for (Host host : lab.production.subList(1, 3)) {
            Await.logged(host.server(), "connects from another host than " + first.address());
        }
        original.server().stop();
        original.server().start();
        assertFalse(copyOfFirst.server().log().contains("Connected to server"));
    }

    private void copyDisks() throws Exception {
        for (int i = 0; i < 3; i++) {
            lab.production.get(i).copyDiskTo(lab.staging.get(i));
        }
    }

    private void assertEachHasOnlyItsOwnWrites() throws Exception {
        assertEquals(0, zkCli(copy, "delete", "/old").exitCode());
        zkCli(copy, "create", "/staging").assertOk("Created /staging");
        LabHosts.start(lab.production);
        zkCli(original, "create", "/production").assertOk("Created /production");
        zkCli(original, "ls", "/").assertOk("[old, production, zookeeper]");
        zkCli(copy, "ls", "/").assertOk("[staging, zookeeper]");
    }

    private static ZkCli.Result zkCli(Host host, String... command) throws Exception {
        return ZkCli.once(host.server().connectString(), command);
    }
}
