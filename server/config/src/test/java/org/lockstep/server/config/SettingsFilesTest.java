package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.fsync.FsyncPolicy;

/** docs/reference/settings.md and conf/zoo_sample.cfg say what the table of settings says. {@code -Dsettings.write=true} writes them. */
class SettingsFilesTest {
    private static final Path TOP = Path.of(System.getProperty("basedir", ".")).toAbsolutePath().getParent().getParent();
    private static final int SAMPLE_COLUMNS = 118;

    /** What the sample sets, so that a server starts with it as it is. */
    private static final Map<Setting, String> SET = Map.of(Setting.DATA_DIR, "./data", Setting.CLIENT_PORT, "2181",
        Setting.TICK_TIME, "2000");

    /** Ranges that the default or the description already makes clear. */
    private static final Set<String> OBVIOUS = Set.of("true, false", "yes, no", "0 to 65535", "a directory", "a file",
        "a class", "a local address", "a name", "a regular expression",
        "a password", "a path", "a scheme", "super:base64", "an x509 id", "any integer", "name/host");

    /** These adapt while they are unset. Writing out the number in {@link Setting} would turn that off. */
    private static final Map<Setting, String> ADAPTIVE_DEFAULTS =
        Map.of(Setting.DISK_RESERVE_BYTES, "by volume size", Setting.CHECKPOINT_MILLIS, "by load");

    private static final String INTRODUCTION = """
        # Settings

        This page lists the keys of `zoo.cfg`. Most installations need only `dataDir`, `clientPort` and the
        [`server.N` lines](#ensemble).

        The file overrides `-Dzookeeper.KEY=VALUE`. Sizes accept `k`, `m` and `g`. Allowed values are in
        parentheses; others that ZooKeeper accepts are [replaced, with a warning](compatibility.md#configuration-keys).

        - *file* keys work only in the file.
        - *-D* keys also work as `-DKEY=VALUE`.
        - *live* keys take effect on [reload](../tasks/reload-the-configuration.md); the others need a restart.
        - *Replicated* keys have one value for the whole ensemble.
        """;

    private static final String LIMITS_AND_FORMATS = """

        ## Memory budget

        The server [divides its heap](../internals/architecture.md#shares-of-the-heap) among requests, replies, the
        cache, watches and ephemerals. When a share is full, most requests only wait;
        [some fail](compatibility.md#capacity). To enlarge all shares, raise `ZK_SERVER_HEAP` on every server.

        - Leave heap to spare under a non-durable policy, or with ClickHouse's recursive removals. They can take an
          eighth and a third of it on top of the budget.
        - Connections are outside the budget. On a small heap, set `maxCnxns` if you could get tens of thousands.
        - If you start `java` yourself, pass `-XX:G1HeapRegionSize=4m`. Otherwise one large response can crash a server
          with a heap below 8 GB, even if half of it is free.

        ### Watches and ephemerals

        Together they may take 40% of the heap, which holds [millions](../tasks/production.md#sizing). Setting
        `watchBytes` or `ephemeralBytes` above its default raises that total by as much.

        A create beyond a limit fails with `BADARGUMENTS`. A watch beyond a limit closes its connection. The client
        retries, and [expires](compatibility.md#clients-that-are-refused-repeatedly) if it is refused for a whole
        session timeout. A server also closes the connections with the most watches if ephemerals from other servers
        need their memory.

        Leaked watches stay until their client disconnects, so
        [find the leak](../tasks/troubleshooting.md#memory-is-running-out). Meanwhile, a
        [reserve](../internals/architecture.md#the-watch-reserve) for clients with few watches keeps locks working.

        ## File formats

        Configuration, `myid`, JAAS, PEM and password files are UTF-8, or UTF-16 with a byte order mark, with any line endings.
        Comment lines in configuration and JAAS files may be in Latin-1 or another code page. Any other line that is not UTF-8 is
        refused, with its number. A JAAS value is only warned of, because Java clients that share the file lose the same characters.

        Configuration files ignore the letter case of keys, quotes around values, and trailing comments (a space, then `#` or `;`).
        To keep such a `#`, quote the value or write `\\#`. ZooKeeper reads all of these literally, hence these logged exceptions:

        - Passwords, super users, regular expressions, Kerberos rules and the session secret are used exactly as written. So are
          `skipACL=yes`, `forceSync=no` and `allowSaslFailedClients=true`: quotes or a comment leave them at their default.
        - Keys that can weaken security or durability, such as `skipACL` and `fsyncPolicy`, need their exact letter case.
        - A directory that holds data under the literal spelling stays in use. If both spellings hold data, the server does not start.

        Non-ASCII paths need a UTF-8 locale. The scripts set one; for `java -jar`, set `LC_ALL=C.UTF-8`.
        """;

