package org.lockstep.compat.admin;

import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.door.FreePorts;

/**
 * Three servers of one kind, whose admin output is returned as lines that can be compared with another ensemble's.
 * Servers are addressed by rank, the leader first. Ports, server ids, session ids and zxids are replaced with names.
 */
final class ObservedEnsemble implements AutoCloseable {
    static final int SIZE = 3;
    private static final int TIMEOUT_MILLIS = (int) PATIENCE.toMillis();
    private static final Pattern NUMBER = Pattern.compile("\\b(0x[0-9a-f]+|\\d+)\\b");
    private static final Pattern SERVER_ID =
            Pattern.compile("(server\\.|serverId=|server_id=|leader_id=|myid=|current_config\\.)(\\d)\\b");

    private final Pattern serverDirectory;
    private final EnsembleProcesses processes;
    private final List<ServerOptions> options = new ArrayList<>();
    private final List<Integer> indexByRank = new ArrayList<>();
    private final List<RawClient> clients = new ArrayList<>();
    private final Map<String, String> names = new LinkedHashMap<>();

    ObservedEnsemble(Kind kind, Path parent) throws IOException {
        Path directory = Files.createDirectories(parent.resolve(kind.name()));
        serverDirectory = Pattern.compile(Pattern.quote(directory.toString()) + "/server-\\d");
        processes = new EnsembleProcesses(kind, SIZE, EnsembleProcesses.Place.LOOPBACK, directory, server -> {
            options.add(server);
            server.patient()
                    .withoutDemotions()
                    .heapMegabytes(128)
                    .set("4lw.commands.whitelist", "*")
                    .set("maxSessionTimeout", "900000")
                    .set("nio.sessionlessCnxnTimeout", "900000")
                    .adminPort(FreePorts.next());
        });
        processes.launch();
    }

    void awaitServing() throws Exception {
        processes.awaitServing(PATIENCE);
        int leader = processes.leader(PATIENCE);
        for (int rank = 0; rank < SIZE; rank++) {
            int index = (leader + rank) % SIZE;
            indexByRank.add(index);
            AdminHttp.awaitListening(server(rank), adminPort(rank));
            String[] address = setting(rank, "server." + (index + 1)).split(":");
            names.put(address[1], "QUORUM_PORT" + rank);
            names.put(address[2], "ELECTION_PORT" + rank);
            name(server(rank).port(), "CLIENT_PORT" + rank);
            name(adminPort(rank), "ADMIN_PORT" + rank);
        }
    }

    private ServerProcess server(int rank) {
        return processes.server(indexByRank.get(rank));
    }

    private String setting(int rank, String key) {
        return options.get(indexByRank.get(rank)).config().getProperty(key);
    }

    int adminPort(int rank) {
        return Integer.parseInt(setting(rank, "admin.serverPort"));
    }

    /** Replaces a number with a name from now on. */
    void name(long number, String name) {
        names.put(Long.toString(number), name);
        names.put("0x" + Long.toHexString(number), name);
    }

    /** Clients are numbered in the order in which they connected. */
    RawClient client(int number) {
        return clients.get(number);
    }

    /** Opens a connection without a session. It sends no pings, so its counters depend only on the test. */
    RawClient connect(int rank) throws IOException {
        Socket socket = new Socket();
        // Binding gives each client a port of its own, even if they connect to different servers.
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        InetSocketAddress address = processes.addresses().get(indexByRank.get(rank));
        RawClient client = new RawClient(new FrameSocket(socket, address, TIMEOUT_MILLIS, TIMEOUT_MILLIS));
        name(socket.getLocalPort(), "SOCKET" + clients.size());
        clients.add(client);
        return client;
    }

    RawClient openSession(int rank, int timeoutMillis) throws IOException {
        RawClient client = connect(rank);
        name(client.handshake(timeoutMillis).getSessionId(), "SESSION" + clients.indexOf(client));
        return client;
    }

    void disconnect(RawClient client) throws IOException {
        names.remove(Integer.toString(client.socket().getLocalPort())); // another socket may get the port
        client.close();
    }

    /** Asks a four-letter word, or an admin command if {@code question} starts with a slash. */
    List<String> ask(int rank, String question) throws Exception {
        return question.startsWith("/") ? command(rank, question.substring(1)) : word(rank, question);
    }

    /** The lines of a four-letter word. An indented line is prefixed with its heading. */
    private List<String> word(int rank, String word) throws IOException {
        List<String> lines = new ArrayList<>();
        String heading = "";
        String answer = server(rank).word(word);
        for (String line : answer.split("\n", -1)) {
            if (!line.startsWith("\t")) {
                heading = line;
            }
            lines.add(normalize(line.startsWith("\t") ? heading + " > " + line.substring(1) : line));
        }
        return lines;
    }

    /** One {@code path=value} line for each value of an admin command. */
    private List<String> command(int rank, String command) throws Exception {
        List<String> lines = new ArrayList<>();
        HttpResponse<String> response =
                AdminHttp.get(adminPort(rank), "/commands/" + command, "Authorization", "digest any:body");
        lines.add("HTTP " + response.statusCode() + " " + response.headers().allValues("Content-Type"));
        flatten("", AdminHttp.JSON.readTree(response.body()), lines);
        return lines.stream().map(this::normalize).toList();
    }

    private static void flatten(String path, JsonNode node, List<String> lines) {
        if (node.isObject() && !node.isEmpty()) {
            JsonNode address = node.get("remote_socket_address");
            String prefix = (address == null ? path : path + address.textValue()) + (path.isEmpty() ? "" : ".");
            node.properties().forEach(field -> flatten(prefix + field.getKey(), field.getValue(), lines));
        } else if (node.isArray() && !node.isEmpty()) {
            node.forEach(element -> flatten(path + "[]", element, lines));
        } else {
            lines.add(path + "=" + node);
        }
    }

    private String normalize(String line) {
        String text = serverDirectory.matcher(line).replaceAll("DIRECTORY");
        text = SERVER_ID
                .matcher(text)
                .replaceAll(id -> id.group(1) + "RANK" + indexByRank.indexOf(Integer.parseInt(id.group(2)) - 1));
        return NUMBER.matcher(text)
                .replaceAll(number -> Matcher.quoteReplacement(names.getOrDefault(number.group(), number.group())));
    }

    @Override
    public void close() throws IOException {
        processes.close();
        for (RawClient client : clients) {
            client.close();
        }
    }
}
