package org.lockstep.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import org.lockstep.bench.support.UsageException;

/**
 * The command {@code zkBench.sh}: loads a server, or compares Lockstep with Apache ZooKeeper.
 *
 * <p>Exit codes: 0 the run was measured without errors, 1 it failed or answers were errors, 2 the command line makes no sense.
 */
public final class ZkBench {
    static final int EXIT_OK = 0;
    public static final int EXIT_FAILED = 1;
    static final int EXIT_USAGE = 2;

    private ZkBench() {}

    public static void main(String[] args) {
        System.exit(run(Arrays.asList(args), System.out, System.err));
    }

    /** Runs one command line; results go to {@code out}, progress and complaints to {@code err}. Returns the exit code. */
    public static int run(List<String> args, PrintStream out, PrintStream err) {
        BenchCommand command = args.contains("--compare") ? new CompareCommand() : new LoadCommand();
        try {
            return Arguments.parse(command, args, out) ? command.run(out, err) : EXIT_OK;
        } catch (UsageException e) {
            err.println("zkBench: " + e.getMessage());
            return EXIT_USAGE;
        } catch (IOException e) {
            err.println("zkBench: " + e.getMessage());
            return EXIT_FAILED;
        }
    }
}
