package org.lockstep.cli;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.Connector;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.tls.ServerStores;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.zkfiles.ZooKeeperDataException;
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

    /** For the help of every command that connects to a server. */
    static final String TLS_HELP = "For TLS, set ZK_CLIENT_CONFIG=FILE; see docs/reference/cli.md.";

    @Spec
    CommandSpec spec;

    private Map<String, String> variables = System.getenv();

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

    /** Asks on the terminal, and ends the command with exit code 1 unless the answer is yes. */
    final void askToGoOn() {
        if (!isOnTerminal()) {
            throw new CommandFailure(1, "there is no terminal to ask on; nothing was changed. To go on, add --yes");
        }
        out().print("Type yes to continue: ");
        out().flush();
        Scanner typed = new Scanner(System.in, StandardCharsets.UTF_8);
        if (!typed.hasNextLine() || !typed.nextLine().strip().equalsIgnoreCase("yes")) {
            throw new CommandFailure(1, "not confirmed; nothing was changed");
        }
    }

    /** Only for the outermost command. */
    final void setEnvironment(Map<String, String> environment) {
        variables = environment;
    }

    final Map<String, String> environment() {
        return ((Tool) spec.root().userObject()).variables;
    }

    /** Connects with the user's TLS settings, or else with those of the server that {@code zooCfg} describes. */
    final Connector connector(Path zooCfg) {
        try {
            return new Connector(ToolTls.of(environment(), ServerStores.of(zooCfg)), this::warn);
        } catch (ConfigException e) {
            throw new CommandFailure(spec.exitCodeOnInvalidInput(), e);
        }
    }

    /** {@code USER:PASSWORD}, or null, for a command that also works without. */
    final @Nullable String optionalUser(Credentials credentials) {
        try {
            return credentials.anyUser(environment(), this::warn).orElse(null);
        } catch (ZooKeeperDataException e) {
            throw new CommandFailure(spec.exitCodeOnInvalidInput(), e);
        }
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
