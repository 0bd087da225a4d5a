package org.lockstep.server.doctor;

import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The runbook in docs/tasks/troubleshooting.md. */
final class Runbook {
    /** A code span that follows the word "run", or that starts with one of Lockstep's programs. */
    private static final Pattern COMMAND = Pattern.compile("(?:\\b[Rr]un |(?=`(?:lockstep|zk\\w+\\.sh) ))`([^`]+)`");

    /** Marks a test that causes the symptom of the entry with this title. */
    @Test
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @interface Entry {
        String value();
    }

    private Runbook() {}

    /** The commands in the numbered steps of each entry, by its title. */
    static Map<String, List<String>> commands() throws IOException {
        String page = Files.readString(Path.of("../docs/tasks/troubleshooting.md"));
        List<String> parts = List.of(page.split("\n## Runbook\n")[1].split("\n## ")[0].split("\n### "));
        Map<String, List<String>> commands = new LinkedHashMap<>();
        for (String entry : parts.subList(1, parts.size())) {
            commands.put(
                    entry.lines().findFirst().orElseThrow(),
                    entry.lines()
                            .dropWhile(line -> !line.startsWith("1. "))
                            .flatMap(line -> COMMAND.matcher(line).results())
                            .map(match -> match.group(1))
                            .toList());
        }
        return commands;
    }
}
