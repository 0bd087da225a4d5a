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
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The runbook in docs/tasks/troubleshooting.md. */
final class Runbook {
    /** The programs, and the functions of the opening block, that talk to a server or read its files. */
    private static final String TOOL = "(?:lockstep|zk|zkcli|admin|curl|nc|zk\\w+\\.sh) ";
    /** A code span that follows the word "run", or that starts with a tool. */
    private static final Pattern COMMAND = Pattern.compile("(?:\\b[Rr]un |(?=`" + TOOL + "))`([^`]+)`");

    /** Marks a test that causes the symptom of the entry with this title. */
    @Test
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @interface Entry {
        String value();
    }

    private Runbook() {}

    static String openingBlock() throws IOException {
        return page().split("```sh\n")[1].split("\n```")[0];
    }

    /** Every call of a tool, anywhere on the page. */
    static Set<String> toolCalls() throws IOException {
        return Pattern.compile("`(" + TOOL + "[^`]+)`")
                .matcher(page())
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The commands in the numbered steps of each entry, by its title. */
    static Map<String, List<String>> commands() throws IOException {
        List<String> parts =
                List.of(page().split("\n## Runbook\n")[1].split("\n## ")[0].split("\n### "));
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

    private static String page() throws IOException {
        return Files.readString(Path.of("../docs/tasks/troubleshooting.md"));
    }
}
