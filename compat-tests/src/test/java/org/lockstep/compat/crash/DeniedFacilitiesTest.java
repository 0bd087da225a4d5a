package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** Runs a server in sandboxes that deny system calls, or hide /proc and /sys. Needs root and gcc. */
@Tag("slow")
class DeniedFacilitiesTest {
    private static final Pattern WARNING = Pattern.compile("WARN .* Cannot use (.+?) \\(");
    private static final String BOOT_ID = "/proc/sys/kernel/random/boot_id";
    private static final String HOST_NAME = "/proc/sys/kernel/hostname";
    private static final int TIMEOUT_MILLIS = 30_000;

    private final int metricsPort = FreePorts.next();
    private ServerOptions options;

    @BeforeEach
    void configure(@TempDir Path scratch) {
        options = new ServerOptions(scratch)
                .set("eventReplay", "true") // only that needs ioctl
                .set("checkpointBytes", "1m")
                .set("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                .set("metricsProvider.httpHost", ServerProcess.HOST)
                .set("metricsProvider.httpPort", Integer.toString(metricsPort));
    }

    @Test
    void servesWithoutAnyOptionalSystemCall() throws Exception {
        deny("mincore madvise fadvise64 getpriority setpriority ioctl inotify_add_watch statfs");
        leaveNoMemoryForThePageCache();
        assertServesAndWarnsOf("mincore", "madvise", "setpriority", "ioctl", "inotify", "statfs");
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({
        "mincore, mincore",
        "madvise, madvise",
        "setpriority, setpriority",
        "ioctl, ioctl",
        "statfs, statfs",
        "inotify_add_watch, inotify",
        "fadvise64,"
    })
    void servesWithoutOneOptionalSystemCall(String call, String warning) throws Exception {
        deny(call);
        if (call.equals("madvise")) {
            leaveNoMemoryForThePageCache();
        }
        assertServesAndWarnsOf(Stream.ofNullable(warning).toArray(String[]::new));
    }

    @Tag("release")
    @Test
    @Tag("root")
    void servesWithoutProcAndSys() throws Exception {
        mountPrivately("mount -t tmpfs none /proc; mount -t tmpfs none /sys");
        // The launcher would find its libraries through /proc.
        options.environment(Map.of("LD_LIBRARY_PATH", System.getProperty("java.home") + "/lib"));
        assertServesAndWarnsOf(BOOT_ID, HOST_NAME, "/proc/self");
    }

    /** As under systemd's ProcSubset=pid and ProtectProc=invisible, which also hide the table of mounts. */
    @Tag("release")
    @Test
    @Tag("root")
    void measuresTheFreeSpaceWhenProcShowsOnlyProcesses() throws Exception {
        mountPrivately("mount -t proc -o subset=pid,hidepid=invisible proc /proc");
        options.set("diskReserveBytes", "1000000g");
        try (LockstepProcess server = new LockstepProcess(options)) {
            server.start();
            assertEquals(1, SmallDisk.metric(server, "zk_disk_low"), server::logTail);
            assertEquals(List.of(BOOT_ID), warnings(server.log()));
        }
    }

    /** Container runtimes mask a file by mounting /dev/null on it. It then reads the same after a reboot. */
    @Test
    @Tag("root")
    void anEmptyBootIdNeverMatchesThatOfAnEarlierStart() throws Exception {
        mountPrivately("mount --bind /dev/null " + BOOT_ID);
        options.set("fsyncPolicy", "no-sync");
        Workload workload = new Workload(1, 1, new WorkloadClient.Options(8, 0, true));
        try (LockstepProcess server = new LockstepProcess(options)) {
            Path recorded = server.dataDir().resolve("lockstep-3/tail.boot");
            server.start();
            workload.start(server.port());
            assertEquals(0, workload.run(100), server::logTail);
            workload.disconnect();
            String first = Files.readString(recorded);
            server.stop();

            server.start();

            assertNotEquals(first, Files.readString(recorded));
            assertEquals(List.of(BOOT_ID, BOOT_ID), warnings(server.log()));
            AckCheck.check(server.port(), workload, 0, 0);
        }
    }

    /** Command 6 of fcntl is F_SETLK. */
    @Tag("release")
    @ParameterizedTest
    @CsvSource({
        "fsync, 3, needs fsync",
        "fdatasync, 3, needs fdatasync",
        "fcntl:1=6, 3, needs file locks",
        "epoll_ctl, 1, epoll_ctl",
        "timerfd_create, 1, timerfd_create"
    })
    void aRefusedStartNamesTheSystemCall(String rule, int exitCode, String message) throws Exception {
        deny(rule);
        assertRefusesToStart(options, exitCode, message);
    }

    @Tag("release")
    @Test
    void aRefusedStartNamesAnArchitectureWithoutLmdb() throws Exception {
        assertRefusesToStart(options.jvmFlag("-Dos.arch=s390x"), 3, "does not support the architecture s390x");
    }

    static void assertRefusesToStart(ServerOptions options, int exitCode, String message) throws IOException {
        try (LockstepProcess server = new LockstepProcess(options)) {
            server.launch();
            assertEquals(exitCode, server.awaitExit(PATIENCE), server::logTail);
            assertTrue(server.errors().get(0).lines().findFirst().orElseThrow().contains(message), server::logTail);
        }
    }

    private void deny(String rules) throws IOException {
        options.commandPrefix(NativeShim.denying(List.of(rules.split(" "))));
    }

    private void mountPrivately(String commands) {
        options.commandPrefix(List.of("unshare", "--mount", "sh", "-ec", commands + "; exec \"$@\"", "sh"));
    }

    /** madvise is called only if the tables exceed the memory outside the heap. Little of this heap is touched. */
    private void leaveNoMemoryForThePageCache() {
        long memoryBytes =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        int heapMegabytes = (int) (memoryBytes >> 20) - 64;
        options.heapMegabytes(heapMegabytes)
                .jvmFlag("-Xms" + heapMegabytes + "m")
                .jvmFlag("-Xmn64m");
    }

    /** Loads a server, kills it, and loads it again. Each of the two runs must warn once of each facility. */
    private void assertServesAndWarnsOf(String... facilities) throws Exception {
        List<String> expected = Stream.of(facilities).sorted().toList();
        Workload workload = new Workload(2, 1, new WorkloadClient.Options(8, 0, true, 50_000));
        try (LockstepProcess server = new LockstepProcess(options)) {
            server.start();
            workload.start(server.port());
            loadUntil(server, workload, 0, expected, 1);
            server.kill();
            int logOffset = server.log().length();

            server.start();
            workload.connect(server.port());
            loadUntil(server, workload, logOffset, expected, 0);

            AckCheck.check(server.port(), workload, 0, 0);
            workload.disconnect();
            assertEquals(List.of(), server.errors());
        }
    }

    private void loadUntil(ServerProcess server, Workload workload, int logOffset, List<String> expected, int merges)
            throws Exception {
        ZooKeeper listener = JavaClients.connect(server.connectString(), TIMEOUT_MILLIS);
        try {
            listener.addWatch("/", event -> {}, AddWatchMode.PERSISTENT_RECURSIVE); // its send queue is queried
            Await.until(server, () -> {
                assertEquals(0, workload.run(100), server::logTail);
                queryStatistics(server);
                return SmallDisk.metric(server, "zk_state_merges") >= merges
                        && warnings(server.log().substring(logOffset)).containsAll(expected);
            });
            assertEquals(0, workload.run(100), server::logTail);
            queryStatistics(server);
            assertEquals(expected, warnings(server.log().substring(logOffset)));
        } finally {
            listener.close();
        }
    }

    private void queryStatistics(ServerProcess server) throws Exception {
        assertTrue(server.word("envi").contains("host.name="));
        Await.logged(server, ":" + metricsPort);
        URI metrics = URI.create("http://" + server.host() + ":" + metricsPort + "/metrics");
        try (InputStream in = metrics.toURL().openStream()) {
            assertTrue(new String(in.readAllBytes(), StandardCharsets.UTF_8).contains("process_start_time_seconds"));
        }
    }

    private static List<String> warnings(String log) {
        return WARNING.matcher(log)
                .results()
                .map(match -> match.group(1))
                .sorted()
                .toList();
    }
}
