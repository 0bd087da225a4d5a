package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the commands that a reader of the manual types on the hosts of three-hosts.sh, and then runs them. */
final class ThreeHosts {
    static final String ANYTHING = ".*";

    /** Bold words name the hosts for the blocks that follow. A text block after commands is their output. */
    private static final Pattern PART = Pattern.compile(
            "\\*\\*[Oo]n (?<hosts>.+?)\\*\\*|```sh\n(?<commands>[^`]+)\n```(\n\n```text\n(?<output>[^`]+)\n```)?");
    /** A reader is slower than a view change or a reload. The test repeats what only reads. */
    private static final Pattern READS = Pattern.compile("bin/lockstep (status|cli (--server \\S+ )?get).*");

    private final List<String> steps = new ArrayList<>();
    private List<String> hosts = List.of();

    static String page(String name) throws IOException {
        return Files.readString(Build.ROOT.resolve("docs").resolve(name));
    }

    /** The part of a page from one heading up to another. */
    static String between(String page, String first, String next) {
        int start = page.indexOf("# " + first + "\n");
        int end = page.indexOf("# " + next + "\n");
        assertTrue(0 <= start && start < end, "No headings " + first + " and " + next);
        return page.substring(start, end);
    }

    void follow(String text) {
        assertFalse(PART.matcher(text).replaceAll("").matches("(?s).*(```|\n {4}).*"), "A block would not be run");
        for (Matcher part = PART.matcher(text); part.find(); ) {
            String named = part.group("hosts");
            if (named != null) {
                hosts = named.equals("every host") ? List.of("zk1", "zk2", "zk3") : List.of(named);
                continue;
            }
            assertFalse(hosts.isEmpty(), "No host for " + part.group());
            for (String host : hosts) {
                String commands = part.group("commands").replace("--myid=N", "--myid=" + host.substring(2));
                String output = part.group("output");
                call(
                        READS.matcher(commands).matches() ? "await" : "step",
                        host,
                        "set -e; " + commands,
                        output == null ? ANYTHING : pattern(output));
            }
        }
    }

    /**
     * An extended regular expression, in which zxids, measurements, view numbers and the order of members vary. Three
     * dots stand for the rest of a line.
     */
    private static String pattern(String output) {
        return output.lines()
                .map(line -> line.replaceAll("[\\\\.+*?^$|(){\\[]", "\\\\$0")
                        .replaceAll("(\\\\\\.){3}$", "[^\n]*")
                        .replaceAll("(0x|snapshot\\\\\\.)\\p{XDigit}+", "$1[[:xdigit:]]+")
                        .replaceAll("(?<=  |rank |and )[0-9]+(\\\\\\.[0-9])?", "[0-9.]+")
                        .replace("members 1,2,3;", "members [123],[123],[123];")
                        .replace("members 1,2;", "members [12],[12];")
                        .replaceAll(" {2,}", " +"))
                .collect(Collectors.joining("\n"));
    }

    /** Types commands on zk1. They must succeed, and their whole output must match. */
    void step(String commands, String pattern) {
        call("step", "zk1", "set -e; " + commands, pattern);
    }

    /** Runs a function of three-hosts.sh or common.sh, or a program, outside the hosts. */
    void call(String... words) {
        steps.add(Stream.of(words)
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ")));
    }

    void run(Path directory) throws Exception {
        assertFalse(steps.isEmpty());
        Commands.onScratchMachine(
                "three-hosts.sh",
                List.of(),
                Build.TARBALL,
                Build.DIST.resolve("target/test-classes"),
                Build.DIST.resolve("src/test/scripts/common.sh"),
                Files.write(directory.resolve("steps"), steps));
    }
}
