package org.lockstep.zkfiles.io;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private long seconds;

    @Test
    void withoutATerminalOnlyLongWorkPrintsLines() {
        List<String> lines = new ArrayList<>();
        Progress progress = Progress.sparse(lines::add, () -> TimeUnit.SECONDS.toNanos(seconds));
        progress.begin("quick", 10);
        progress.end();
        progress.begin("slow", 10);
        for (int i = 0; i < 10; i++) {
            seconds += 10;
            progress.add(1);
        }
        assertEquals(
                List.of("30 % slow", "60 % slow", "90 % slow"),
                lines.stream().map(line -> line.replaceFirst(".*] ", "")).toList());
    }
}
