package org.lockstep.cli.connect;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.tls.RestrictedContext;
import org.lockstep.server.tls.ToolTls;

/**
 * Makes ZooKeeper's own client connect as the other commands do. That client would report a failed handshake only as
 * a lost connection, so the ports are checked first. It then creates this class by name, to get the TLS context.
 */
@NullMarked
public final class ZooKeeperClientTls implements Supplier<SSLContext> {
    private static volatile @Nullable SSLContext context;

    /** Whether one server is to be used with TLS, or else why it cannot be used. */
    private record Outcome(
            InetSocketAddress server, boolean tls, @Nullable IOException failure) {}

    /**
     * The client properties to add for these servers. A user who has turned on the client's own TLS gets none.
     *
     * @throws ToolTls.Failure if no server can be used, and TLS is the reason for at least one
     */
    public static Map<String, String> properties(
            Connector connector, ZKClientConfig users, String connectString, boolean sendsPassword)
            throws ToolTls.Failure, InterruptedException {
        if (users.getBoolean(ZKClientConfig.SECURE_CLIENT) && !connector.tls().isRequired()) {
            return Map.of();
        }
        List<InetSocketAddress> servers = servers(connectString);
        if (!usesTls(connector, servers)) {
            if (sendsPassword) {
                servers.forEach(server -> connector.warnOfPlaintext(resolve(server)));
            }
            return Map.of();
        }
        context = connector
                .tls()
                .contextFor(
                        servers.stream().map(InetSocketAddress::getHostString).toList());
        Map<String, String> properties = new HashMap<>(Map.of(
                ZKClientConfig.SECURE_CLIENT,
                "true",
                ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET,
                "org.apache.zookeeper.ClientCnxnSocketNetty",
                "zookeeper.ssl.context.supplier.class",
                ZooKeeperClientTls.class.getName()));
        if (context instanceof RestrictedContext restricted) {
            properties.putAll(restricted.clientProperties());
        }
        return properties;
    }

    private static List<InetSocketAddress> servers(String connectString) {
        try {
            return new ConnectStringParser(connectString).getServerAddresses();
        } catch (IllegalArgumentException theClientWillReportIt) {
            return List.of();
        }
    }

    /** Goes by the first server that responds. */
    private static boolean usesTls(Connector connector, List<InetSocketAddress> servers)
            throws ToolTls.Failure, InterruptedException {
        BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>(servers.size() + 1);
        for (InetSocketAddress server : servers) {
            Thread thread = new Thread(() -> outcomes.add(check(connector, server)));
            thread.setDaemon(true);
            thread.start();
        }
        List<String> failures = new ArrayList<>();
        for (int i = 0; i < servers.size(); i++) {
            Outcome outcome = outcomes.take();
            if (outcome.failure() == null) {
                return outcome.tls();
            } else if (outcome.failure() instanceof ToolTls.Failure failure) {
                failures.add("cannot connect to " + Connector.name(outcome.server()) + ": " + failure.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new ToolTls.Failure(failures.get(0));
        }
        return connector.tls().isExpected(); // the client waits for a server to come up
    }

    private static Outcome check(Connector connector, InetSocketAddress server) {
        try {
            InetSocketAddress address = resolve(server);
            // A password may also be typed into the shell later.
            boolean tls = connector.tls().isRequired()
                    ? connector.usesTlsForPassword(address)
                    : connector.identify(address).tls();
            return new Outcome(server, tls, null);
        } catch (IOException e) {
            return new Outcome(server, false, e);
        } catch (RuntimeException e) {
            return new Outcome(server, false, new IOException(e));
        }
    }

    private static InetSocketAddress resolve(InetSocketAddress server) {
        return new InetSocketAddress(server.getHostString(), server.getPort());
    }

    @Override
    public SSLContext get() {
        return Objects.requireNonNull(context);
    }
}
