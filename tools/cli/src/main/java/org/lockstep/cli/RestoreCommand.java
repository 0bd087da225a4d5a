package org.lockstep.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.Restore;
import org.lockstep.backup.Undelete;
import org.lockstep.backup.Verification;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.connect.ZooKeeperClientTls;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.wire.Paths;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.ZooKeeperData;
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
            "${COMMAND-FULL-NAME} [OPTIONS] BACKUP DATADIR",
            "       ${COMMAND-FULL-NAME} [OPTIONS] --subtree PATH --server HOST:PORT BACKUP",
            "       ${COMMAND-FULL-NAME} [OPTIONS] --undelete PATH --server HOST:PORT BACKUP",
            "       ${COMMAND-FULL-NAME} --verify BACKUP"
        },
        description =
                "The first form creates a data directory; for an ensemble, give each server a copy. The next two write to a running ensemble. The last only checks backups.",
        exitCodeList = {
            "0:Success. With --verify: everything is intact.",
            "1:The restore was refused, or --verify could not run.",
            "2:Invalid arguments.",
            "17:A part of the backup is missing, damaged or unreadable."
        },
        footer = {
            "With --server, give a password if the ACLs require one. See docs/tasks/restore-a-backup.md.",
            Tool.TLS_HELP
        })
final class RestoreCommand extends Tool {
    private static final int REFUSED = 1;
    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .appendPattern("[XXX][X]")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    @Parameters(
            index = "0",
            paramLabel = "BACKUP",
            description = "A backup directory, or one snapshot.ZXID or state.ZXID.")
    private Path file;

    @Parameters(index = "1", arity = "0..1", paramLabel = "DATADIR", description = "The data directory to create.")
    private @Nullable Path dataDir;

    @Option(
            names = "--subtree",
            paramLabel = "PATH",
            description = "Make the znodes at and below PATH match the backup.")
    private @Nullable String subtree;

    @Option(
            names = "--undelete",
            paramLabel = "PATH",
            description =
                    "Undo the deletion of PATH: restore each znode as it was when it was deleted. Needs a --follow backup.")
    private @Nullable String undelete;

    @Option(
            names = "--deletion",
            paramLabel = "ZXID",
            description = "With --undelete: which of the listed deletions to undo, or FIRST..LAST for several.")
    private @Nullable String deletion;

    @Option(
            names = "--overwrite",
            description = "With --undelete: also put the old data and ACLs into znodes that were created again.")
    private boolean overwrite;

    @Mixin
    private ServerOption server = ServerOption.optional("The client ports to write to, as in a connect string.");

    @Mixin
    private Credentials credentials;

    @Option(
            names = "--dry-run",
            description =
                    "With --server: only list the differences (+ missing, ~ changed, - not in the backup), and check the permissions.")
    private boolean dryRun;

    @Option(names = "--delete", description = "With --subtree: delete znodes that are not in the backup.")
    private boolean delete;

    @Option(names = "--verify", description = "Restore nothing. Read every backup, and print what can be restored.")
    private boolean verify;

