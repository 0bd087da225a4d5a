package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report that compares a run of CI with the budget in contributing.md. */
class CiBudgetTest {
    @TempDir
    Path directory;

    @Test
    void aRunOverItsBudgetIsReportedAndDoesNotFail() throws Exception {
        String report = report("1.0 9.0 A quick", "50000.0 1.0 B integration", "20000.0 1.0 C root");
        List<String> over =
                report.lines().filter(line -> line.endsWith("OVER BUDGET")).toList();
        assertEquals(1, over.size(), report);
        assertTrue(over.getFirst().matches("-- 70000 s of .*: Slow tests, OVER BUDGET"), report);
        assertTrue(report.contains("move tests to the release tier"), report);
    }

    @Test
    void eachStageCountsInOneRow() throws Exception {
        String report = report("1 9 A quick", "2 9 B simulators", "4 9 C server-simulators", "8 9 D planted-bugs");
        List<String> costs = report.lines()
                .filter(line -> line.startsWith("--"))
                .map(line -> line.split(" +")[1])
                .toList();
        assertEquals(List.of("1", "0", "14"), costs, report);
        assertFalse(report.contains("OVER") || report.contains("release tier"), report);
    }

    private String report(String... costs) throws Exception {
        Path file = Files.write(directory.resolve("costs"), List.of(costs));
        String commands = Commands.changeDirectory(Build.ROOT) + " && . .ci/common.sh && CI_COSTS=$0 print_budget";
        return Commands.succeed(List.of("bash", "-c", commands, file.toString()));
    }
}
