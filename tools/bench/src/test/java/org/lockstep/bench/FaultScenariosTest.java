package org.lockstep.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mostly waits, so it has a class of its own, which runs beside {@link ComparisonTest}. */
@Tag("slow")
@Tag("bench")
class FaultScenariosTest {
    /** Apache ZooKeeper's leader is the sick one. Only lower bounds are checked, which hold on any machine. */
    @Tag("release")
    @Test
    void theScenariosInflictTheirFaults(@TempDir Path directory) throws Exception {
        ShortComparison result = ShortComparison.run(
                directory,
                "--servers 3 --sides apache --turns 3 --server-heap 128 --cold-seconds 0.2"
                        + " --only single-writer,sick-pause,sick-distant,hot-read,sick-kill");
        String table = result.output();
        assertTrue(result.candidate("single writer warm, beside two busy loops: p50") > 0, table);
        assertTrue(result.candidate("hot znode, 5 ms apart: p99 of writes") >= 15, table);
        assertTrue(result.candidate("pauses: longest wait, including the onset") >= 150, table);
        assertTrue(result.candidate("20 ms away: longest wait, including the onset") >= 80, table);
        assertTrue(result.candidate("kill -9: connections lost at the other servers") >= 8, table);
        assertTrue(result.candidate("kill -9: longest gap between writes, leader") > 20, table);
        assertEquals(0, result.candidate("kill -9: acknowledged writes lost"), table);
    }

    /** Only an election keeps ZooKeeper's writers waiting this long. */
    @Test
    @Tag("release")
    void theLeaderIsTheVictimOfItsTrial(@TempDir Path directory) throws Exception {
        ShortComparison result =
                ShortComparison.run(directory, "--servers 3 --sides apache --server-heap 128 --only leader-kill");

        assertTrue(result.candidate("leader-kill: longest gap between writes") >= 200, result.output());
    }

    @Test
    @Tag("release")
    void theRegionsAreApartAndTheirServerFailsAndReturns(@TempDir Path directory) throws Exception {
        ShortComparison result = ShortComparison.run(
                directory, "--servers 3 --sides lockstep --server-heap 128 --only regions-latency,regions-kill");
        String table = result.output();
        assertTrue(result.candidate("regions-latency: region 3, p50 of writes") >= 50, table);
        assertTrue(result.candidate("regions-kill: longest gap between writes") >= 60, table);
        assertTrue(result.candidate("regions-kill, return: longest gap between reads") >= 5, table);
    }
}
