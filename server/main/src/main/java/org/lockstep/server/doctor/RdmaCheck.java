package org.lockstep.server.doctor;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.rdma.transport.RdmaOptions;
import org.lockstep.rdma.transport.RdmaTransport;
import org.lockstep.rdma.transport.Routes;
import org.lockstep.rdma.verbs.DeviceAddress;
import org.lockstep.rdma.verbs.RdmaDevices;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.TransportConfig;

/** Checks the RDMA devices, their MTUs and the locked memory limit, and explains why an active device is unused. */
@NullMarked
final class RdmaCheck {
    private static final String MEMLOCK = "Max locked memory";
    private static final int CONNECT_MILLIS_MAX = 1000;
    private static final int IP_AND_TCP_HEADER_BYTES = 40;
    private static final int TIMESTAMP_OPTION_BYTES = 12;
    private static final int TCPI_OPT_TIMESTAMPS = 1;

    /** A TCP connection's local address, and the smaller of the MTUs at its two ends. */
    record Route(InetAddress from, int mtu) {}

    private RdmaCheck() {}

    static void run(ServerConfig config, RdmaDevices devices, Report report) {
        TransportConfig transport = config.ensemble().transport();
        List<EnsembleServer> peers = config.ensemble().servers().stream()
                .filter(server -> server.id() != config.ensemble().myId())
                .toList();
        if (transport.kind() == TransportConfig.Kind.TCP) {
            if (!peers.isEmpty()) {
                BiConsumer<String, String> print = transport.kindIsSet() ? report::ok : report::warn;
                transport.explainUnused(devices, List.of()).forEach(line -> print.accept("RDMA device", line));
            }
            return;
        }
        try {
            List<DeviceAddress> allowed = transport.addresses(devices);
            transport.gidIndexNote().ifPresent(line -> report.ok("RDMA device", line));
            transport.explainUnused(devices, allowed).forEach(line -> report.ok("RDMA device", line));
            // Any free port, because a running server may hold rdma.port.
            RdmaOptions options = RdmaOptions.of(allowed, 0).withBounds(transport.ringBytes(), 0);
            checkLockedMemory(
                    Files.readAllLines(Path.of("/proc/self/limits")), options.lockedBytes(peers.size()), report);
            checkRoutes(RdmaTransport.tryDevices(options, peers.size()), peers, report);
        } catch (IOException e) {
            if (transport.kind() == TransportConfig.Kind.RDMA) {
                report.fail("RDMA device", "the server cannot start with transport=rdma, because " + Report.reason(e));
            } else {
                report.warn("RDMA device", "the server will use TCP, because " + Report.reason(e));
            }
        }
    }

    /** During a view change, a server may hold the old and the new lanes at once. */
    static void checkLockedMemory(List<String> processLimits, long laneBytes, Report report) {
        String limit = processLimits.stream()
                .filter(line -> line.startsWith(MEMLOCK))
                .map(line -> line.substring(MEMLOCK.length()).strip().split(" +")[0])
                .findFirst()
                .orElse("unlimited");
        long neededKilobytes = 2 * laneBytes >> 10;
        if (limit.equals("unlimited")) {
            report.ok("locked memory", "unlimited");
            return;
        }
        long limitKilobytes = Long.parseUnsignedLong(limit) >>> 10;
        String line = "the limit is " + limitKilobytes + " KiB, and RDMA needs up to " + neededKilobytes + " KiB";
        if (limitKilobytes >= neededKilobytes) {
            report.ok("locked memory", line);
        } else {
            report.warn(
                    "locked memory",
                    line + ": raise ulimit -l (under systemd, with the drop-in systemd/rdma.conf),"
                            + " or lower rdma.ringBytes");
        }
    }

    /** A server also knows its peers' RDMA addresses, so it may choose better where TCP uses another network. */
    static void checkRoutes(List<DeviceAddress> opened, List<EnsembleServer> peers, Report report) throws IOException {
        List<DeviceAddress> active =
                opened.stream().filter(DeviceAddress::isActive).toList();
        if (active.isEmpty()) {
            report.warn(
                    "RDMA device", opened + " is down, so the server will use TCP; check 'rdma link' and the cable");
            return;
        }
        Set<DeviceAddress> unused = new LinkedHashSet<>(active);
        for (EnsembleServer peer : peers) {
            InetSocketAddress quorum =
                    new InetSocketAddress(peer.address().host(), peer.address().quorumPort());
            DeviceAddress local = Routes.choose(active, quorum.getAddress());
            unused.removeIf(address -> Objects.equals(address.port(), local.port()));
            NetworkInterface link = NetworkInterface.getByInetAddress(local.ip());
            if (link == null) {
                throw new IOException("no network interface has the address " + local);
            }
            report.ok(
                    "RDMA device",
                    local + " on " + link.getName() + " is usable for server " + peer.id() + ", with MTU "
                            + link.getMTU());
            checkMtu(link, peer.id(), routeTo(quorum), report);
        }
        for (DeviceAddress address : unused) {
            report.ok(
                    "RDMA device",
                    address + " is active but unused, because it is not the route to any server.N address;"
                            + " to use it, set rdma.device on every server");
        }
    }

    static void checkMtu(NetworkInterface link, int serverId, @Nullable Route route, Report report) throws IOException {
        if (route == null || link.inetAddresses().noneMatch(route.from()::equals)) {
            report.ok(
                    "RDMA MTU",
                    "not checked for server " + serverId + ": it is not reachable by TCP through " + link.getName());
        } else if (route.mtu() < link.getMTU()) {
            report.warn(
                    "RDMA MTU",
                    link.getName() + " has MTU " + link.getMTU() + ", but server " + serverId + " accepts only "
                            + route.mtu() + ", so replication may fall back to TCP; set the same MTU everywhere");
        } else {
            report.ok("RDMA MTU", "server " + serverId + " accepts the MTU of " + link.getMTU());
        }
    }

    /** Learns the MTU from the segment size that the peer announces in TCP's handshake. Null if it does not answer. */
    static @Nullable Route routeTo(InetSocketAddress peer) {
        if (peer.isUnresolved() || !Epoll.isAvailable()) {
            return null;
        }
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            ChannelFuture connected = new Bootstrap()
                    .group(group)
                    .channel(EpollSocketChannel.class)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                    .option(ChannelOption.AUTO_READ, false)
                    .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(peer)
                    .awaitUninterruptibly();
            if (!connected.isSuccess()) {
                return null;
            }
            EpollSocketChannel channel = (EpollSocketChannel) connected.channel();
            EpollTcpInfo info = channel.tcpInfo();
            int optionBytes = (info.options() & TCPI_OPT_TIMESTAMPS) == 0 ? 0 : TIMESTAMP_OPTION_BYTES;
            return new Route(
                    channel.localAddress().getAddress(), (int) info.sndMss() + IP_AND_TCP_HEADER_BYTES + optionBytes);
        } catch (ChannelException e) {
            return null; // the peer has closed the connection already
        } finally {
            group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }
}