    private final Progress progress = Progress.ofTerminal();
    private Restore.Point point = Restore.Point.LATEST;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "Restore a --follow backup as of this time, such as 2026-02-28T13:45:00. It is local, unless Z or an offset such as +01:00 follows.")
    void toTime(String time) {
        try {
            Instant instant = parseTime(time);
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
        point = new Restore.Point(parseZxid("--to-zxid", zxid), Long.MAX_VALUE);
    }

    /** Also takes the audit log's form, with a space before the time and a comma before the milliseconds. */
    static Instant parseTime(String text) {
        if (text.matches(".*T(24:00:00|23:59:60).*Z")) {
            return Instant.parse(text); // the strict format has no end of the day and no leap second
        }
        TemporalAccessor time = TIME.parse(text.strip().replace(' ', 'T').replace(',', '.'));
        return time.isSupported(ChronoField.OFFSET_SECONDS)
                ? Instant.from(time)
                : LocalDateTime.from(time).atZone(ZoneId.systemDefault()).toInstant();
    }

    private long parseZxid(String option, String zxid) {
        if (!zxid.matches("0x[0-7]?[0-9a-fA-F]{1,15}")) {
            throw usageError("Invalid " + option + " '" + zxid + "'; expected a hexadecimal zxid such as 0x100000a2f.");
        }
        return Long.decode(zxid);
    }

    private Undelete.Zxids parseDeletions(String text) {
        String[] ends = text.split("\\.\\.", 2);
        return new Undelete.Zxids(parseZxid("--deletion", ends[0]), parseZxid("--deletion", ends[ends.length - 1]));
    }

    @Override
    int run() throws InterruptedException {
        refuseConflicts();
        if (verify) {
            return verify();
        }
        try {
            if (undelete != null) {
                Undelete.Zxids chosen = deletion == null ? null : parseDeletions(deletion);
                new Undelete(file, undelete, Clock.systemUTC(), progress, this::print, this::remark)
                        .run(target("--undelete", undelete), chosen, dryRun, overwrite);
            } else if (subtree != null) {
                Restore.Target target = target("--subtree", subtree);
                restore().toServer(target, subtree, dryRun, delete, this::print);
            } else {
                toDirectory();
            }
            return 0;
        } catch (ZooKeeperDataException | DataDirectoryException e) {
            throw new CommandFailure(REFUSED, e);
        } catch (IOException e) {
            throw new CommandFailure(FAILED, "cannot restore " + file + ": " + CommandFailure.reason(e));
        }
    }

    private void refuseConflicts() {
        requireAtMostOne("--to-time", "--to-zxid", "--undelete");
        requireAtMostOne("--subtree", "--undelete");
        requireAtMostOne("--delete", "--undelete");
        requireAtMostOne("--verify", "--undelete");
        requireAtMostOne("--deletion");
        if (deletion != null && undelete == null) {
            throw usageError("--deletion works only with --undelete.");
        }
        if (overwrite && undelete == null) {
            throw usageError("--overwrite works only with --undelete.");
        }
        if (undelete != null && server.value().orElse("").matches(".*/.+")) {
            throw usageError("--undelete takes the full path; remove the chroot from --server.");
        }
    }

    private void requireAtMostOne(String... options) {
        List<String> given = Stream.of(options)
                .filter(spec.commandLine().getParseResult()::hasMatchedOption)
                .toList();
        if (given.size() > 1) {
            throw usageError(String.join(" and ", given) + " conflict; give only one of them.");
        }
        for (String option : given) {
            if (Set.copyOf(spec.findOption(option).originalStringValues()).size() > 1) {
                throw usageError(option + " has conflicting values; give it only once.");
            }
        }
    }

    private Restore restore() throws IOException {
        return Restore.from(file, point, progress, this::remark);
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

    private void toDirectory() throws IOException {
        if (server.value().isPresent() || dryRun || delete) {
            throw usageError(
                    "Without --undelete, the options --server, --dry-run and --delete work only with --subtree.");
        }
        if (dataDir == null) {
            throw usageError("Missing DATADIR, or --subtree and --server.");
        }
        SnapshotCheck contents = restore().toDirectory(dataDir);
        out().println("Restored " + contents.nodeCount() + " znodes, up to zxid " + ZooKeeperData.hex(contents.zxid())
                + ", in " + dataDir + ". Start a server with that dataDir. It leaves out the ephemerals, and tells"
                + " the old clients that their sessions have expired.");
    }

    private Restore.Target target(String option, String path) throws IOException, InterruptedException {
        if (dataDir != null) {
            throw usageError("Unexpected argument '" + dataDir + "': " + option + " takes no DATADIR.");
        }
        String connectString = server.value().orElse("");
        if (connectString.isEmpty()) {
            throw usageError(option + " needs --server HOST:PORT.");
        }
        if (!Paths.isValid(path)) {
            throw usageError("Invalid " + option + " '" + path + "'; expected a znode path such as /app.");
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
        return new Restore.Target(connectString, user, properties);
    }

    private void remark(String line) {
        progress.erase();
        warn(line);
    }

    private void print(String line) {
        progress.erase();
        out().println(line);
    }
}
