package org.lockstep.server.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.lockstep.cli.Lockstep;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.ServerProcess;

/** Runs a {@code lockstep} command as on a server's host, but in this JVM, to save CPU time. */
final class Operator {
    private static final int RETRY_MILLIS = 250;

    private final ServerProcess server;
    private final String command;

    Operator(ServerProcess server, String command) {
        this.server = server;
        this.command = command;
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
    String run() {
        List<String> arguments = Stream.of(command.split(" ")).skip(1).toList();
        return arguments.equals(List.of("doctor")) ? doctor() : lockstep(arguments);
    }

    private String doctor() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Doctor.examine(
                new PrintStream(output, true, UTF_8),
                configDir().resolve("zoo.cfg").toString());
        return output.toString(UTF_8);
    }

    private String lockstep(List<String> arguments) {
        Stream<String> added = Stream.of("--config=" + configDir());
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
