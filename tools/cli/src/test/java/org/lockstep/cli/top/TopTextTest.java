package org.lockstep.cli.top;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The layout of top on wide and narrow screens. */
class TopTextTest {
    private static final int UNLIMITED = Integer.MAX_VALUE;
    private static final TopText TEXT = new TopText(
            Map.of(
                    "servers", List.of(server(1), server(2), server(3)),
                    "top",
                            Map.of(
                                    "paths", ranking("path", "/app/\033[2J"),
                                    "addresses", ranking("address", "192.168.100.20"),
                                    "sessions", ranking("session", "0x10000a1b2c3d000"),
                                    "operations", ranking("operation", "getChildren"))),
            false);

    private static Map<String, Object> server(int id) {
        Map<String, Object> metrics = Map.of(
                "restart", Map.of("answer", "yes"),
                "reads", Map.of("per_second", 123_456, "p99_us", 1_100),
                "writes", Map.of("per_second", 65_432, "p50_us", 2_200, "p99_us", 33_000),
                "flushes", Map.of("p50_us", 4_400, "p99_us", 55_000),
                "connections", 6_000,
                "outstanding_requests", 77,
                "disk_free_bytes", 888_800_000_000L);
        return Map.of("id", id, "host", "zk" + id + ".example.org", "state", "follower", "figures", metrics);
    }

    private static List<Map<String, Object>> ranking(String key, String prefix) {
        return IntStream.range(0, 10)
                .mapToObj(i -> Map.<String, Object>of(key, prefix + i, "requests_per_second", 9_000 - i))
                .toList();
    }

    @Test
    void serversThatCannotBeSeenAreExplained() {
        TopText partial =
                new TopText(Map.of("servers", List.of(server(1), Map.of("id", 2, "state", "unknown"))), false);
        assertTrue(partial.lines(UNLIMITED, UNLIMITED).get(3).contains("cannot see all others"));
    }

    private static Set<String> words(List<String> lines) {
        return new HashSet<>(
                List.of(String.join(" ", lines).replace("req/s", "requests/s").split(" +")));
    }

    @Test
    void peopleSeeRoles() {
        List<String> lines = new TopText(Map.of("servers", List.of(server(1))), true).lines(UNLIMITED, UNLIMITED);
        assertEquals("role", lines.get(0).split(" +")[2]);
        assertEquals("member", lines.get(1).split(" +")[2]);
    }

    @Test
    void scriptsGetFixedColumns() {
        List<String> lines = TEXT.lines(UNLIMITED, UNLIMITED);
        assertEquals(
                "1   zk1.example.org        follower     yes        123456    65432    1.1 ms    2.2 ms / 33 ms    4.4 ms / 55 ms     6000       77  888.8 GB",
                lines.get(1));
        assertEquals("      9000  /app/?[2J0", lines.get(6));
        assertEquals(
                "      9000  192.168.100.200             9000  0x10000a1b2c3d0000          9000  getChildren0",
                lines.get(18));
    }

    @Test
    void longNamesAndAddressesWidenTheirColumns() {
        String pod = "zk-lockstep-0.zk-lockstep-servers.some-namespace.svc.cluster.local";
        List<String> lines = new TopText(
                        Map.of(
                                "servers", List.of(Map.of("id", 1, "host", pod, "state", "follower"), server(2)),
                                "top",
                                        Map.of(
                                                "addresses",
                                                        ranking("address", "2001:db8:1234:5678:9abc:def0:1234:567"),
                                                "sessions", ranking("session", "0x10000a1b2c3d000"))),
                        false)
                .lines(UNLIMITED, UNLIMITED);
        assertEquals(lines.get(0).indexOf("state"), lines.get(1).indexOf("follower"));
        assertEquals(lines.get(0).indexOf("state"), lines.get(2).indexOf("follower"));
        assertEquals(lines.get(6).indexOf("sessions"), lines.get(7).indexOf("0x1"));
    }

    @ParameterizedTest
    @ValueSource(ints = {70, 80, 100, 132})
    void aNarrowScreenLosesNothing(int width) {
        List<String> lines = TEXT.lines(width, UNLIMITED);
        assertTrue(lines.stream().allMatch(line -> line.length() <= width), String.join("\n", lines));
        assertEquals(words(TEXT.lines(UNLIMITED, UNLIMITED)), words(lines));
    }

    @Test
    void everyTableFitsOnAStandardTerminal() {
        List<String> lines = TEXT.lines(80, 23);
        String screen = String.join("\n", lines);
        assertTrue(lines.size() <= 23, screen);
        for (String cell : List.of("888.8 GB", "/app/?[2J2", "192.168.100.202", "0x10000a1b2c3d0002", "getChildren2")) {
            assertTrue(screen.contains(cell), screen);
        }
    }
}
