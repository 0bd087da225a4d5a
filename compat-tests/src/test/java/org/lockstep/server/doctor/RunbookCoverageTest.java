package org.lockstep.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs in the quick tier, unlike the tests that it counts. */
class RunbookCoverageTest {
    @Test
    void everyEntryHasATest() throws IOException {
        Set<String> tested = Stream.of(RunbookTest.class.getDeclaredMethods())
                .map(method -> method.getAnnotation(Runbook.Entry.class))
                .filter(Objects::nonNull)
                .map(Runbook.Entry::value)
                .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(new TreeSet<>(Runbook.commands().keySet()), tested, "each entry needs a method in RunbookTest");
    }
}
