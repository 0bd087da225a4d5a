package org.lockstep.compat.clients;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** An ensemble whose servers get another line in zoo.cfg one after the other, as an operator would do it. */
final class RollingChange {
    private static final int WORD_TIMEOUT_MILLIS = 5000;
    private static final Pattern MEMBERS = Pattern.compile("members ([\\d,]+);");

    private final EnsembleProcesses ensemble;
    private final List<ServerOptions> options;

    RollingChange(EnsembleProcesses ensemble) {
        this.ensemble = ensemble;
        this.options = ensemble.options();
    }

    private static String srvr(ServerProcess server) {
        try {
            return FourLetterWord.ask(server.host(), server.port(), "srvr", WORD_TIMEOUT_MILLIS);
        } catch (IOException down) {
            return "";
        }
    }

    /** The members of the view that a server is in, in the order of their numbers. */
    String members(int server) {
        Matcher view = MEMBERS.matcher(srvr(ensemble.server(server)));
        return view.find() ? Arrays.stream(view.group(1).split(",")).sorted().collect(Collectors.joining(",")) : "";
    }

    void awaitView(int server, String members) throws Exception {
        Await.until("a view of " + members, () -> members(server).equals(members));
    }

    /** {@link #setOn} one server after the other. */
    void set(AcknowledgedWrites writes, String key, String value) throws Exception {
        set(writes, Map.of(key, value));
    }

    void set(AcknowledgedWrites writes, Map<String, String> lines) throws Exception {
        for (int i = 0; i < options.size(); i++) {
            setOn(i, writes, lines);
        }
    }

    /** Kills a server and starts it with that line; returns when all are together again and clients are served. */
    void setOn(int server, AcknowledgedWrites writes, String key, String value) throws Exception {
        setOn(server, writes, Map.of(key, value));
    }

    private void setOn(int server, AcknowledgedWrites writes, Map<String, String> lines) throws Exception {
        String all = options.stream().map(each -> Integer.toString(each.serverId())).sorted().collect(Collectors.joining(","));
        ensemble.server(server).kill();
        lines.forEach(options.get(server)::set);
        ensemble.server(server).start();
        awaitView(server, all);
        writes.awaitMore();
    }

    void awaitLine(int server, String words) throws Exception {
        Await.until("a line of server " + (server + 1) + ": " + words,
                () -> Files.readString(ensemble.server(server).logFile()).contains(words));
    }
}
