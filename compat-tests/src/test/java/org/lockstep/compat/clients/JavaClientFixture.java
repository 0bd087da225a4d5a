package org.lockstep.compat.clients;

import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An embedded server for each test class. Each test gets a client whose chroot is a new znode. */
abstract class JavaClientFixture {
    @RegisterExtension
    static final ServerExtension SERVER = ServerExtension.embedded();

    String root;
    ZooKeeper zk;

    @BeforeEach
    void connect() throws Exception {
        root = SERVER.newRoot("java");
        zk = SERVER.client(root, ServerExtension.SESSION_TIMEOUT_MILLIS);
    }
}
