package org.lockstep.server.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.lockstep.cli.Lockstep;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.ZkCli;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.ServerProcess;

/** Types a command of the manual on a server's host. Lockstep's own commands run in this JVM, to save CPU time. */
final class Operator {
    private static final int RETRY_MILLIS = 250;

    private final ServerProcess server;
    private final String command;
    private final Map<String, String> placeholders = new LinkedHashMap<>();

    Operator(ServerProcess server, String command) {
        this.server = server;
        this.command = command;
        with("LOG", "'" + server.logFile() + "'");
        with("HOST:2181", server.connectString());
    }

    Operator with(String placeholder, Object value) {
        placeholders.put(placeholder, value.toString());
        return this;
    }

    /** Repeats the command until one output has a match for each of the regular expressions. */
    void sees(String... patterns) throws Exception {
        Await.untilEmpty(command + " to print " + List.of(patterns), () -> {
            String output = run();
            if (Stream.of(patterns)
                    .allMatch(each -> Pattern.compile(each).matcher(output).find())) {
                return List.of();
            }
            Thread.sleep(RETRY_MILLIS);
            return List.of(output);
        });
    }

    /** Returns both standard output and standard error. */
    String run() throws Exception {
        List<String> words = Stream.of(command.split(" ")).map(this::fillIn).toList();
        List<String> arguments = words.subList(1, words.size());
        return switch (words.get(0)) {
            case "lockstep" -> arguments.equals(List.of("doctor")) ? doctor() : lockstep(arguments);
            case "zkCli.sh" ->
                String.join(
                        "\n",
                        ZkCli.once(server.connectString(), arguments.toArray(String[]::new))
                                .lines());
            default -> Command.output("bash", "-c", String.join(" ", words) + " || true");
        };
    }

    private String fillIn(String word) {
        return Pattern.compile("\\b(" + String.join("|", placeholders.keySet()) + ")\\b")
                .matcher(word)
                .replaceAll(match -> Matcher.quoteReplacement(placeholders.get(match.group())));
    }

    private String doctor() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Doctor.examine(
                new PrintStream(output, true, UTF_8),
                configDir().resolve("zoo.cfg").toString());
        return output.toString(UTF_8);
    }

    private String lockstep(List<String> arguments) {
        Stream<String> added = switch (arguments.get(0)) {
            case "status", "events", "sessions", "history" -> Stream.of("--config=" + configDir());
            case "top" -> Stream.of("--config=" + configDir(), "--iterations=1");
            default -> Stream.empty();
        };
        StringWriter output = new StringWriter();
        Lockstep.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(Stream.concat(arguments.stream(), added).toArray(String[]::new));
        return output.toString();
    }

    private Path configDir() {
        return server.logFile().getParent();
    }
}
