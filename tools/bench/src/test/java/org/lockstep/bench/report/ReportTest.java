package org.lockstep.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.CommandLines;
import org.lockstep.bench.ZkBench;
import org.lockstep.bench.availability.Availability;
import org.lockstep.bench.greedy.Greed;
import org.lockstep.bench.greedy.GreedyScores;
import org.lockstep.bench.greedy.GreedyTable;
import org.lockstep.bench.report.Headlines.Source;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Scoreboard;
import org.lockstep.bench.results.Tables;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.support.UsageException;
import org.lockstep.bench.throughput.FsyncPolicies;

/** {@code --report}, on a copy of the real pages. */
class ReportTest {
    private static final Path README = Path.of("../../README.md");

    @TempDir
    Path directory;

    private final ByteArrayOutputStream progress = new ByteArrayOutputStream();
    private Path docs;
    private Path page;
    private Path secondPage;

    @BeforeEach
    void copyPages() throws IOException {
        docs = Files.createDirectory(directory.resolve("docs"));
        Files.createDirectory(docs.resolve("reference"));
        page = copy("reference/performance.md");
        secondPage = copy("reference/more-benchmarks.md");
    }

    private Path copy(String name) throws IOException {
        return Files.copy(Path.of("../../docs", name), docs.resolve(name));
    }

    @Test
    void aRunReplacesOnlyTheResultsOfItsTopics() throws Exception {
        String prose = prose();
        ReportFiles files = ReportFiles.open(docs);
        files.writeTables(Map.of("cloud", "first run", "small", "<0.01 $1"));
        assertTrue(Files.readString(page).contains("<0.01 $1"));

        files.writeTables(Map.of("small", "second run", "tls", "a topic that the page lacks"));
        String text = Files.readString(page) + Files.readString(secondPage);
        assertTrue(text.contains("second run") && text.contains("first run"), text);
        assertFalse(text.contains("$1"), text);
        assertEquals(prose, prose());
    }

    @Test
    void aRunOfAWholePageLeavesNoEarlierTableThere() throws Exception {
        ReportFiles files = ReportFiles.open(docs);
        files.writeTables(Map.of("small", "an earlier table"));
        String otherTables = Files.readString(secondPage);

        files.clear(Report.MAIN, "a new run");

        List<String> sections = Pattern.compile("(?s)<!-- zkBench \\S+ -->(.*?)<!-- /zkBench -->")
                .matcher(Files.readString(page))
                .results()
                .map(section -> section.group(1).strip())
                .distinct()
                .toList();
        assertEquals(List.of("a new run", ReportFiles.UNMEASURED), sections);
        assertEquals(otherTables, Files.readString(secondPage));
        assertEquals("a new run", files.runOf("small"));
    }

    @Test
    void aMissingEndMarkerIsRejected() throws IOException {
        Files.writeString(page, Files.readString(page).replaceFirst("<!-- /zkBench -->", ""));
        UsageException error = assertThrows(UsageException.class, () -> ReportFiles.open(docs));
        assertTrue(error.getMessage().contains("<!-- zkBench run -->"), error.getMessage());
    }

    @Test
    void tablesShowMedianRangeAndRatioButNoTarget() {
        Score lost = new Score("lost", "connections", Target.valueAtMost(0));
        lost.count(true, 8);
        lost.count(false, 0);
        Score unmeasured = new Score("p50", "us", Target.none());
        assertEquals(
                List.of(
                        "| get (ops/s) | 1,000 (900–1,500) | 4,000 | 4.00 |",
                        "| lost | 8 | 0 | – |",
                        "| p50 (µs) | – | – | – |"),
                Tables.withRatios(List.of(throughput(), lost, unmeasured))
                        .lines()
                        .skip(2)
                        .toList());
    }

    @Test
    void theGreedyTableReportsAHang() {
        GreedyScores scores = new GreedyScores(Greed.LIST);
        scores.addLatencies(true, latencies(1, 2), latencies(500, 600));
        scores.addLatencies(false, latencies(3, 4), latencies(5, 6));
        scores.addOutcome(true, true, 0, true, true);
        scores.addOutcome(false, true, 0, true, false);
        assertEquals(
                List.of(
                        "| (no greedy clients) | 1.00 | 3.00 | 2.00 | 4.00 |",
                        "| `greedy-list`: lists 100,000 children | 500 | 5.00 | 600 | 6.00 |",
                        "",
                        "- greedy-list: a server hung (Apache ZooKeeper 0, Lockstep 1)."),
                GreedyTable.of(List.of(Greed.LIST), scores.rows())
                        .lines()
                        .skip(2)
                        .toList());
    }

    @Test
    void theRolesOfTheSickServerBecomeColumns() {
        Scoreboard board = new Scoreboard();
        Score leader = board.millis("kill -9: longest gap between writes, leader");
        List.of(20, 5).forEach(millis -> leader.addWorst(true, millis));
        leader.addWorst(false, 10);
        board.never("kill -9: acknowledged writes lost", "writes").count(false, 0);
        String tables = Tables.byRole(board.rows());
        assertEquals(
                List.of(
                        "| kill -9: longest gap between writes (ms) | – | – | – | – | 20.0 | 10.0 |",
                        "| kill -9: acknowledged writes lost | – | 0 | – |"),
                tables.lines().filter(line -> line.startsWith("| kill")).toList());
    }

