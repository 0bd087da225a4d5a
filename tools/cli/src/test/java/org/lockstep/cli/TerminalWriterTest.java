package org.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class TerminalWriterTest {
    @Test
    void replacesFormatCharactersAndKeepsTheLayout() {
        String path = "/größe" + Character.toString(0x202e);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (PrintWriter out = new TerminalWriter(bytes)) {
            out.print("+\t" + path + "\n");
            out.printf("\033[1m%s", path);
        }
        assertEquals("+\t/größe?\n\033[1m/größe?", bytes.toString(UTF_8));
    }

    @Test
    void everyCommandWritesThroughIt() {
        for (CommandLine command : Lockstep.commandLine().getSubcommands().values()) {
            assertInstanceOf(TerminalWriter.class, command.getOut());
            assertInstanceOf(TerminalWriter.class, command.getErr());
        }
    }
}
