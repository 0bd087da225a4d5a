package org.lockstep.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.storage.ServerRecovery;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;
import org.lockstep.zkfiles.recovery.RecoveryException;
import org.lockstep.zkfiles.recovery.Survivor;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep export}. */
@NullMarked
@Command(
        name = "export",
        header = "Convert a stopped Lockstep server's data for ZooKeeper.",
        description =
                "Writes TARGET/version-2, from which Apache ZooKeeper 3.9 or 3.10 starts. For an ensemble, copy version-2 to each server.",
        exitCodeList = {"0:Success.", "1:Not confirmed.", "2:Invalid arguments.", "17:The export failed."},
        footer = "See docs/tasks/back-to-zookeeper.md.")
final class ExportCommand extends Tool {
    @Parameters(index = "0", paramLabel = "DATADIR", description = "Lockstep's dataDir.")
    private Path dataDir;

    @Parameters(index = "1", paramLabel = "TARGET", description = "ZooKeeper's dataDir.")
    private Path target;

    @Option(names = "--log-dir", paramLabel = "DIR", description = "Lockstep's dataLogDir, if it has one.")
    private @Nullable Path logDir;

    @Option(
            names = "--zoo-cfg",
            paramLabel = "FILE",
            description =
                    "The server's configuration, for replaying its log after a crash (default: this installation's zoo.cfg, if it has this dataDir).")
    private @Nullable Path zooCfg;

    @Option(names = "--yes", description = "Do not ask, even if the export may lose data.")
    private boolean confirmed;

    @Override
    int run() {
        try {
            Exporter.Result result = Exporter.write(
                    dataDir,
                    logDir == null ? dataDir : logDir,
                    target,
                    this::settings,
                    this::confirmRisks,
                    Progress.ofTerminal());
            out().println("Exported " + result.nodeCount() + " znodes and " + result.sessionCount() + " sessions to "
                    + result.file() + ", up to zxid " + ZooKeeperData.hex(result.zxid()));
            return 0;
        } catch (ZooKeeperDataException | DataDirectoryException | RecoveryException | LogFailedException e) {
            throw new CommandFailure(FAILED, e);
        } catch (IOException e) {
            throw new CommandFailure(FAILED, "cannot write to " + target + ": " + CommandFailure.reason(e));
        }
    }

    private void confirmRisks(Exporter.Result preview, boolean hasOtherVoters) {
        List<String> risks = new ArrayList<>();
        if (preview.replayed() != null) {
            risks.addAll(RecoveryReport.risks(preview.replayed()));
        }
        if (hasOtherVoters) {
            risks.add("This server's data ends at zxid " + ZooKeeperData.hex(preview.zxid()) + ", and other servers"
                    + " may have later writes. Stop and export all voters, and use the export with the highest zxid.");
        }
        if (preview.hasTtlNodes()) {
            risks.add("The tree has TTL nodes. ZooKeeper deletes them, unless it is started with"
                    + " -Dzookeeper.extendedTypesEnabled=true.");
        }
        risks.forEach(this::warn);
        if (!risks.isEmpty() && !confirmed) {
            askToGoOn();
        }
    }

    /** Null if no configuration of this server is at hand. */
    private Survivor.@Nullable Settings settings() {
        try {
            ServerConfig config =
                    ServerConfig.load(zooCfg == null ? Target.file(null, Target.defaultDirectory()) : zooCfg);
            return zooCfg != null || Files.isSameFile(config.dataDir(), dataDir)
                    ? ServerRecovery.settings(config)
                    : null;
        } catch (ConfigException | IOException e) {
            if (zooCfg != null) {
                throw new CommandFailure(FAILED, e);
            }
            return null;
        }
    }
}