    @Test
    void theGapsOfAFaultShareARow() {
        Scoreboard board = new Scoreboard();
        board.millis("member-kill: longest gap between writes").add(true, 20);
        board.millis("member-kill: longest gap between writes").add(false, 40);
        board.millis("member-kill: longest gap between reads").add(false, 10);
        board.millis("slow-kill, return: longest gap between writes").add(false, 500);
        board.millis("member-pauses: p99 of reads").add(true, 8);

        String tables = Availability.tables(board.rows());

        assertEquals(
                List.of(
                        "| `member-kill`: kill -9 of a follower (ms) | 20.0 | 40.0 | – | 10.0 |",
                        "| `slow-kill`: the server returns (ms) | – | 500 | – | – |",
                        "| member-pauses: p99 of reads (ms) | 8.00 | – | – |"),
                tables.lines().filter(line -> line.contains("(ms)")).toList());
        assertEquals(
                List.of("| Write pause, follower killed (ms) | 20.0 | 40.0 | **worse** |"),
                headlines(Map.of("faults", tables)));
    }

    @Test
    void theReadmeShowsTheFiguresOfThePage() throws Exception {
        Path readme = Files.writeString(
                directory.resolve("README.md"), Files.readString(README).replace("| ZooKeeper |", "| outdated |"));
        ReportFiles files = ReportFiles.open(docs);
        files.writeHeadlines();

        String remedy = "Run: bin/zkBench.sh --compare --report docs --only headlines";
        assertEquals(Files.readString(readme), Files.readString(README), remedy);
        Map<String, String> tables = files.mainTables();
        List<Source> missing = Stream.concat(Headlines.TYPICAL.stream(), Headlines.LOSSES.stream())
                .filter(source ->
                        !ReportFiles.UNMEASURED.equals(tables.get(source.topic().word())))
                .filter(source -> source.find(tables).isEmpty())
                .toList();
        assertEquals(List.of(), missing);
    }

    @Test
    void theHeadlinesEndWithTheWorstLossAndIgnoreOtherColumns() {
        String small = """
                | | Apache ZooKeeper | Lockstep |
                |---|--:|--:|
                | start until all three serve (s) | 4.00 (3.00–5.00) | 8.00 |
                | 200 requests a second: p50 of writes (ms) | 2.00 | 2.10 |
                | idle: CPU (millicores) | 2.00 | 10.0 |""";

        assertEquals(
                List.of(
                        "| Median write, 200 requests a second after a start (ms) | 2.00 | 2.10 | the same |",
                        "| Idle CPU per server (millicores) | 2.00 | 10.0 | **worse** |"),
                headlines(Map.of("small", small)));
        assertEquals(List.of(), headlines(Map.of("small", small.replace("Apache ZooKeeper", "Lockstep before"))));
    }

    /** Standalone servers take the place of the report's three ensembles. */
    @Tag("release")
    @Test
    @Tag("slow")
    void everyFsyncPolicyIsMeasured() throws Exception {
        ComparisonOptions options = CommandLines.comparison(
                List.of("--rounds", "1", "--seconds", "0.1", "--warmup", "0", "--server-heap", "128"));
        String table;
        try (Runner runner = Runner.open(options, System.err)) {
            FsyncPolicies.run(runner);
            table = ReportTopic.FSYNC_POLICIES.table(runner);
        }
        assertEquals("""
                | | `durable` | `no-sync` | `write-barrier` |
                |---|--:|--:|--:|
                | set (ops/s) | N | N | N |
                | set, p99 (µs) | N | N | N |
                | set, single client, p50 (µs) | N | N | N |
                | set and `sync`, single client, p50 (µs) | N | N | N |
                | set outside a barrier path (ops/s) | – | N | N |
                | set inside it, p50 (µs) | – | N | N |""", table.replaceAll("\\| [\\d,.]+", "| N"));
    }

    /** ZooKeeper's JVM does not start, so only the topic without it succeeds. */
    @Tag("release")
    @Test
    @Tag("slow")
    void aFailedTopicIsMarkedAndDoesNotStopTheNext() throws Exception {
        int code = report("--only one-server,io-threads --rounds 1 --seconds 0.1 --warmup 0 --scale 0.002"
                + " --server-heap 256 --apache-jvm -XX:+NoSuchFlag");

        String log = progress.toString(StandardCharsets.UTF_8);
        assertEquals(ZkBench.EXIT_FAILED, code, log);
        assertTrue(log.contains("io-threads took") && log.strip().endsWith("Failed topics: one-server"), log);
        String section = ReportFiles.open(docs).read("one-server");
        assertTrue(section.contains("This table is incomplete") && section.contains("Run of "), section);
    }

    private int report(String options) {
        List<String> words =
                new ArrayList<>(List.of("--compare", "--report", docs.toString(), "--dir", docs.toString()));
        words.addAll(List.of(options.split(" ")));
        return ZkBench.run(words, System.out, new PrintStream(progress, true, StandardCharsets.UTF_8));
    }

    private String prose() throws IOException {
        return Files.readString(page).replaceAll("(?s)<!-- zkBench .*?<!-- /zkBench -->", "");
    }

    private static List<String> headlines(Map<String, String> tables) {
        return Headlines.table(tables).lines().skip(2).toList();
    }

    private static Score throughput() {
        Score row = new Score("get", "ops/s", Target.ratioAtLeast(4));
        List.of(1500, 900, 1000).forEach(value -> row.add(true, value));
        row.add(false, 4000);
        return row;
    }

    private static GreedyScores.Felt latencies(long readMillis, long writeMillis) {
        Histogram reads = new Histogram(4);
        Histogram writes = new Histogram(4);
        reads.recordValue(readMillis * 1_000_000);
        writes.recordValue(writeMillis * 1_000_000);
        return new GreedyScores.Felt(reads, writes);
    }
}
