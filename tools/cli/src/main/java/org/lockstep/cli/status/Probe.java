package org.lockstep.cli.status;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.IoErrors;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.zkfiles.io.ClientLink;

/** The requests that status sends to one client port, of Lockstep or of ZooKeeper. */
@NullMarked
public final class Probe {
    /** A backstop for what socket timeouts do not cover, such as name lookups. */
    private static final int DEADLINE_SECONDS = 15;

    private Probe() {}

    /** Runs {@code task} on a new thread, so that the timeouts of unreachable servers overlap. */
    public static <T> CompletableFuture<T> inBackground(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, work -> {
            Thread thread = new Thread(work);
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Sends {@code srvr} to all in parallel. */
    static List<ServerStatus> statuses(List<Endpoint> endpoints) {
        return endpoints.stream().map(Probe::status).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    static CompletableFuture<ServerStatus> status(Endpoint endpoint) {
        return inBackground(() -> srvr(endpoint))
                .completeOnTimeout(new ServerStatus(endpoint, ""), DEADLINE_SECONDS, TimeUnit.SECONDS);
    }

    /** A port that closes a plain connection without a response is tried again with TLS. */
    private static ServerStatus srvr(Endpoint endpoint) {
        String reason = "it closed the connection";
        try {
            String response = endpoint.send("srvr");
            if (response.startsWith("HTTP/")) {
                return srvrByAdminPort(endpoint);
            }
            if (!response.isBlank()) {
                return new ServerStatus(endpoint, response);
            }
        } catch (ConnectException | NoRouteToHostException | SocketTimeoutException e) {
            return new ServerStatus(endpoint, "");
        } catch (UnknownHostException e) {
            return new ServerStatus(endpoint, "").unchecked("the host " + endpoint.host() + " is unknown");
        } catch (IOException e) {
            reason = IoErrors.reason(e);
        }
        if (!endpoint.tls()) {
            return srvr(endpoint.withTls());
        }
        if (Ports.kindOf(endpoint.address()) == Ports.Kind.ADMIN) {
            return srvrByAdminPort(new Endpoint(endpoint.host(), endpoint.port(), false));
        }
        return new ServerStatus(endpoint, "")
                .unchecked("the TLS connection to " + endpoint.address() + " failed (" + reason
                        + "); check that it is a client port, and set the zookeeper.ssl.* properties in"
                        + " CLIENT_JVMFLAGS (see docs/security.md)");
    }

    private static ServerStatus srvrByAdminPort(Endpoint admin) {
        try {
            Endpoint client = Ports.clientPortOf(admin);
            return new ServerStatus(client, client.send("srvr"));
        } catch (IOException e) {
            return new ServerStatus(admin, "").unchecked(IoErrors.reason(e));
        }
    }

    /**
     * The server lines that are in force. {@code conf} comes first, because it needs no session and also shows
     * {@code minView}, but the default whitelist does not allow it.
     */
    static Properties membership(Endpoint endpoint) throws IOException {
        Properties conf = parse(endpoint.send("conf"));
        return conf.stringPropertyNames().stream().anyMatch(key -> key.startsWith("server."))
                ? conf
                : parse(readConfigNode(endpoint));
    }

    private static String readConfigNode(Endpoint endpoint) throws IOException {
        try (ClientLink link = new ClientLink(endpoint.connect(), true)) {
            ClientLink.Answer answer = link.getConfig();
            if (answer.error() != ErrorCode.OK) {
                throw new IOException("error code " + answer.error());
            }
            return answer.text();
        } catch (MalformedRecordException e) {
            throw new IOException(
                    "conf is not allowed, and the response for " + ClientLink.CONFIG_PATH + " is malformed", e);
        } catch (IOException e) {
            throw new IOException(
                    "conf is not allowed, and " + ClientLink.CONFIG_PATH + " cannot be read (" + IoErrors.reason(e)
                            + ")",
                    e);
        }
    }

    private static Properties parse(String text) {
        Properties values = new Properties();
        for (String line : text.split("\n")) {
            String[] parts = line.split("=", 2);
            if (parts.length == 2) {
                values.setProperty(parts[0].trim(), parts[1].trim());
            }
        }
        return values;
    }
}
