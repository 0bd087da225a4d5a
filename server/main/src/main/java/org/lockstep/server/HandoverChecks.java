package org.lockstep.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DirectoryLock;
import org.lockstep.node.host.Closer;
import org.lockstep.rdma.transport.RdmaOptions;
import org.lockstep.rdma.transport.RdmaTransport;
import org.lockstep.rdma.verbs.RdmaDevices;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.TransportConfig;
import org.lockstep.server.handover.HandoverException;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.server.handover.Message.Offer;
import org.lockstep.server.handover.Successor;
import org.lockstep.server.process.RunningServer;
import org.lockstep.server.takeover.LeftoverZooKeeperFiles;
import org.lockstep.server.tls.ClientTls;
import org.lockstep.wire.door.FileReserve;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds what would keep a new process from serving, while the old one still does. Nothing is changed. */
@NullMarked
final class HandoverChecks {
    private static final Logger LOG = LoggerFactory.getLogger(HandoverChecks.class);

    private HandoverChecks() {}

    /** The checks that an ordinary restart would fail too: the data's format, logins, providers, keys and RDMA. */
    static void checkConfiguration(ServerConfig config) throws ConfigException, HandoverException {
        if (DataDirectory.exists(config.dataDir())) {
            DirectoryFormat.refuseOthers(config.dataDir());
            refuseDeletedFiles(config.dataDir());
            try {
                DirectoryFormat.read(config.dataDir().resolve(DirectoryFormat.NAME));
                Optional<String> refusal = new LeftoverZooKeeperFiles(config).refusal();
                if (refusal.isPresent()) {
                    throw HandoverException.failed(refusal.get());
                }
            } catch (IOException | ZooKeeperDataException e) {
                throw HandoverException.failed("dataDir " + config.dataDir() + " cannot be read: " + e);
            }
        }
        Optional<String> obstacle = UpgradeCheck.refusal(config);
        if (obstacle.isPresent()) {
            throw HandoverException.failed(obstacle.get());
        }
        checkRdma(config.ensemble());
        Closer closer = new Closer();
        try {
            Credentials credentials = new Credentials(config, new Surfaces()::ask, closer);
            credentials.openPeerSecurity();
            if (config.tls() != null) {
                new ClientTls(config);
            }
        } finally {
            closer.closeAll(e -> LOG.debug("Cannot release the credentials that were checked", e));
        }
    }

    /** FORMAT stands for the whole directory. The old process restores any other file when it hands over. */
    private static void refuseDeletedFiles(Path dataDir) throws HandoverException {
        Path format = dataDir.resolve(DirectoryFormat.NAME).resolve("FORMAT");
        if (Files.notExists(format)) {
            throw HandoverException.failed(format + " was deleted or moved. A running server restores its files: wait"
                    + " until its log says so, and then try again (docs/tasks/troubleshooting.md#files-were-deleted)");
        }
    }

    private static void checkRdma(EnsembleConfig ensemble) throws HandoverException {
        TransportConfig transport = ensemble.transport();
        if (ensemble.standalone() || transport.kind() != TransportConfig.Kind.RDMA) {
            return;
        }
        try {
            // Any free port, because the old process may hold rdma.port.
            RdmaOptions options = RdmaOptions.of(transport.addresses(RdmaDevices.ofThisMachine()), 0)
                    .withBounds(transport.ringBytes(), 0);
            RdmaTransport.tryDevices(options, ensemble.servers().size() - 1);
        } catch (IOException e) {
            throw HandoverException.failed(
                    "transport=rdma is not available: " + e.getMessage() + "; or choose transport=auto or tcp");
        }
    }

    /** For a data directory whose server cannot be reached: throws if the server that is meant has another. */
    static void checkSameDirectory(ServerConfig config, long expectedPid) throws HandoverException {
        long holder = RunningServer.pidIn(config.dataDir().resolve(DirectoryLock.FILE_NAME));
        if (expectedPid != 0 && expectedPid != holder && Successor.isRunning(expectedPid)) {
            throw HandoverException.failed("process " + expectedPid + " does not serve from dataDir " + config.dataDir()
                    + "; correct dataDir, or stop that server first");
        }
        if (!Successor.isRunning(holder)) {
            checkClientPorts(config, List.of());
        }
    }

    static void checkOffer(ServerConfig config, Offer offer, long expectedPid) throws HandoverException {
        if (expectedPid != 0 && expectedPid != offer.pid() && Successor.isRunning(expectedPid)) {
            throw HandoverException.failed("dataDir " + config.dataDir() + " belongs to process " + offer.pid()
                    + ", not to process " + expectedPid + "; correct dataDir");
        }
        EnsembleConfig ensemble = config.ensemble();
        if (offer.serverId() != 0 && (ensemble.standalone() || ensemble.myId() != offer.serverId())) {
            throw HandoverException.failed("the running process is server " + offer.serverId() + " of an ensemble, but"
                    + " the new configuration makes it " + (ensemble.standalone() ? "standalone" : ensemble.myId())
                    + "; correct myid or the server lines");
        }
        if (!isSameDirectory(config.dataLogDir(), Path.of(offer.dataLogDir()))) {
            throw HandoverException.failed("the running server has its log in " + offer.dataLogDir() + ", not in "
                    + config.dataLogDir() + "; correct dataLogDir, or stop the server to move its log");
        }
        refuseDeletedFiles(config.dataDir());
        long limit = FileReserve.limit();
        if (offer.connectionCount() > limit - FileReserve.size(limit)) {
            throw HandoverException.failed("the new process may open " + limit + " files, too few for "
                    + offer.connectionCount() + " connections; raise the limit (ulimit -n)");
        }
        checkPorts(config, offer.ports());
    }

    /** @param inherited the ports of the old process */
    static void checkPorts(ServerConfig config, List<Integer> inherited) throws HandoverException {
        EnsembleConfig ensemble = config.ensemble();
        checkClientPorts(config, inherited);
        if (!ensemble.standalone() && ensemble.isListed()) {
            int port = ensemble.peerBindAddress().getPort();
            if (!inherited.contains(port)) {
                String host = ensemble.peerBindAddress().getHostString();
                checkPort(new InetSocketAddress(host, port), List.of(), "this server's line");
            }
        }
    }

    static boolean isSameDirectory(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }

    private static void checkClientPorts(ServerConfig config, List<Integer> inherited) throws HandoverException {
        List<InetSocketAddress> addresses = Inheritance.clientAddresses(config);
        // During a live migration, ZooKeeper may have all but the first.
        for (InetSocketAddress address : config.clientPortUntilTakeover() == 0 ? addresses : addresses.subList(0, 1)) {
            checkPort(address, inherited, "the client port or its address");
        }
    }

    /** Of a port that the old process has, only the host can be tried. */
    private static void checkPort(InetSocketAddress address, List<Integer> inherited, String setting)
            throws HandoverException {
        try (ServerSocket trial = new ServerSocket()) {
            trial.setReuseAddress(true);
            boolean isInherited = inherited.contains(address.getPort()) && !address.isUnresolved();
            trial.bind(isInherited ? new InetSocketAddress(address.getAddress(), 0) : address);
        } catch (IOException e) {
            throw HandoverException.failed("cannot listen on " + address + ": " + e.getMessage()
                    + "; stop the process that uses the port, or change " + setting);
        }
    }
}
