package org.lockstep.compat.clients;

import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An embedded server for each test class. Each test gets new clients, and a znode of its own to work below. */
abstract class CuratorFixture {
    static final int CLIENTS = 3;

    @RegisterExtension
    static final ServerExtension SERVER = ServerExtension.embedded();

    String root;
    /** Below {@link #root}, and not created yet. */
    String path;

    final List<CuratorFramework> clients = new ArrayList<>();

    @BeforeEach
    void connectClients() throws Exception {
        root = SERVER.newRoot("curator");
        path = root + "/recipe";
        while (clients.size() < CLIENTS) {
            clients.add(Curators.one(SERVER));
        }
    }
}
