package org.lockstep.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.UsageException;

/** One of zkBench's two modes, with its options as picocli fields. */
@NullMarked
interface BenchCommand {
    /** The lines that {@code --help} prints after the options. */
    List<String> helpFooter();

    /** Runs the command and returns its exit code. Results go to {@code out} and progress to {@code err}. */
    int run(PrintStream out, PrintStream err) throws UsageException, IOException;
}
