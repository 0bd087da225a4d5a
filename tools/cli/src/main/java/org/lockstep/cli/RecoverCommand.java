package org.lockstep.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.Setting;
import org.lockstep.server.storage.ServerRecovery;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.recovery.Findings;
import org.lockstep.zkfiles.recovery.Recovery;
import org.lockstep.zkfiles.recovery.RecoveryException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep recover}. */
@NullMarked
@Command(
        name = "recover",
        header = "Make a new ensemble from one stopped server's data.",
        description =
                "Use it when a majority of the disks is lost for good, or on a copy of a running server's directory. It replays this server's log or falls back to its newest snapshot, shows what may be lost, and asks before it changes anything. The new ensemble has the servers that the configuration lists now. The old data is kept as a backup.",
        exitCodeList = {
            "0:Success.",
            "1:Not confirmed, or the server is running.",
            "2:Invalid arguments or configuration.",
            "17:The data is unusable, or cannot be written."
        },
        footer = "See docs/tasks/recovery.md.")
final class RecoverCommand extends Tool {
    private static final int REFUSED = 1;
    private static final int INVALID = 2;

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "The server's configuration (default: zoo.cfg).")
    private @Nullable String file;

    @Option(names = "--config", paramLabel = "DIR", description = "The configuration directory.")
    private Path directory = Target.defaultDirectory();

    @Option(names = "--dry-run", description = "Only show what the directory holds.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean confirmed;

    private @Nullable UUID joins;

    @Option(
            names = "--join",
            paramLabel = "ID",
            description =
                    "On each other server: replace its data with an empty directory that joins only the recovered ensemble.")
    void join(String id) {
        if (!id.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
            throw usageError("Invalid --join '" + id + "'; expected the ensemble id that recover printed.");
        }
        joins = UUID.fromString(id);
    }

    @Override
    int run() {
        if (!dryRun && !confirmed && !isOnTerminal()) {
            throw usageError("There is no terminal to ask for confirmation; use --dry-run, then --yes.");
        }
        ServerConfig config = config();
        try (Recovery recovery = Recovery.open(config.dataDir(), config.dataLogDir())) {
            if (recovery.isUnfinished()) {
                out().println(
                                "An earlier recovery was interrupted after its confirmation. Only its last steps remain.");
            } else if (joins != null) {
                prepareToJoin(recovery, config, joins);
            } else {
                prepare(recovery, config);
            }
            if (dryRun) {
                out().println("Dry run: nothing was changed.");
                return 0;
            }
            if (!confirmed) {
                askToGoOn();
            }
            report(recovery.commit(), config);
            return 0;
        } catch (DataDirectoryException e) {
            throw e.kind() == DataDirectoryException.Kind.IN_USE ? new CommandFailure(REFUSED, e) : failure(e);
        } catch (RecoveryException | LogFailedException e) {
            throw failure(e);
        } catch (IOException e) {
            throw new CommandFailure(
                    FAILED,
                    "cannot recover " + config.dataDir() + ": " + CommandFailure.reason(e)
                            + "; the old data is intact: correct that and run this command again");
        }
    }

    /** The storage layer words its advice for a server. */
    private static CommandFailure failure(RuntimeException e) {
        return new CommandFailure(
                FAILED, String.valueOf(e.getMessage()).replace("start this server again", "run this command again"));
    }

    private ServerConfig config() {
        try {
            ServerConfig config = ServerConfig.load(Target.file(file, directory));
            if (!Files.isDirectory(config.dataDir())) {
                throw new CommandFailure(
                        FAILED, "dataDir " + config.dataDir() + " does not exist: mount it, or correct dataDir");
            }
            return config;
        } catch (ConfigException e) {
            throw new CommandFailure(INVALID, e);
        }
    }

    private void prepare(Recovery recovery, ServerConfig config) throws IOException {
        out().println("Reading " + config.dataDir() + " ...");
        Findings found = ServerRecovery.prepare(recovery, config);
        RecoveryReport.contents(found).forEach(out()::println);
        out().println();
        if (found.coverage() == Findings.Coverage.COMPLETE) {
            out().println("This directory has every write that was acknowledged up to the end of that view.");
        }
        List<String> risks = RecoveryReport.risks(found);
        risks.forEach(out()::println);
        if (!risks.isEmpty()) {
            out().println(
                            "If other directories survived, run --dry-run on each, and recover from the one with the highest last zxid.");
        }
        if (found.coverage() == Findings.Coverage.COMPLETE) {
            out().println("Sessions are kept, except those that have seen a zxid above "
                    + ZooKeeperData.hex(found.safeZxid()) + ".");
        } else {
            out().println("All sessions end, because their clients may have seen writes that are missing here.");
        }
        out().println();
        describeMembership(config);
    }

    private void describeMembership(ServerConfig config) {
        EnsembleConfig ensemble = config.ensemble();
        String dynamicFile = config.text(Setting.DYNAMIC_CONFIG_FILE);
        if (ensemble.standalone()) {
            out().println("The configuration makes this a standalone server.");
        } else {
            out().println("The new ensemble will have the servers listed in "
                    + (dynamicFile.isEmpty() ? Target.file(file, directory) : dynamicFile) + ":");
            ensemble.servers().forEach(server -> out().println("  " + server.line()));
        }
        out().println(
                        "Every other server of the old ensemble must be stopped, and must not start again with its old data.");
    }

    private void prepareToJoin(Recovery recovery, ServerConfig config, UUID ensembleId) throws IOException {
        if (config.ensemble().size() == 1) {
            throw new CommandFailure(
                    INVALID,
                    "the configuration lists no other server: add the server.N lines of the recovered ensemble");
        }
        recovery.prepareToJoin(ensembleId);
        out().println("Server " + config.serverId() + " will start empty and copy the data of ensemble " + ensembleId
                + ".");
        if (recovery.hasData()) {
            out().println("Its data in " + config.dataDir()
                    + " will be moved to a backup. Writes that only it has are lost.");
        }
    }

    private void report(Recovery.Result result, ServerConfig config) {
        UUID ensembleId = result.outcome().ensembleId();
        out().println();
        result.backups().forEach(backup -> out().println("The old data is in " + backup));
        if (!result.outcome().holdsData()) {
            out().println("Start this server. It will join ensemble " + ensembleId + ".");
            return;
        }
        out().println("Recovered as ensemble " + ensembleId + ". Start this server.");
        if (config.ensemble().size() > 1) {
            out().println("On each other server, run this and then start it:");
            out().println("  zkServer.sh recover --join " + ensembleId);
        }
    }
}
