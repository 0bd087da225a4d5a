package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A newcomer's first steps with the tarball, on the hosts of three-hosts.sh. */
@Tag("slow")
@Tag("install")
@Tag("root")
class GettingStartedTest {
    /** Bold words name the hosts for the blocks that follow. A text block after commands is their output. */
    private static final Pattern PART = Pattern.compile(
            "\\*\\*On (?<hosts>.+?)\\*\\*|```sh\n(?<commands>[^`]+)\n```(\n\n```text\n(?<output>[^`]+)\n```)?");

    private static final String ANYTHING = ".*";

    @TempDir
    Path directory;

    private final List<String> steps = new ArrayList<>();

    @Test
    void theGuidesCommandsPrintWhatItShows() throws Exception {
        String page = Files.readString(Build.ROOT.resolve("docs/getting-started.md"));
        assertFalse(PART.matcher(page).replaceAll("").matches("(?s).*(```|\n {4}).*"), "A block would not be run");
        List<String> hosts = List.of();
        for (Matcher part = PART.matcher(page); part.find(); ) {
            String named = part.group("hosts");
            if (named != null) {
                hosts = named.equals("every host") ? List.of("zk1", "zk2", "zk3") : List.of(named);
                continue;
            }
            assertFalse(hosts.isEmpty(), "No host for " + part.group());
            for (String host : hosts) {
                String commands = part.group("commands").replace("--myid=N", "--myid=" + host.substring(2));
                String output = part.group("output");
                // A reader is slower than a view change. The test repeats what only reads.
                boolean reads = commands.matches("bin/lockstep (status|cli get .*)");
                add(reads ? "await" : "step", host, commands, output == null ? ANYTHING : pattern(output));
            }
        }
        run();
    }

    @Test
    void commandsFindTheTrialEnsembleAndZooKeepersToolsReadItsBackups() throws Exception {
        step("mkdir lockstep && cd lockstep && tar -xzf ../lockstep-*.tar.gz --strip-components=1", "");
        step(
                "ZK_ENSEMBLE_PORTS_FROM=9000 bin/lockstep ensemble start -n 1 -p 2281 -s standaloneEnabled=false",
                ".* member .*");
        step("bin/lockstep members", "server.1=.*:2281.*");
        step("bin/lockstep doctor", ".*Using config: [^ ]*/ensemble-data/1/zoo.cfg.*");
        step("bin/lockstep backup --server 127.0.0.1:2281 --to before", "Saved .*");
        step("bin/lockstep cli create /app hello", "Created /app");
        step("bin/lockstep backup --server 127.0.0.1:2281 --to after", "Saved .*");
        step("bin/zkSnapShotToolkit.sh -d after/snapshot.*", ".*\n/app\n.*data = aGVsbG8=.*");
        step(
                "bin/zkSnapshotComparer.sh -l before/snapshot.* -r after/snapshot.* -b 0 -n 0",
                ".*Node /app found only in right tree.*");
        run();
    }

    /** An extended regular expression, in which zxids, measurements, view numbers and the order of members vary. */
    private static String pattern(String output) {
        return output.lines()
                .map(line -> line.replaceAll("[\\\\.+*?^$|(){\\[]", "\\\\$0")
                        .replaceAll("(0x|snapshot\\\\\\.)\\p{XDigit}+", "$1[[:xdigit:]]+")
                        .replaceAll("(?<=  |rank |and )[0-9]+(\\\\\\.[0-9])?", "[0-9.]+")
                        .replace("members 1,2,3;", "members [123],[123],[123];")
                        .replace("members 1,2;", "members [12],[12];")
                        .replaceAll(" {2,}", " +"))
                .collect(Collectors.joining("\n"));
    }

    private void step(String commands, String pattern) {
        add("step", "zk1", commands, pattern);
    }

    private void add(String function, String host, String commands, String pattern) {
        steps.add(String.join(" ", function, quote(host), quote("set -e; " + commands), quote(pattern)));
    }

    private static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    private void run() throws Exception {
        assertFalse(steps.isEmpty());
        Commands.onScratchMachine(
                "three-hosts.sh", List.of(), Build.TARBALL, Files.write(directory.resolve("steps"), steps));
    }
}
