package org.lockstep.server;

import java.net.InetSocketAddress;
import java.util.List;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.server.admin.Version;
import org.lockstep.server.config.AdminConfig;
import org.lockstep.server.config.ServerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lines that tell, once at start, what runs here and how safely. */
final class Banner {
    private static final Logger LOG = LoggerFactory.getLogger("lockstep");

    private Banner() {}

    static void print(ServerConfig config, LockstepServer server) {
        boolean serves = config.ensemble().standalone() || server.viewId() != 0;
        // Test containers wait for ZooKeeper's words, here and in printAdminPort.
        InetSocketAddress address = server.clientAddress();
        LOG.info("Finished binding to port {}", address.getAddress().isAnyLocalAddress() ? "0.0.0.0/0.0.0.0:" + address.getPort() : address);
        Events.info(LOG, EventTag.PROCESS, "Lockstep {} {} ZooKeeper clients on {} ({} ms after JVM start)", Version.withCommit(), serves ? "serves" : "listens for",
                server.clientAddress(), server.startMillis());
        String who = config.ensemble().standalone() ? "standalone server in view " + server.viewId()
                : "server " + config.ensemble().myId() + " of an ensemble" + (serves ? "" : ": it starts serving once it has joined a view");
        LOG.info("{}; zxid 0x{}, {} znodes, data in {}", who, Long.toHexString(server.lastZxid()), server.nodeCount(),
                config.dataDir());
        FsyncPolicy policy = config.fsyncPolicy();
        if (policy.isLazy()) {
            LOG.warn("fsync policy {} is UNSAFE: {}", policy.key(), policy.loss(config.maxUnsyncedMillis()));
        } else {
            LOG.info("fsync policy {}: {}", policy.key(), policy.loss(config.maxUnsyncedMillis()));
        }
        if (server.isDiskLow()) {
            LOG.warn("The disk is nearly full: free up space, or delete znodes");
        }
        List<String> open = Exposure.of(config, server.aclOfRoot());
        if (!open.isEmpty()) {
            LOG.warn("Open to anyone who can connect to {}: {}", server.clientAddress(), String.join("; ", open));
        }
    }

    /** The admin server opens earlier, but those who wait for this line expect the client port to be open too. */
    static void printAdminPort(AdminConfig config, int port) {
        LOG.info("Started AdminServer on address {}, port {} and command URL {}", config.addresses().getFirst(), port, config.commandUrl());
    }
}
