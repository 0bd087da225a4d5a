package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.stream.Stream;
import org.lockstep.cli.Lockstep;

/** The outcome of a {@code lockstep} command that has asked one admin server. */
record CommandResult(int code, String out, String err) {
    static CommandResult run(int adminPort, String... arguments) {
        return run(Map.of(), adminPort, arguments);
    }

    static CommandResult run(Map<String, String> environment, int adminPort, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Lockstep.commandLine(environment)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(with(arguments, "--server", "127.0.0.1:" + adminPort));
        return new CommandResult(code, out.toString(), err.toString());
    }

    static JsonNode json(int adminPort, String... arguments) throws IOException {
        CommandResult result = run(adminPort, with(arguments, "-o", "json"));
        assertEquals(new CommandResult(0, result.out(), ""), result);
        return AdminHttp.JSON.readTree(result.out());
    }

    private static String[] with(String[] arguments, String... more) {
        return Stream.concat(Stream.of(arguments), Stream.of(more)).toArray(String[]::new);
    }
}
