package org.lockstep.bench;

import java.util.List;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.support.UsageException;

/** Builds options from a command line, as zkBench does. */
public final class CommandLines {
    private CommandLines() {}

    static BenchOptions load(List<String> words) throws UsageException {
        LoadCommand command = new LoadCommand();
        Arguments.parse(command, words, System.out);
        return command.options();
    }

    public static ComparisonOptions comparison(List<String> words) throws UsageException {
        CompareCommand command = new CompareCommand();
        Arguments.parse(command, words, System.out);
        return command.options();
    }
}
