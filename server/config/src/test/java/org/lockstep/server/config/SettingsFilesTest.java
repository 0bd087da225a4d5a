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

    private static final String INTRODUCTION = """
        # Settings

        `zoo.cfg` is a Java properties file. It overrides `-Dzookeeper.KEY=VALUE`. Sizes accept `k`, `m` and `g`. Allowed values are in
        parentheses; others that ZooKeeper accepts are [replaced, with a warning](compatibility.md#configuration-keys).

        - *file* keys work only in the file.
        - *-D* keys also work as `-DKEY=VALUE`.
        - *live* keys take effect on [reload](../tasks/reload-the-configuration.md); the others need a restart.
        - *Replicated* keys have one value for the whole ensemble.

        `SettingsFilesTest` generates this page from `Setting.java`.
        """;

    private static final String LIMITS_AND_FORMATS = """

        ## Memory budget

        Each kind of data has a share. The shares total 90% of the heap and 36% of direct memory
        (`-XX:MaxDirectMemorySize`, counted up to the heap's size).

        | data | share of the heap | when full |
        |---|---|---|
        | Requests being received, and large unanswered ones | 5%, and 5% of direct memory | From half full, requests above 2 KiB wait in their sockets |
        | Queued requests | 4% | Their connections are not read |
        | Writes being replicated | 3% | Writers are not read, and multis and writes of 2 KiB or more wait |
        | Changes not yet checkpointed, and the event journal | 20% | As above. The journal takes at most half; the rest of it is extra |
        | Indexes of the [stored state](../internals/storage.md#the-state) | 4% | Blocks grow, and runs are merged |
        | `cacheBytes`, and large child lists | 8% and 4% | Entries are evicted |
        | Watches and ephemerals | 24% | They [borrow](#watches-and-ephemerals) 6% from the cache, and then 10% from the changes |
        | A response that is not streamed | 6%, at most 64 MiB | MARSHALLINGERROR, logged |
        | Streamed responses | 8% | The client that holds the most is disconnected. A single response may take twice this share, or the share plus one znode's data |
        | Unsent output | 25% of direct memory | From half full, responses wait once a client's output would reach 16 KiB. When full, the client with the most is disconnected |
        | Audit log queue | 1% | Entries are dropped and counted |
        | Admin responses | 3%, and 6% of direct memory | Long lists are streamed; the longest idle connection is closed |

        Two things come on top, so do not plan to fill every share at once. Under a non-durable policy, writes that wait for a slow disk may take an eighth of the heap.
        [Recursive removals](../tasks/clickhouse.md#recursive-removals) may take about a third of it until the next checkpoint.

        Waiting requests are served in order of arrival, and other clients' pings and small requests pass them. Their sessions do not
        expire, but a client may reconnect after waiting for most of its session timeout. While others wait for memory, a client that
        stalls for two seconds in a large request or response is disconnected.

        Connections are outside the budget. Each takes a few KiB, plus up to 12 KiB for input, and several times that with TLS.
        On a small heap, set `maxCnxns` if you could get tens of thousands.

        ### Watches and ephemerals

        Together they may take 40% of the heap. Setting `watchBytes` or `ephemeralBytes` above its default raises that total by as much.

        | item | bytes, with compressed references |
        |---|---|
        | The first watch on a path | 60 plus the path |
        | Each watch on a path that many clients share | 15 to 25 |
        | A persistent watch | As two watches |
        | A path with recursive watches | Another 130 plus the path |
        | An ephemeral, container or TTL node | 90 plus the path |

        The limit for one connection counts its watches as if it shared no path.

        A create beyond a limit fails with BADARGUMENTS. A watch beyond a limit closes its connection, because Curator's caches would ignore an error.
        The client retries, possibly at another server, and [expires](compatibility.md#clients-that-are-refused-repeatedly) if it is refused for a whole session timeout.
        A server also closes the connections with the most watches if ephemerals
        that other servers have admitted need their memory.

        No client loses its watches to make room for another's, so leaked watches stay until their client disconnects. A [reserve](../internals/architecture.md#the-watch-reserve) for clients with few watches keeps locks and latches working meanwhile.
        The runbook says how to [find the leak](../tasks/troubleshooting.md#memory-is-running-out).

        ## Built-in limits

        See also those on [replies](compatibility.md#capacity), [replays](compatibility.md#persistent-watches-after-a-reconnect),
        [open files](admin-interfaces.md#open-files) and [ClickHouse](../tasks/clickhouse.md#limits).

        | resource | limit | when exceeded |
        |---|---|---|
        | Queued requests of one client | 1,024, or 4 MiB | Its socket is not read |
        | A listing or a znode's data | 3% of the heap, at most 8 MiB | It is [streamed](compatibility.md#large-responses) |
        | Watches that `restart --keep-clients` passes on | About 2 million per GB of heap, and a quarter of what is left for one client | The other clients reconnect |
        | Concurrent streamed responses | 64 | Further ones wait |
        | Concurrent streamed `multiRead` responses in ZooKeeper's form, in addition | One per 17 MB of heap, at most 64 | Further ones wait |
        | Admin and `/metrics` connections | 200 | The longest idle one is closed, so health checks get through |
        | A server's in-flight writes of 16 KiB or more | 2 MiB; multis count four times | They queue, one per connection; other clients' smaller writes pass |
        | A server's in-flight multis | 256 KiB | They queue, because applying one blocks other writes |
        | A server's in-flight quota changes | 1 | They queue; after a large one, other writes get nine times as long first |

        If you start `java` yourself, pass `-XX:G1HeapRegionSize=4m`. Otherwise objects of 512 KiB or more fragment a heap below 8 GB,
        and one large response can crash a server whose heap is half free.

        ## File formats

        Configuration, `myid`, JAAS, PEM and password files may be UTF-8 or UTF-16, with any line endings and an optional byte order
        mark. Configuration and password files may also be Latin-1.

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
                    text.append("| `").append(setting.key).append('`').append(marks(setting)).append(" | ").append(setting.absent)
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
        String absent = setting.absent.equals("–") ? setting.form.range() : setting.absent.replace("`", "");
        return "#" + setting.key + "=" + (setting.absent.matches("[\\w.-]+") ? absent : "<" + absent + ">");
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
