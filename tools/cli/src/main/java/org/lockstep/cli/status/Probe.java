package org.lockstep.cli.status;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.cli.connect.Connector;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.IoErrors;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.zkfiles.io.ClientLink;

/** The requests that status sends to one client port, of Lockstep or of ZooKeeper. */
@NullMarked
public final class Probe {
    /** A backstop for what socket timeouts do not cover, such as name lookups. */
    private static final int DEADLINE_SECONDS = 15;

    private final Connector connector;

    Probe(Connector connector) {
        this.connector = connector;
    }

    /** Runs {@code task} on a new thread, so that the timeouts of unreachable servers overlap. */
    public static <T> CompletableFuture<T> inBackground(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, work -> {
            Thread thread = new Thread(work);
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Sends {@code srvr} to all in parallel. With {@code kindUnknown}, it first finds out what each port speaks. */
    List<ServerStatus> statuses(List<Endpoint> endpoints, boolean kindUnknown) {
        return endpoints.stream().map(endpoint -> status(endpoint, kindUnknown)).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    CompletableFuture<ServerStatus> status(Endpoint endpoint, boolean kindUnknown) {
        return inBackground(() -> srvr(endpoint, kindUnknown))
                .completeOnTimeout(new ServerStatus(endpoint, ""), DEADLINE_SECONDS, TimeUnit.SECONDS);
    }

    private ServerStatus srvr(Endpoint endpoint, boolean kindUnknown) {
        try {
            String response = kindUnknown ? "" : srvrIfAsExpected(endpoint);
            if (!response.isBlank()) {
                return new ServerStatus(endpoint, response);
            }
            Connector.Port port = connector.identify(endpoint.socketAddress());
            Endpoint client = endpoint.withTls(port.tls());
            if (port.kind() == Connector.Kind.ADMIN) {
                client = new Ports(connector).clientPortOf(client);
            }
            return new ServerStatus(client, client.send(connector, "srvr"));
        } catch (UnknownHostException e) {
            return new ServerStatus(endpoint, "").unchecked("the host " + endpoint.host() + " is unknown");
        } catch (Ports.WrongPortException e) {
            return new ServerStatus(endpoint, "").unchecked(IoErrors.reason(e));
        } catch (IOException e) {
            if (e instanceof SocketTimeoutException && endpoint.acceptsConnections()) {
                return ServerStatus.timedOutAt(endpoint);
            }
            ServerStatus silent = new ServerStatus(endpoint, "");
            return Connector.isUnreachable(e)
                    ? silent
                    : silent.unchecked("the connection to " + endpoint.address() + " failed: " + IoErrors.reason(e));
        }
    }

    /** Empty if the port is open, but is not the kind of client port that {@code endpoint} says. */
    private String srvrIfAsExpected(Endpoint endpoint) throws IOException {
        try {
            String response = endpoint.send(connector, "srvr");
            boolean isText = !response.isEmpty() && !Character.isISOControl(response.charAt(0));
            return isText && !response.startsWith("HTTP/") ? response : "";
        } catch (IOException e) {
            if (Connector.isUnreachable(e)) {
                throw e;
            }
            return "";
        }
    }

    /**
     * The server lines that are in force. {@code conf} comes first, because it needs no session and also shows
     * {@code minView}, but the default whitelist does not allow it.
     */
    Properties membership(Endpoint endpoint) throws IOException {
        Properties conf = parse(endpoint.send(connector, "conf"));
        return conf.stringPropertyNames().stream().anyMatch(key -> key.startsWith("server."))
                ? conf
                : parse(readConfigNode(endpoint));
    }

    private String readConfigNode(Endpoint endpoint) throws IOException {
        try (ClientLink link = new ClientLink(endpoint.connect(connector), true)) {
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
