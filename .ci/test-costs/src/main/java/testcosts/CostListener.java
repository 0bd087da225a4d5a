package testcosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends a line for each test class to the file named by {@code TEST_COSTS}: its CPU seconds, its elapsed seconds and
 * its name. A JVM runs one class at a time, so all that it and its child processes use meanwhile belongs to that class.
 */
@NullMarked
public final class CostListener implements TestExecutionListener {
    private double cpuSecondsAtStart;
    private long startNanos;

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isTopLevelClass(test)) {
            cpuSecondsAtStart = ProcessTree.OF_THIS_JVM.cpuSeconds();
            startNanos = System.nanoTime();
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String file = System.getenv("TEST_COSTS");
        if (file == null || !isTopLevelClass(test)) {
            return;
        }
        String line = String.format(
                Locale.ROOT,
                "%.1f %.1f %s%n",
                ProcessTree.OF_THIS_JVM.cpuSeconds() - cpuSecondsAtStart,
                (System.nanoTime() - startNanos) / 1e9,
                ((ClassSource) test.getSource().orElseThrow()).getClassName());
        try {
            Files.writeString(Path.of(file), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isTopLevelClass(TestIdentifier test) {
        return test.getUniqueIdObject().getLastSegment().getType().equals("class");
    }
}
