package org.lockstep.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both layouts of cgroups. kubernetes.sh resizes a real pod. */
class LimitWatchTest {
    private final List<String> warnings = new ArrayList<>();
    private LimitWatch watch;

    @TempDir
    private Path own;

    @TempDir
    private Path parent;

    @BeforeEach
    void createWatch() {
        watch = new LimitWatch(List.of(own.toString(), parent.toString()), warnings::add);
    }

    @Test
    void aChangeOfTheLowestLimitIsReportedOnce() throws IOException {
        assertEquals("", change(own, "cpu.max", "25000 100000"));
        assertEquals("", change(parent, "cpu.max", "200000 100000"));
        assertTrue(change(own, "cpu.max", "max 100000").contains("from 250 millicores to 2000 millicores"));
        assertEquals("", change(own, "memory.max", "max"));
        assertEquals("", change(own, "cpu.max", "25000 100000"));
    }

    @Test
    void aNewLimitBelowTheHeapIsReported() throws IOException {
        assertEquals("", change(own, "memory.limit_in_bytes", "9223372036854771712"));
        assertEquals("", change(own, "cpu.cfs_period_us", "100000"));
        assertEquals("", change(own, "cpu.cfs_quota_us", "-1"));
        assertTrue(change(own, "cpu.cfs_quota_us", "50000").contains("from none to 500 millicores"));
        assertTrue(change(own, "memory.limit_in_bytes", "8388608").contains("the memory limit is 8 MiB"));
    }

    private String change(Path cgroup, String file, String content) throws IOException {
        Files.writeString(cgroup.resolve(file), content + "\n");
        warnings.clear();
        watch.check();
        return String.join("\n", warnings);
    }
}
