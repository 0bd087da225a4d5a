package org.lockstep.bench;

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
import javax.xml.parsers.DocumentBuilderFactory;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** {@code --report}, on a copy of the real performance page. */
class ReportTest {
    @TempDir
    Path docs;

    private final ByteArrayOutputStream progress = new ByteArrayOutputStream();
    private Path page;

    @BeforeEach
    void copyPage() throws IOException {
        page = Files.copy(Path.of("../docs/performance.md"), docs.resolve("performance.md"));
    }

    @Test
    void aRunReplacesOnlyTheResultsOfItsTopics() throws Exception {
        String prose = prose();
        ReportFiles files = ReportFiles.open(docs);
        files.writePage(Map.of("tls", "first run", "memory", "<0.01 $1"));
        assertTrue(Files.readString(page).contains("<0.01 $1"));

        files.writePage(Map.of("memory", "second run"));
        String text = Files.readString(page);
        assertTrue(text.contains("second run") && text.contains("first run"), text);
        assertFalse(text.contains("$1"), text);
        assertEquals(prose, prose());
    }

    @Test
    void aMissingEndMarkerIsRejected() throws IOException {
        Files.writeString(page, Files.readString(page).replaceFirst("<!-- /zkBench -->", ""));
        UsageException error = assertThrows(UsageException.class, () -> ReportFiles.open(docs));
        assertTrue(error.getMessage().contains("<!-- zkBench one-server -->"), error.getMessage());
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
                ReportTables.of(List.of(throughput(), lost, unmeasured))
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
                ReportTables.greedy(List.of(Greed.LIST), scores.rows())
                        .lines()
                        .skip(2)
                        .toList());
    }

    @Test
    void barsAreProportionalToTheMedians() throws Exception {
        ReportFiles.open(docs)
                .writeChart("performance.svg", BarChart.throughput(Map.of("A & <B>", List.of(throughput())), 2));
        List<Double> widths = barWidths();
        assertEquals(2, widths.size());
        assertEquals(4, widths.get(1) / widths.get(0), 0.01);
    }

    @Test
    void eachGroupOfTheSickServerChartHasItsOwnScale() throws Exception {
        Scoreboard board = new Scoreboard();
        Score pauses = board.millis(SickServer.PAUSES + ": p99 of writes, leader");
        Score kill = board.millis("kill -9: " + ScenarioRunner.GAP + ", follower");
        List.of(20, 5).forEach(millis -> pauses.addWorst(true, millis));
        pauses.addWorst(false, 10);
        kill.addWorst(true, 100);
        kill.addWorst(false, 1000);
        ReportFiles.open(docs).writeChart("performance.svg", BarChart.sickServer(board.rows()));
        assertEquals(List.of(410.0, 205.0, 41.0, 410.0), barWidths());
    }

    /** jcmd cannot attach to Apache ZooKeeper, so the memory topic fails between two that succeed. */
    @Test
    @Tag("slow")
    void aFailedTopicLosesNeitherEarlierNorLaterResults() throws Exception {
        int code = report("--only one-server,memory,three-servers --rounds 1 --seconds 0.2 --warmup 0"
                + " --server-heap 256 --apache-jvm -XX:+DisableAttachMechanism");
        String text = Files.readString(page).split("<!-- zkBench sick-server -->")[0];
        String log = progress.toString(StandardCharsets.UTF_8);
        assertEquals(ZkBench.EXIT_FAILED, code, log);
        assertTrue(log.strip().endsWith("Failed topics: memory"), log);
        assertTrue(text.contains("This table is incomplete"), text);
        String row = "\\| set, durable \\(ops/s\\) \\| [\\d,.]+ \\| [\\d,.]+ \\|.*";
        assertEquals(2, text.lines().filter(line -> line.matches(row)).count(), text);
        long throughputRows =
                text.lines().filter(line -> line.contains("(ops/s)")).count();
        assertEquals(2 * throughputRows, barWidths().size());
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

    /** The widths of the chart's bars, without the two of the legend. */
    private List<Double> barWidths() throws Exception {
        NodeList bars = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(docs.resolve("performance.svg").toFile())
                .getElementsByTagName("rect");
        List<Double> widths = new ArrayList<>();
        for (int i = 2; i < bars.getLength(); i++) {
            widths.add(Double.parseDouble(((Element) bars.item(i)).getAttribute("width")));
        }
        return widths;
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
