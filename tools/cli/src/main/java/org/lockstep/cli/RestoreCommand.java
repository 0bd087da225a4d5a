package org.lockstep.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.Restore;
import org.lockstep.backup.Verification;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.connect.ZooKeeperClientTls;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.wire.Paths;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep restore}. */
@NullMarked
@Command(
        name = "restore",
        header = "Restore a backup, or one subtree of it.",
        customSynopsis = {
            "${COMMAND-FULL-NAME} [OPTIONS] FILE DATADIR",
            "       ${COMMAND-FULL-NAME} [OPTIONS] --subtree PATH --server HOST:PORT FILE",
            "       ${COMMAND-FULL-NAME} --verify FILE|DIR"
        },
        description =
                "The first form creates a data directory; for an ensemble, give each server a copy. The second form writes to a running ensemble. The third only checks backups.",
        exitCodeList = {
            "0:Success. With --verify: everything is intact.",
            "1:The restore was refused, or --verify could not run.",
            "2:Invalid arguments.",
            "17:A part of the backup is missing, damaged or unreadable."
        },
        footer = {"With --subtree, give a password if the ACLs require one. See docs/backup.md.", Tool.TLS_HELP})
final class RestoreCommand extends Tool {
    private static final int REFUSED = 1;

    @Parameters(index = "0", paramLabel = "FILE", description = "A backup: snapshot.ZXID or state.ZXID.")
    private Path file;

    @Parameters(index = "1", arity = "0..1", paramLabel = "DATADIR", description = "The data directory to create.")
    private @Nullable Path dataDir;

    @Option(
            names = "--subtree",
            paramLabel = "PATH",
            description = "Make the znodes at and below PATH match the backup.")
    private @Nullable String subtree;

    @Mixin
    private ServerOption server = ServerOption.optional("With --subtree: client ports, as in a connect string.");

    @Mixin
    private Credentials credentials;

    @Option(
            names = "--dry-run",
            description = "With --subtree: only list the differences (+ missing, ~ changed, - not in the backup).")
    private boolean dryRun;

    @Option(names = "--delete", description = "With --subtree: delete znodes that are not in the backup.")
    private boolean delete;

    @Option(
            names = "--verify",
            description = "Restore nothing. Read FILE, or every backup in DIR, and print what can be restored.")
    private boolean verify;

    private final Progress progress = Progress.ofTerminal();
    private Restore.Point point = Restore.Point.LATEST;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "Restore a --follow backup as of this local time, such as 2026-02-28T13:45:00. Append Z for UTC.")
    void toTime(String time) {
        try {
            Instant instant = time.endsWith("Z")
                    ? Instant.parse(time)
                    : LocalDateTime.parse(time).atZone(ZoneId.systemDefault()).toInstant();
            if (instant.isBefore(Instant.EPOCH)) {
                throw usageError("--to-time must not be before 1970.");
            }
            point = new Restore.Point(Long.MAX_VALUE, instant.toEpochMilli());
        } catch (DateTimeParseException | ArithmeticException e) {
            throw usageError("Invalid --to-time '" + time + "'; expected a time such as 2026-02-28T13:45:00.");
        }
    }

    @Option(
            names = "--to-zxid",
            paramLabel = "ZXID",
            description = "Restore a --follow backup up to this transaction, such as 0x100000a2f.")
    void toZxid(String zxid) {
        if (!zxid.matches("0x[0-7]?[0-9a-fA-F]{1,15}")) {
            throw usageError("Invalid --to-zxid '" + zxid + "'; expected a hexadecimal zxid such as 0x100000a2f.");
        }
        point = new Restore.Point(Long.decode(zxid), Long.MAX_VALUE);
    }

    @Override
    int run() throws InterruptedException {
        if (verify) {
            return verify();
        }
        Restore restore = new Restore(file, point, progress, this::warn);
        try {
            if (subtree == null) {
                toDirectory(restore);
            } else {
                toServer(restore, subtree);
            }
            return 0;
        } catch (ZooKeeperDataException | DataDirectoryException e) {
            throw new CommandFailure(REFUSED, e);
        } catch (IOException e) {
            throw new CommandFailure(FAILED, "cannot restore " + file + ": " + CommandFailure.reason(e));
        }
    }

    private int verify() {
        if (dataDir != null
                || subtree != null
                || server.value().isPresent()
                || dryRun
                || delete
                || !point.equals(Restore.Point.LATEST)) {
            throw usageError("--verify takes only a backup file or a backup directory.");
        }
        try {
            List<String> problems = new Verification(progress).run(file, this::print);
            problems.forEach(this::warn);
            return problems.isEmpty() ? 0 : FAILED;
        } catch (ZooKeeperDataException | DataDirectoryException | LogFailedException e) {
            throw new CommandFailure(REFUSED, e);
        } catch (IOException e) {
            throw new CommandFailure(REFUSED, "cannot verify " + file + ": " + CommandFailure.reason(e));
        }
    }

    private void toDirectory(Restore restore) throws IOException {
        if (server.value().isPresent() || dryRun || delete) {
            throw usageError("--server, --dry-run and --delete work only with --subtree.");
        }
        if (dataDir == null) {
            throw usageError("Missing DATADIR, or --subtree and --server.");
        }
        SnapshotCheck contents = restore.toDirectory(dataDir);
        out().println("Restored " + BackupCommand.describe(contents) + ", in " + dataDir
                + ". Start a server with that dataDir to serve them.");
    }

    private void toServer(Restore restore, String path) throws IOException, InterruptedException {
        if (dataDir != null) {
            throw usageError("Unexpected argument '" + dataDir + "': --subtree takes no DATADIR.");
        }
        String connectString = server.value().orElse("");
        if (connectString.isEmpty()) {
            throw usageError("--subtree needs --server HOST:PORT.");
        }
        if (!Paths.isValid(path)) {
            throw usageError("Invalid --subtree '" + path + "'; expected a znode path such as /app.");
        }
        Connector connector = connector(Target.defaultFile());
        server.refuseAdminPorts(connector, REFUSED);
        String user = optionalUser(credentials);
        Map<String, String> properties;
        try {
            properties = ZooKeeperClientTls.properties(connector, new ZKClientConfig(), connectString, user != null);
        } catch (ToolTls.Failure e) {
            throw new CommandFailure(REFUSED, e);
        }
        restore.toServer(new Restore.Target(connectString, user, properties), path, dryRun, delete, this::print);
    }

    private void print(String line) {
        progress.erase();
        out().println(line);
    }
}
