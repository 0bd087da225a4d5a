package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the start script reads each layout of cgroups, and which flags it chooses. ImageTest has real limits. */
class LimitFlagsTest {
    private static final String V1_UNLIMITED = "9223372036854771712";
    private static final String COLLECT_EARLY = "-XX:GCTimeRatio=1 -XX:MinHeapFreeRatio=0 -XX:MaxHeapFreeRatio=30";

    @TempDir
    private Path directory;

    @Test
    void aV2Container() throws Exception {
        write("cgroup", "0::/");
        write("mountinfo", mount("/", "fs", "cgroup2 cgroup rw"));
        write("fs/cpu.max", "max 100000");
        write("fs/memory.max", "max");
        assertEquals(";", limits());
        write("fs/cpu.max", "37500 100000");
        write("fs/memory.max", "4096");
        assertEquals("375;4096", limits());
    }

    @Test
    void aV2ServiceInALimitedSlice() throws Exception {
        write("cgroup", "0::/a.slice/b.service");
        write("mountinfo", mount("/", "fs", "cgroup2 cgroup2 rw,nsdelegate"));
        write("fs/a.slice/cpu.max", "2500 10000");
        write("fs/a.slice/memory.max", "16384");
        write("fs/a.slice/b.service/cpu.max", "200000 100000");
        write("fs/a.slice/b.service/memory.high", "8192");
        assertEquals("250;8192", limits());
    }

    @Test
    void aV1ContainerThatSeesOnlyItsSubtree() throws Exception {
        write("cgroup", "0::/", "3:cpuset:/", "2:cpu,cpuacct:/pods/a\\x2db:c", "1:memory:/pods/a");
        write(
                "mountinfo",
                mount("/", "unified", "cgroup2 cgroup2 rw"),
                mount("/pods/a\\134x2db:c", "cpu", "cgroup cgroup rw,cpu,cpuacct"),
                mount("/pods/other", "other", "cgroup cgroup rw,memory"),
                mount("/pods/a", "memory", "cgroup cgroup rw,memory"));
        write("other/memory.limit_in_bytes", "4096");
        write("cpu/cpu.cfs_period_us", "100000");
        write("cpu/cpu.cfs_quota_us", "-1");
        write("memory/memory.limit_in_bytes", V1_UNLIMITED);
        assertEquals(";", limits());
        write("cpu/cpu.cfs_quota_us", "150000");
        write("memory/memory.stat", "cache 1", "hierarchical_memory_limit 8192");
        assertEquals("1500;8192", limits());
    }

    @Test
    void aSystemWithoutCgroupsGetsNoFlags() throws Exception {
        assertEquals(";", limits());
        assertEquals("", bash("", "find_limit_flags '' ''; echo \"${LIMIT_FLAGS[*]}\""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            499 | 2048 | -Xms1000m                         | -XX:TieredStopAtLevel=1
            500 | 2048 | ''                                | ''
            250 | 2048 | -XX:TieredStopAtLevel=4           | ''
            500 | 384  | -Xmx1024m -Xms1024m               | -Xms96m -Xmn48m EARLY
            500 | 384  | -Xmx1g -XX:MaxHeapSize=196608k    | ''
            500 | 4096 | -Xms128M -Xmx4G                   | -XX:MaxNewSize=512m EARLY
            500 | 8192 | -Xms7g -Xmx7g                     | ''
            500 | 160  | -Xmx33554432                      | ''
            500 | 384  | -Xmn32m                           | -Xms96m EARLY
            500 | 384  | -XX:GCTimeRatio=9 -Xminf0.5       | -Xms96m -Xmn48m
            500 | 384  | -XX:+UseParallelGC                | -Xms96m
            250 | 384  | @flags                            | ''
            """)
    void theUsersFlagsWinUnlessTheHeapCannotFit(int millicores, long mebibytes, String given, String expected)
            throws Exception {
        String flags = bash(
                given, "find_limit_flags " + millicores + " " + (mebibytes << 20) + "; echo \"${LIMIT_FLAGS[*]}\"");
        assertEquals(expected.replace("EARLY", COLLECT_EARLY), flags.replaceFirst(" ?-Dlockstep.*", ""));
    }

    @Test
    void aHandoverNeedsMemoryOnlyInASharedCgroup() throws Exception {
        write("cgroup", "0::/");
        write("elsewhere/cgroup", "0::/other");
        write("mountinfo", mount("/", "fs", "cgroup2 cgroup rw"));
        write("fs/memory.max", Integer.toString(384 << 20));
        write("fs/memory.high", Integer.toString(300 << 20));
        String check = ". ./restart.bash; check_memory \"$1\" \"$1/%s\" && echo fits || echo \"$RESULT\"";
        write("status", "RssAnon: " + (276 << 10) + " kB");
        assertEquals("fits", bash("", check.formatted(".")));
        write("status", "RssAnon: " + (321 << 10) + " kB");
        assertEquals("failed", bash("", check.formatted(".")));
        assertEquals("fits", bash("", check.formatted("elsewhere")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            memory.swap.max | max                                          | fits
            memory.swap.max | 0                                            | failed
            memory.swap.max | 1048576                                      | failed
            memory.swap.max | 104857600                                    | fits
            memory.stat     | hierarchical_memsw_limit 402653184           | failed
            memory.stat     | hierarchical_memsw_limit 9223372036854771712 | fits
            """)
    void aHandoverCountsOnlyTheSwapThatTheCgroupAllows(String file, String content, String expected) throws Exception {
        write("swaps", "Filename Type Size Used Priority", "/swapfile file 1048572 0 -2");
        write("1/cgroup", "0::/service");
        write("1/mountinfo", mount("/", "fs", "cgroup2 cgroup rw"));
        write("1/status", "RssAnon: " + (321 << 10) + " kB");
        write("fs/service/memory.max", Integer.toString(384 << 20));
        write("fs/" + file, content);
        assertEquals(
                expected,
                bash("", ". ./restart.bash; check_memory \"$1/1\" \"$1/1\" && echo fits || echo \"$RESULT\""));
    }

    private String limits() throws Exception {
        return bash("", "echo \"$(cpu_limit_millicores \"$1\");$(memory_limit_bytes \"$1\")\"");
    }

    private String bash(String jvmFlags, String commands) throws Exception {
        String script = Commands.changeDirectory(Build.ROOT.resolve("bin")) + """

                unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
                SERVER_JVMFLAGS=-Xmx1000m JVMFLAGS=$2
                . ./common.bash; . ./cgroup.bash; . ./jvm.bash
                """ + commands;
        return Commands.succeed(List.of("bash", "-c", script, "bash", directory.toString(), jvmFlags))
                .strip();
    }

    private String mount(String root, String name, String fileSystem) {
        String point = directory.resolve(name).toString().replace(" ", "\\040");
        return "30 20 0:25 " + root + " " + point + " ro,nosuid shared:9 - " + fileSystem;
    }

    private void write(String name, String... lines) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, List.of(lines));
    }
}