    @Test
    void documentation() throws IOException {
        StringBuilder text = new StringBuilder(INTRODUCTION);
        for (Setting.Section section : Setting.Section.values()) {
            text.append("\n## ").append(section.title).append("\n\n| key | default | meaning |\n|---|---|---|\n");
            List<String> twins = new ArrayList<>();
            for (Setting setting : Setting.of(section)) {
                if (hasTwinForClients(setting)) {
                    twins.add("`" + setting.key + "`");
                } else {
                    text.append("| `").append(setting.key).append('`').append(marks(setting))
                        .append(" | ").append(shownDefault(setting))
                        .append(" | ").append(cell(setting.meaning + range(setting))).append(" |\n");
                }
            }
            if (!twins.isEmpty()) {
                text.append("\nThese keys work like their `ssl.*` counterparts for clients")
                    .append(section == Setting.Section.OPERATORS ? ", but need a restart" : "")
                    .append(":\n").append(String.join(",\n", twins)).append(".\n");
            }
        }
        assertSays(TOP.resolve("docs/reference/settings.md"), text + LIMITS_AND_FORMATS);
    }

    private static boolean hasTwinForClients(Setting setting) {
        Setting twin = KeySpelling.setting(setting.key.replaceFirst("ssl\\.quorum\\.|metricsProvider\\.ssl\\.", "ssl."));
        return twin != null && twin != setting && twin.form.equals(setting.form) && twin.absent.equals(setting.absent)
            && setting.live == (twin.live && setting.section != Setting.Section.OPERATORS);
    }

    private static String shownDefault(Setting setting) {
        return ADAPTIVE_DEFAULTS.getOrDefault(setting, setting.absent);
    }

    private static String marks(Setting setting) {
        String place = switch (setting.form.place()) {
            case FILE -> " *file*";
            case PREFIXED -> "";
            case UNPREFIXED -> " *-D*";
        };
        return place + (setting.live ? " *live*" : "");
    }

    private static String cell(String text) {
        return text.replace("|", "\\|");
    }

    @Test
    void sample() throws Exception {
        StringBuilder text = new StringBuilder("""
            # Sample configuration for a Lockstep server. Copy it to zoo.cfg and edit it; docs/reference/settings.md describes every key.
            # Keys that ZooKeeper also has keep their names, units and defaults, so an existing zoo.cfg works unchanged.
            """);
        for (Setting.Section section : Setting.Section.values()) {
            String title = "\n# --- " + section.title + " ";
            text.append(title).append("-".repeat(SAMPLE_COLUMNS - title.length())).append('\n');
            for (Setting setting : Setting.of(section)) {
                comment(text, firstSentence(setting.meaning) + (setting.absent.equals("–") ? "" : range(setting))
                    .replace("≥", ">=").replace("≤", "<="));
                text.append(line(setting)).append('\n');
            }
        }
        Path file = TOP.resolve("conf/zoo_sample.cfg");
        assertSays(file, text.toString());
        assertEquals(2181, ConfigReader.readFile(file, new Properties()).clientPort());
    }

    private static String firstSentence(String markdown) {
        String plain = markdown.replaceAll("\\[([^]]*)\\]\\([^)]*\\)", "$1").replace("`", "");
        int end = plain.indexOf(". ");
        return end < 0 ? plain : plain.substring(0, end);
    }

    private static String range(Setting setting) {
        return OBVIOUS.contains(setting.form.range()) ? "" : " (" + setting.form.range() + ")";
    }

    private static void comment(StringBuilder text, String words) {
        int column = 0;
        for (String word : words.split(" ")) {
            if (column == 0 || column + word.length() + 1 > SAMPLE_COLUMNS) {
                text.append(column == 0 ? "#" : "\n#");
                column = 1;
            }
            text.append(' ').append(word);
            column += word.length() + 1;
        }
        text.append('\n');
    }

    private static String line(Setting setting) {
        if (SET.containsKey(setting)) {
            return setting.key + "=" + SET.get(setting);
        } else if (setting == Setting.SERVERS) {
            return IntStream.rangeClosed(1, 3).mapToObj(id -> "#server." + id + "=zk" + id + ".example.org:2888:3888")
                .collect(Collectors.joining("\n"));
        }
        String shown = shownDefault(setting);
        String absent = shown.equals("–") ? setting.form.range() : shown.replace("`", "");
        return "#" + setting.key + "=" + (shown.matches("[\\w.-]+") ? absent : "<" + absent + ">");
    }

    private static void assertSays(Path file, String text) throws IOException {
        if (Boolean.getBoolean("settings.write")) {
            Files.writeString(file, text);
        }
        assertEquals(text, Files.readString(file), file + " is not what the table of settings says: run this test with"
            + " -Dsettings.write=true");
    }

    @Test
    void theKeysMarkedAsReplicatedAreThoseOfTheViewRecord() {
        Set<String> replicated = new TreeSet<>(SharedSettings.of(2, FsyncPolicy.DURABLE).asConfig().keySet());
        assertEquals(replicated, Stream.of(Setting.values()).filter(setting -> setting.meaning.contains("[Replicated]"))
                .map(setting -> setting.key).collect(Collectors.toSet()));
    }
}
