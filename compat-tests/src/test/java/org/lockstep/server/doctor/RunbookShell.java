package org.lockstep.server.doctor;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.lockstep.cli.Lockstep;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Types commands into bash on a server's host, after the runbook's opening block. To save CPU time, bash only reports
 * the variables and arguments with which it calls {@code lockstep}, and most subcommands then run in this JVM.
 */
final class RunbookShell {
    private static final int RETRY_MILLIS = 250;
    private static final String CALL = "lockstep-call";
    private static final List<String> VARIABLES = List.of("ZK_CLIENT_CONFIG", "ZK_SUPER_PASSWORD_FILE", "ZK_AUTH");
    private static final String REPORTER = "lockstep() { echo " + CALL + "; for name in " + String.join(" ", VARIABLES)
            + "; do printenv $name || echo; done; printf '%s\\n' \"$@\"; }\n";

    private final Path home;
    private final ServerProcess server;
    private final Map<String, String> placeholders = new HashMap<>();
    private String block = Runbook.openingBlock();

    /** @param home the operator's home directory */
    RunbookShell(Path home, ServerProcess server) throws IOException {
        this.home = home;
        this.server = server;
        set("SERVERS", server.connectString());
        with("HOST", server.host());
        with("LOG", "'" + server.logFile() + "'");
    }

    /** Edits a line of the opening block. */
    RunbookShell set(String variable, Object value) {
        Matcher line = Pattern.compile("(?m)^" + variable + "=\\S*").matcher(block);
        assertTrue(line.find(), "The opening block does not set " + variable);
        block = line.replaceFirst(Matcher.quoteReplacement(variable + "=" + value));
        return this;
    }

    /** Edits the opening block as its comments say for an ensemble without TLS or a super user. */
    RunbookShell unsecured() {
        return set("CERT", "").set("PASSWORD_FILE", "");
    }

    RunbookShell with(String placeholder, Object value) {
        placeholders.put(placeholder, value.toString());
        return this;
    }

    /** Repeats the command until one output has a match for each of the regular expressions. */
    void sees(String command, String... patterns) throws Exception {
        Await.untilEmpty(command + " to print " + List.of(patterns), () -> {
            String output = run(command);
            if (Stream.of(patterns)
                    .allMatch(each -> Pattern.compile(each).matcher(output).find())) {
                return List.of();
            }
            Thread.sleep(RETRY_MILLIS);
            return List.of(output);
        });
    }

    /** Returns both standard output and standard error. */
    String run(String command) throws Exception {
        String output = bash(command);
        return output.startsWith(CALL) ? run(Call.parse(output)) : output;
    }

    /** Starts a {@code lockstep} command that does not end by itself. */
    ScriptRunner.Running start(String command) throws Exception {
        return start(Call.parse(bash(command)));
    }

    private String bash(String command) throws IOException {
        String typed = Pattern.compile("\\b(" + String.join("|", placeholders.keySet()) + ")\\b")
                .matcher(command)
                .replaceAll(match -> Matcher.quoteReplacement(placeholders.get(match.group())));
        return Command.output(
                "env",
                "-i",
                "PATH=" + System.getenv("PATH"),
                "HOME=" + home,
                "TMPDIR=" + home,
                "bash",
                "-c",
                REPORTER + block + "\n" + typed + " || true");
    }

    private String run(Call call) throws Exception {
        return switch (call.subcommand()) {
            case "doctor" -> new Operator(server, "lockstep doctor").run();
            case "cli", "server" -> start(call).await().toString();
            case "top" -> runInThisJvm(call, "--iterations=1");
            case "status" -> runInThisJvm(call, "--config=" + server.logFile().getParent());
            default -> runInThisJvm(call);
        };
    }

    private ScriptRunner.Running start(Call call) throws IOException {
        ScriptRunner script = new ScriptRunner(Files.createDirectories(home.resolve("script")), "lockstep");
        call.environment().forEach(script::environment);
        return script.environment("ZOOCFGDIR", server.logFile().getParent().toString())
                .start(call.subcommand(), call.subcommand(), call.arguments().toArray(String[]::new));
    }

    private static String runInThisJvm(Call call, String... added) {
        List<String> words = new ArrayList<>(List.of(call.subcommand()));
        words.addAll(call.arguments());
        words.addAll(List.of(added));
        StringWriter output = new StringWriter();
        Lockstep.commandLine(call.environment())
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(words.toArray(String[]::new));
        return output.toString();
    }

    private record Call(Map<String, String> environment, String subcommand, List<String> arguments) {
        static Call parse(String report) {
            List<String> lines = new ArrayList<>(report.lines().skip(1).toList());
            Map<String, String> environment = new HashMap<>();
            VARIABLES.forEach(name -> environment.put(name, lines.remove(0)));
            return new Call(environment, lines.remove(0), lines);
        }
    }
}
