package org.lockstep.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.server.config.ServerIds;
import org.lockstep.zkfiles.Importer;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.ZooKeeperFilesRecord;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.io.ScratchFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep import}. */
@NullMarked
@Command(
        name = "import",
        header = "Convert a stopped ZooKeeper server's data for Lockstep.",
        description =
                "Creates a data directory for a standalone server from the files of ZooKeeper 3.4 to 3.10. ZooKeeper's files are not changed.",
        exitCodeList = {"0:Success.", "2:Invalid arguments.", "17:The data is damaged, in use or cannot be written."},
        footer = "See docs/tasks/migration.md.")
final class ImportCommand extends Tool {
    @Parameters(index = "0", paramLabel = "ZOOKEEPER_DATADIR", description = "ZooKeeper's dataDir.")
    private Path source;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "DATADIR",
            description = "The data directory to create (default: ZOOKEEPER_DATADIR, next to version-2).")
    private @Nullable Path target;

    @Option(names = "--log-dir", paramLabel = "DIR", description = "ZooKeeper's dataLogDir, if it has one.")
    private @Nullable Path logDir;

    @Option(
            names = "--id",
            paramLabel = "N",
            description = "The server's id, if its zoo.cfg has a server.N line (default: ${DEFAULT-VALUE}).")
    private long serverId = 1;

    @Option(
            names = "--feature-level",
            paramLabel = "N",
            description = "The server's featureLevel, if its zoo.cfg sets one (default: ${DEFAULT-VALUE}).")
    private int featureLevel = SharedSettings.LEVEL_MAX;

    @Option(names = "--check", description = "Only verify the data and report what it contains.")
    private boolean checkOnly;

    @Option(
            names = "--trust-empty-snapshot",
            description =
                    "Without a snapshot, assume that the first log began with an empty tree (snapshot.trust.empty).")
    private boolean trustEmptySnapshot;

    @Override
    int run() {
        if (ServerIds.parse(Long.toString(serverId)).isEmpty()) {
            throw usageError("--id " + serverId + " is not a valid server id.");
        }
        if (featureLevel < SharedSettings.LEVEL_OLDEST_SERVED || featureLevel > SharedSettings.LEVEL_MAX) {
            throw usageError("--feature-level " + featureLevel + " is not a number from "
                    + SharedSettings.LEVEL_OLDEST_SERVED + " to " + SharedSettings.LEVEL_MAX + ".");
        }
        long start = System.nanoTime();
        Path dataDir = target == null ? source : target;
        try (ZooKeeperData data = read(checkOnly ? ScratchFile.defaultDirectory() : dataDir)) {
            check(data);
            if (!checkOnly) {
                // The server's first view replaces all settings but the level with those of its zoo.cfg.
                new Importer(data, SharedSettings.of(featureLevel, FsyncPolicy.DURABLE))
                        .importAlone(dataDir, dataDir, ServerIds.internal(serverId), new SecureRandom());
                if (Files.isSameFile(dataDir, source)) { // so that the server notices if ZooKeeper runs again before it
                    new ZooKeeperFilesRecord(source, logDir == null ? source : logDir).update();
                }
                double seconds = (System.nanoTime() - start) / 1e9;
                out().printf("Imported and verified %d znodes in %s (%.1f s)%n", data.nodeCount(), dataDir, seconds);
            }
            return 0;
        } catch (ZooKeeperDataException | DataDirectoryException e) {
            throw new CommandFailure(FAILED, e);
        } catch (IOException e) {
            throw new CommandFailure(FAILED, "cannot write to " + dataDir + ": " + CommandFailure.reason(e));
        }
    }

    private ZooKeeperData read(Path scratch) {
        Path logs = logDir == null ? source : logDir;
        if (!checkOnly) {
            ZooKeeperData.requireStopped(source, logs);
        }
        return ZooKeeperData.read(source, logs, trustEmptySnapshot, scratch, Progress.ofTerminal());
    }

    private void check(ZooKeeperData data) {
        out().println("Read " + data.source());
        out().println(data.nodeCount() + " znodes, " + data.sessionCount() + " sessions");
        if (data.hasDigest()) {
            data.requireDigestEqual(source);
            out().println("The tree matches the digest that ZooKeeper recorded");
        }
    }
}
