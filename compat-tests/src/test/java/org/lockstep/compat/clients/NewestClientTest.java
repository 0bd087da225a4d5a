package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.lockstep.compat.migration.ApacheVersions;

/** The Java client of the newest ZooKeeper, driven through its shell. */
@NullMarked
@Tag("slow")
class NewestClientTest {
    @RegisterExtension
    static final ServerExtension SERVER = ServerExtension.embedded();

    @Test
    void itWorksUnderAChrootAndKeepsItsSessionAcrossARestart() throws Exception {
        String root = SERVER.newRoot("newest");
        try (ZkCli cli = ZkCli.sessionWith(ApacheVersions.jars(ApacheVersions.NEWEST), SERVER.connectString() + root)) {
            assertTrue(cli.run("version").get(0).startsWith("ZooKeeper CLI version: " + ApacheVersions.NEWEST));
            cli.expect("create /a one", "Created /a");
            cli.expect("create -s -e /a/e- x", "Created /a/e-0000000000");
            cli.expect("create -c /container", "Created /container");
            cli.expect("create -t 100000 /ttl", "Created /ttl");
            cli.expect("create /a", "Node already exists: /a");
            cli.expect("getAllChildrenNumber /", "4");
            cli.run("addauth digest user:password");
            cli.expect("create /private secret auth::cdrwa", "Created /private");
            cli.expect("get -w /a", "one");
            cli.run("addWatch /ttl");

            SERVER.server().stop();
            SERVER.server().start();
            Await.until("the client is back", () -> SERVER.server().word("wchp").contains(root + "/a"));
            cli.run("sync /");

            cli.expect("ls /a", "[e-0000000000]");
            cli.expect("get /private", "secret");
            cli.run("set /a two");
            cli.awaitEvent("NodeDataChanged", "/a");
            cli.run("delete /ttl");
            cli.awaitEvent("NodeDeleted", "/ttl");
        }
    }
}
