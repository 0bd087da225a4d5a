package org.lockstep.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What all commands share: {@code --help}, {@code --version}, the output streams and the reporting of failures. */
@NullMarked
@Command(
        mixinStandardHelpOptions = true,
        versionProvider = VersionCommand.class,
        sortOptions = false,
        abbreviateSynopsis = true,
        synopsisHeading = "%nUsage: ",
        descriptionHeading = "%n",
        parameterListHeading = "%nArguments:%n",
        optionListHeading = "%nOptions:%n",
        exitCodeListHeading = "%nExit codes:%n",
        footerHeading = "%n")
abstract class Tool implements Callable<Integer> {
    /** The exit code for damaged data and failed operations. The server uses it for damaged data too. */
    static final int FAILED = 17;

    static final long MEGABYTE = 1_000_000;

    @Spec
    CommandSpec spec;

    /**
     * Runs the command and returns its exit code.
     *
     * @throws CommandFailure to end with a message and an exit code
     */
    abstract int run() throws InterruptedException;

    @Override
    public final Integer call() throws InterruptedException {
        try {
            return run();
        } catch (CommandFailure e) {
            warn(String.valueOf(e.getMessage()));
            return e.exitCode();
        }
    }

    /** Whether {@code bin/lockstep} found that standard input and standard output are both a terminal. */
    static boolean isOnTerminal() {
        return Boolean.getBoolean("lockstep.terminal");
    }

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Prints a line on standard error, after the command's name. */
    final void warn(String message) {
        err().println(spec.qualifiedName() + ": " + message);
    }

    final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Throws a usage error unless {@code action} is one of {@code known}. */
    final void requireAction(String action, List<String> known) {
        if (!known.contains(action)) {
            throw usageError(UsageErrors.unknown("action", action, known));
        }
    }
}
