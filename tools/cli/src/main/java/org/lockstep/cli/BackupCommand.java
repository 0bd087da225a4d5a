package org.lockstep.cli;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.ContinuousBackup;
import org.lockstep.backup.KeptOrder;
import org.lockstep.backup.RotatingBackup;
import org.lockstep.backup.SnapshotBackup;
import org.lockstep.backup.SnapshotSource;
import org.lockstep.backup.TargetException;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.status.Ports;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ConfigQuery;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.io.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep backup}. */
@NullMarked
@Command(
        name = "backup",
        header = "Back up a running server.",
        customSynopsis = "${COMMAND-FULL-NAME} [OPTIONS] --to DIR",
        description = "Downloads a snapshot from the admin server, verifies it, and saves it as DIR/snapshot.ZXID.",
        exitCodeList = {
            "0:Success.",
            "1:The server refused or could not be reached.",
            "2:Invalid arguments.",
            "17:The backup is damaged or could not be written."
        },
        footer = {
            "Give the super user's password, which is optional only on the server's own host. See docs/tasks/back-up.md.",
            Tool.TLS_HELP
        })
final class BackupCommand extends Tool {
    private static final int REFUSED = 1;
    private static final String STANDARD_OUTPUT = "-";
    private static final String DEFAULT_SERVER = "127.0.0.1:8080";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "DIR",
            description = "The backup directory, or - for standard output.")
    private String to;

    @Mixin
    private ServerOption server =
            ServerOption.optional(AdminAddress.OPTION_HELP + " The first that answers is used (default: "
                    + DEFAULT_SERVER + ", or the admin port in zoo.cfg if that requires HTTPS).");

    @Mixin
    private Credentials credentials;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "Give up on a server that sends nothing for this long (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = SnapshotSource.DEFAULT_TIMEOUT_SECONDS;

    @Option(names = "--rate", paramLabel = "MEGABYTES", description = "Download at most this much per second.")
    private int rate = Integer.MAX_VALUE;

    @Option(
            names = "--follow",
            description =
                    "Save DIR/state.ZXID and then every later transaction, until stopped. This allows point-in-time recovery.")
    private boolean follow;

    @Option(
            names = "--rotate",
            paramLabel = "DURATION",
            description =
                    "With --follow: start a new backup this often, such as 30m, 24h or 7d. Also resume after a restart, and retry after failures.")
    private @Nullable String rotate;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description = "With --rotate: keep N backups, and delete older ones once the newest is verified.")
    private @Nullable Integer keep;

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            description = "With --rotate: serve the newest restorable time to Prometheus, such as on 0.0.0.0:7001.")
    private @Nullable String metrics;

    @Override
    int run() throws InterruptedException {
        Path zooCfg = Target.defaultFile();
        List<String> addresses = ServerOption.split(server.value().orElseGet(() -> defaultServer(zooCfg)));
        validate(addresses);
        validateRotation();
        String user = optionalUser(credentials);
        Path passwordFile = follow ? credentials.rereadableFile(environment()).orElse(null) : null;
        Supplier<@Nullable String> currentUser =
                passwordFile == null ? () -> user : new CurrentPassword(passwordFile, user, this::warn);
        boolean sendsPassword = user != null || passwordFile != null;
        Connector connector = connector(zooCfg);
        List<AdminAddress> admins = addresses.stream()
                .map(address -> new AdminAddress(address, server.value().isPresent(), connector, sendsPassword))
                .toList();
        List<SnapshotSource> servers = admins.stream()
                .map(admin ->
                        new SnapshotSource(admin.toString(), admin, currentUser, Duration.ofSeconds(timeoutSeconds)))
                .toList();
        try {
            if (follow) {
                awaitRightToFollow(servers, rotate != null && passwordFile != null);
            }
            if (rotate != null && keep != null) {
                runRotation(new RotatingBackup(servers, rate * MEGABYTE, period(rotate), keep, err()::println));
                return 0;
            }
            if (follow) {
                new ContinuousBackup(servers, Path.of(to), rate * MEGABYTE, err()::println).run(() -> false);
                return 0;
            }
            return save(SnapshotSource.fromAny(
                    servers,
                    err()::println,
                    source -> SnapshotBackup.request(source, rate * MEGABYTE, Progress.ofTerminal())));
        } catch (SnapshotSource.RefusedException | Ports.WrongPortException e) {
            throw new CommandFailure(REFUSED, e);
        } catch (TargetException e) {
            throw new CommandFailure(FAILED, e);
        } catch (HttpTimeoutException e) {
            throw new CommandFailure(
                    REFUSED,
                    "cannot back up " + String.join(",", addresses) + ": " + e.getMessage()
                            + "; check the server, or raise --timeout");
        } catch (FileSystemException e) {
            throw new CommandFailure(REFUSED, "cannot write to " + to + ": " + CommandFailure.reason(e));
        } catch (IOException e) {
            AdminAddress last = admins.get(admins.size() - 1);
            throw new CommandFailure(REFUSED, "cannot back up " + String.join(",", addresses) + ": " + last.explain(e));
        }
    }

    /** @param waits whether to retry a denial, because the password file may be corrected */
    private void awaitRightToFollow(List<SnapshotSource> servers, boolean waits)
            throws SnapshotSource.RefusedException, InterruptedException {
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                for (SnapshotSource each : servers) {
                    each.requireRightToFollow();
                }
                return;
            } catch (SnapshotSource.RefusedException e) {
                if (!waits) {
                    throw e;
                }
                if (isFirst) {
                    err().println("Cannot start until every server accepts the password file: " + e.getMessage());
                }
                Thread.sleep(Duration.ofSeconds(1));
            }
        }
    }

    private void runRotation(RotatingBackup backup) throws IOException, InterruptedException {
        BackupMetrics endpoint = metrics == null ? null : serveMetrics(metrics, backup);
        try (endpoint) {
            backup.run(Path.of(to));
        }
    }

    private BackupMetrics serveMetrics(String address, RotatingBackup backup) {
        URI url = AdminUrl.parse(address, "")
                .filter(parsed -> parsed.getPort() > 0 && !address.contains("/"))
                .orElseThrow(() ->
                        usageError("Invalid --metrics '" + address + "'; expected HOST:PORT, such as 0.0.0.0:7001."));
        try {
            return new BackupMetrics(new InetSocketAddress(url.getHost(), url.getPort()), backup::restorableMillis);
        } catch (IOException e) {
            throw new CommandFailure(
                    REFUSED,
                    "cannot listen on " + address + ": " + CommandFailure.reason(e)
                            + "; give --metrics another address");
        }
    }

    private Duration period(String text) {
        Duration period = Durations.parse(text);
        if (period == null) {
            throw usageError("Invalid --rotate '" + text + "'; expected a duration such as 30s, 15m, 24h or 7d.");
        }
        return period;
    }

    private void validateRotation() {
        if (rotate == null && (keep != null || metrics != null)) {
            throw usageError("--keep and --metrics work only with --rotate.");
        }
        if (rotate != null && (!follow || keep == null)) {
            throw usageError("--rotate needs --follow and --keep N.");
        }
        if (keep != null && keep < 1) {
            throw usageError("--keep must be at least 1.");
        }
    }

    private void validate(List<String> addresses) {
        if (to.isEmpty()) {
            throw usageError("--to must name a directory, or be - for standard output.");
        }
        if (follow && to.equals(STANDARD_OUTPUT)) {
            throw usageError("--follow cannot write to standard output; give --to a directory.");
        }
        if (rate <= 0) {
            throw usageError("--rate must be at least 1.");
        }
        if (timeoutSeconds <= 0) {
            throw usageError("--timeout must be at least 1.");
        }
        if (addresses.size() > KeptOrder.SOURCES_MAX) {
            throw usageError("--server takes at most " + KeptOrder.SOURCES_MAX + " servers.");
        }
        for (String address : addresses) {
            if (!address.matches("(https?://)?[^/]+:[0-9]{1,5}")
                    || AdminUrl.parse(address, "").isEmpty()) {
                throw usageError("Invalid --server '" + address + "'; expected HOST:PORT or https://HOST:PORT.");
            }
        }
    }

    private static String defaultServer(Path zooCfg) {
        try {
            String configured = AdminUrl.configuredAddress(ConfigQuery.values(zooCfg));
            return configured.startsWith("https://") ? configured : DEFAULT_SERVER;
        } catch (ConfigException noServerHere) {
            return DEFAULT_SERVER;
        }
    }

    private int save(SnapshotBackup backup) {
        try (backup) {
            if (to.equals(STANDARD_OUTPUT)) {
                SnapshotCheck contents = backup.writeTo(System.out);
                if (System.out.checkError()) {
                    throw new CommandFailure(REFUSED, "cannot write to standard output");
                }
                err().println("Wrote " + describe(contents));
            } else {
                SnapshotCheck contents = backup.saveIn(Path.of(to));
                err().println("Saved " + describe(contents) + ", in " + SnapshotBackup.fileIn(Path.of(to), contents));
            }
            return 0;
        } catch (IOException e) {
            throw new CommandFailure(FAILED, "the backup failed: " + CommandFailure.reason(e));
        }
    }

    static String describe(SnapshotCheck contents) {
        return contents.nodeCount() + " znodes and " + contents.sessionCount() + " sessions, up to zxid "
                + ZooKeeperData.hex(contents.zxid());
    }
}
