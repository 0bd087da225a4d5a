package org.lockstep.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands that a script in {@code bin/} carries out. {@code bin/lockstep} starts the long-running ones without
 * coming here, so that signals reach the right process.
 */
@NullMarked
@Command(exitCodeList = {"0:Success.", "other:Failure; see docs/reference/cli.md."})
abstract class ScriptCommand extends Tool {
    final int runScript(String name, List<String> arguments) throws InterruptedException {
        Path script = Path.of(System.getProperty("lockstep.bin", "bin"), name);
        List<String> command = new ArrayList<>(List.of("bash", script.toString()));
        command.addAll(arguments);
        try {
            return new ProcessBuilder(command).inheritIO().start().waitFor();
        } catch (IOException e) {
            throw new CommandFailure(1, "cannot run " + script + ": " + CommandFailure.reason(e));
        }
    }

    @Command(name = "server", header = "Start, stop or reload the server on this machine.")
    static final class Server extends ScriptCommand {
        @Parameters(paramLabel = "ARGUMENT", description = "As for zkServer.sh; see 'lockstep server --help'.")
        private List<String> arguments = new ArrayList<>();

        @Override
        int run() throws InterruptedException {
            return runScript("zkServer.sh", arguments);
        }
    }

    @Command(name = "ensemble", header = "Run a local ensemble for development and tests.")
    static final class Ensemble extends ScriptCommand {
        @Parameters(paramLabel = "ARGUMENT", description = "As for zkEnsemble.sh; see 'lockstep ensemble --help'.")
        private List<String> arguments = new ArrayList<>();

        @Override
        int run() throws InterruptedException {
            return runScript("zkEnsemble.sh", arguments);
        }
    }

    @Command(
            name = "cli",
            header = "Read and write znodes with ZooKeeper's shell.",
            customSynopsis = "${COMMAND-FULL-NAME} [--config DIR] [SHELL_OPTIONS] [COMMAND [ARGUMENT...]]",
            description = {
                "Without a COMMAND, the shell reads commands from standard input. On a terminal it has a prompt, history and Tab completion. Type 'help' to list the commands and 'quit' to leave.",
                "",
                "Shell options:",
                "  -server HOST:PORT[,...][/CHROOT]  Servers to use (default: localhost:2181).",
                "  --server HOST:PORT[,...]          The same.",
                "  -timeout MILLISECONDS             Session timeout (default: 30000).",
                "  -r                                Also accept a read-only server.",
                "  -waitforconnection                Connect before reading any command.",
                "  -client-configuration FILE        Properties of ZooKeeper's client.",
                "  --password-file FILE              Authenticate as the super user.",
                "",
                "Without -server, a zoo.cfg or a server on localhost:2181, 'lockstep cli' uses the running ensemble of zkEnsemble.sh."
            },
            footer = Tool.TLS_HELP,
            exitCodeList = {"0:Success.", "1:The last command failed.", "127:Unknown command."})
    static final class Cli extends ScriptCommand {
        @Parameters(paramLabel = "COMMAND", description = "One command to run, such as: ls /")
        private List<String> arguments = new ArrayList<>();

        @Override
        int run() throws InterruptedException {
            return runScript("zkCli.sh", arguments);
        }
    }

    @Command(name = "doctor", header = "Check the configuration and the machine for problems.")
    static final class Doctor extends ScriptCommand {
        @Option(names = "--config", paramLabel = "DIR", description = "The configuration directory.")
        private @Nullable String directory;

        @Parameters(
                arity = "0..1",
                paramLabel = "FILE",
                description =
                        "The file to check (default: zoo.cfg; without one, that of a running server of zkEnsemble.sh, or zoo_sample.cfg).")
        private @Nullable String file;

        @Override
        int run() throws InterruptedException {
            List<String> arguments = new ArrayList<>();
            if (directory != null) {
                arguments.addAll(List.of("--config", directory));
            }
            arguments.add("doctor");
            if (file != null) {
                arguments.add(file);
            } else {
                TrialEnsemble.configFile(directory == null ? Target.defaultDirectory() : Path.of(directory))
                        .ifPresent(trial -> arguments.add(trial.toString()));
            }
            return runScript("zkServer.sh", arguments);
        }
    }
}
