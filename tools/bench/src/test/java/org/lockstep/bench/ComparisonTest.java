package org.lockstep.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.ShortComparison.Row;
import org.lockstep.bench.sizes.SizeLoad;

/** Runs the benchmarks briefly. A load that failed or measured nothing shows as an error or a zero. */
@Tag("slow")
@Tag("bench")
class ComparisonTest {
    @TempDir
    Path directory;

    @Tag("release")
    @Test
    void bothSidesOfEveryRowAreMeasured() throws Exception {
        ShortComparison result = ShortComparison.run(directory, "--sides apache,apache --only get-1x1,create-durable,heap,restart --znodes 3000 --server-heap 256");
        assertEquals(List.of("create, durable", "create, durable, p99", "get, single client, p50", "live heap per znode",
                "private memory of the process", "start with a class archive", "restart with 3,000 znodes", "first start"),
                result.rows().stream().map(Row::title).toList(), result.output());
        for (Row row : result.rows()) {
            double baseline = ShortComparison.median(row.baseline());
            double candidate = ShortComparison.median(row.candidate());
            assertTrue(baseline > 0 && candidate > 0, result.output());
            double ratio = Double.parseDouble(row.ratio());
            assertEquals(candidate / baseline, ratio, 0.01 + 0.05 * ratio, result.output());
        }
    }

    /** The servers grant timeouts of minutes, so that not even a stalled machine may cost a session. */
    @Tag("release")
    @Test
    void overloadCountsNoSessionThatHasSurvived() throws Exception {
        ShortComparison result = ShortComparison.run(directory, "--servers 3 --sides lockstep --only overload --overload-seconds 0.2 --warmup 0 --server-heap 256"
                + " --lockstep-set minSessionTimeout=" + PATIENCE.toMillis()
                + " --lockstep-set maxSessionTimeout=" + PATIENCE.toMillis());
        assertEquals(0, result.candidate("overload for 0 s: sessions lost, of 9"), result.output());
    }

    @Tag("release")
    @Test
    void theLoadsOfLargeInstallationsRun() throws Exception {
        ShortComparison result = ShortComparison.run(directory, "--sides lockstep --only fan-out,small-beside-large,slow-fsync,io-threads --scale 0.002 --server-heap 256");
        assertEquals(4 + 2, result.rows().size(), result.output());
        for (String title : List.of(SizeLoad.FAN_OUT.title, SizeLoad.SLOW_FSYNC.title, "CPU time of the main thread per get, ioThreads=2")) {
            assertTrue(result.candidate(title) > 0, title + "\n" + result.output());
        }
    }

    /** At each size, sets are sent for ten times --seconds. */
    @Tag("release")
    @Test
    void growthIsMeasuredAtThreeSizes() throws Exception {
        ShortComparison result = ShortComparison.run(directory, "--sides lockstep --only growth --scale 0.002 --seconds 0.1");
        assertEquals(3 * 6, result.rows().size(), result.output());
        assertTrue(result.candidate("restart after kill -9, 20,000 znodes") > 0, result.output());
    }

    /** Lockstep's script needs the packaged server and tools, which this module's tests cannot rely on. */
    @Tag("release")
    @Test
    void aSmallInstallationIsMeasured() throws Exception {
        String arguments = "--sides apache --only small --scale 0.01 --phases all=0,rate-200=2,idle=1,sessions=1,saturate=0.5";
        String output = ShortComparison.run(directory, arguments).output();
        for (String title : List.of(
                "start until all three serve (s)",
                "200 requests a second: p50 of reads (ms)",
                "200 requests a second: p50 of writes (ms)",
                "200 requests a second: wake-ups of all servers (per write)",
                "200 requests a second: TCP segments between servers (per write)",
                "warm, 200 requests a second: p50 of writes (ms)",
                "idle: CPU (millicores)",
                "idle: wake-ups (per second)",
                "10 idle sessions: private memory (MiB)")) {
            assertPositive(output, title);
        }
    }

    @Tag("release")
    @Test
    void aQuietDayIsMeasured() throws Exception {
        String output = ShortComparison.run(directory, "--sides apache --only quiet-day --scale 0.01 --phases all=1").output();

        for (String title : List.of("later: p99 of writes (ms)", "its return: longest write at the others (ms)")) {
            assertPositive(output, title);
        }
    }

    @Tag("release")
    @Test
    void theRecipesRun() throws Exception {
        String output = ShortComparison.run(directory, "--sides lockstep --only queue,locks --scale 0.002 --seconds 0.1 --server-heap 256").output();
        for (String title : List.of("consumer after 2,000 items (items/s)", "8 clients, one lock (ops/s)")) {
            assertPositive(output, title);
        }
    }

    private static void assertPositive(String output, String title) {
        Pattern positive = Pattern.compile(Pattern.quote("| " + title + " | ") + "[0.]*[1-9]");
        assertTrue(positive.matcher(output).find(), title + "\n" + output);
    }
}
