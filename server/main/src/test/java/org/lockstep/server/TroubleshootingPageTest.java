package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Keeps the runbook and docs/reference/messages.md in step with the messages, exit codes and alerts. */
class TroubleshootingPageTest {
    private static final Path ROOT = Path.of("../..");
    private static final List<String> MODULES = List.of(
            "server",
            "state/store",
            "state/data-files",
            "log",
            "ensemble",
            "rdma",
            "wire-compat",
            "metrics",
            "tools/cli");
    private static final Pattern COMMAND = Pattern.compile(
            "(lockstep|zk|zkcli|admin|journalctl|kubectl|iostat|df|du|ulimit|chronyc|grep|kill|jstack|vmstat|tail) .*");
    private static final Pattern CODE_SPAN = Pattern.compile("`([^`]+)`");
    private static final Pattern STRING_LITERAL = Pattern.compile("\"(?:[^\"\\\\\\n]++|\\\\.)*+\"");
    private static final Pattern LITERAL_CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");

    /** One entry per source file: its string literals, on one line. */
    private static final List<String> LITERALS = new ArrayList<>();

    private static List<String> page;
    private static List<String> messagesPage;

    @BeforeAll
    static void readPageAndSources() throws IOException {
        page = Files.readAllLines(ROOT.resolve("docs/tasks/troubleshooting.md"));
        messagesPage = Files.readAllLines(ROOT.resolve("docs/reference/messages.md"));
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module))) {
                for (Path file : files.filter(each -> each.toString().matches(".*/src/main/java/.*\\.java"))
                        .toList()) {
                    LITERALS.add(literalsOf(Files.readString(file)));
                }
            }
        }
    }

    @Test
    void everyQuotedMessageOccursInTheSource() {
        List<String> messages = firstColumn("Message").stream()
                .flatMap(cell -> CODE_SPAN.matcher(cell).results())
                .map(span -> span.group(1))
                .toList();

        assertTrue(messages.size() > 40, "too few messages found on the page: " + messages);
        assertEquals(
                List.of(),
                messages.stream().filter(message -> !occursInSource(message)).toList());
    }

    @Test
    void aRewordedMessageIsDetected() {
        assertTrue(occursInSource("fsync of the log took … ms"));
        assertFalse(occursInSource("fsync of the log took … fortnights"));
    }

    @Test
    void everyFailureExitCodeIsListed() {
        List<String> listed = firstColumn("Code");
        for (ExitCode code : ExitCode.values()) {
            assertTrue(code == ExitCode.OK || listed.contains(String.valueOf(code.value())), code + " is not listed");
        }
    }

    @Test
    void everyMessageInTheRunbookOccursInTheSource() {
        List<String> messages = runbook()
                .flatMap(line -> CODE_SPAN.matcher(line).results())
                .map(span -> span.group(1))
                .filter(text -> text.contains(" ") && !COMMAND.matcher(text).matches())
                .toList();

        assertFalse(messages.isEmpty());
        assertEquals(
                List.of(),
                messages.stream().filter(message -> !occursInSource(message)).toList());
    }

    @Test
    void everyAlertHasADescriptionAndLinksToAnEntryOfTheRunbook() throws IOException {
        List<String> links = runbook()
                .filter(line -> line.startsWith("### "))
                .map(line -> line.substring("### ".length()).toLowerCase(Locale.ROOT))
                .map(title -> "runbook: docs/tasks/troubleshooting.md#" + title.replace(' ', '-'))
                .toList();
        String rules = Files.readString(ROOT.resolve("conf/alerts.yml"));
        List<String> alerts = Arrays.stream(rules.split("- alert: ")).skip(1).toList();

        assertFalse(alerts.isEmpty());
        for (String alert : alerts) {
            List<String> lines = alert.lines().map(String::strip).toList();
            String name = lines.get(0);
            assertTrue(
                    lines.stream().anyMatch(line -> line.matches("description: \".+\"")), name + " has no description");
            assertTrue(lines.stream().anyMatch(links::contains), name + " needs one of " + links);
        }
    }

    private static Stream<String> runbook() {
        return page.stream()
                .dropWhile(line -> !line.equals("## Runbook"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "));
    }

    private static String literalsOf(String source) {
        String joined = LITERAL_CONCATENATION.matcher(source).replaceAll("");
        return STRING_LITERAL.matcher(joined).results().map(MatchResult::group).collect(Collectors.joining());
    }

    /** Whether one file has the fixed parts of the message, in order. The page writes variable parts as an ellipsis. */
    private static boolean occursInSource(String message) {
        Pattern parts = Pattern.compile(
                Arrays.stream(message.split("…")).map(Pattern::quote).collect(Collectors.joining(".*")));
        return LITERALS.stream().anyMatch(literals -> parts.matcher(literals).find());
    }

    /** The first cell of each row, from all tables whose first column has this heading. */
    private static List<String> firstColumn(String heading) {
        List<String> cells = new ArrayList<>();
        boolean inTable = false;
        for (String line : messagesPage) {
            if (line.startsWith("| " + heading + " |")) {
                inTable = true;
            } else if (!line.startsWith("|")) {
                inTable = false;
            } else if (inTable && line.startsWith("| ")) {
                cells.add(line.split("\\|")[1].strip());
            }
        }
        return cells;
    }
}
