package org.lockstep.cli;

import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** The {@code lockstep} command. */
@NullMarked
@Command(
        name = "lockstep",
        header = "Run and manage Lockstep, a drop-in replacement for Apache ZooKeeper.",
        customSynopsis = "lockstep COMMAND [ARGUMENT...]",
        description = "The zk*.sh scripts run the same commands; see docs/reference/cli.md.",
        commandListHeading = "%nCommands:%n",
        exitCodeList = {"0:Success.", "2:Unknown or missing command."},
        footer = "Run 'lockstep COMMAND --help' for a command's options and exit codes.",
        subcommands = {
            ScriptCommand.Server.class,
            ScriptCommand.Ensemble.class,
            ScriptCommand.Cli.class,
            StatusCommand.class,
            TopCommand.class,
            EventsCommand.class,
            SessionsCommand.class,
            HistoryCommand.class,
            ScriptCommand.Doctor.class,
            RdmaTestCommand.class,
            MembersCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            RecoverCommand.class,
            MigrateCommand.class,
            ImportCommand.class,
            ExportCommand.class,
            VersionCommand.class,
            HelpCommand.class
        })
public final class Lockstep extends Tool {
    /** Set to the script's name when a script such as zkBackup.sh runs the command named by the first argument. */
    static final String ALIAS_PROPERTY = "lockstep.alias";

    private Lockstep() {}

    public static void main(String[] arguments) {
        String alias = System.getProperty(ALIAS_PROPERTY);
        System.exit(
                alias == null
                        ? commandLine().execute(arguments)
                        : commandLine(arguments[0], alias).execute(Arrays.copyOfRange(arguments, 1, arguments.length)));
    }

    /** The whole command, ready for one {@link CommandLine#execute}. */
    public static CommandLine commandLine() {
        return commandLine(System.getenv());
    }

    /** The same, with these environment variables. */
    public static CommandLine commandLine(Map<String, String> environment) {
        Lockstep command = new Lockstep();
        command.setEnvironment(environment);
        return configure(new CommandLine(command));
    }

    /** One subcommand, which calls itself {@code alias} in its help and its messages. */
    static CommandLine commandLine(String subcommand, String alias) {
        Class<?> type = Arrays.stream(
                        Lockstep.class.getAnnotation(Command.class).subcommands())
                .filter(each -> each.getAnnotation(Command.class).name().equals(subcommand))
                .findFirst()
                .orElseThrow();
        return configure(new CommandLine(type).setCommandName(alias));
    }

    private static CommandLine configure(CommandLine commandLine) {
        return commandLine
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setUnmatchedOptionsAllowedAsOptionParameters(false)
                .setOut(new TerminalWriter(System.out))
                .setErr(new TerminalWriter(System.err))
                .setParameterExceptionHandler(new UsageErrors());
    }

    @Override
    int run() {
        spec.commandLine().usage(err());
        return spec.exitCodeOnInvalidInput();
    }
}
