package org.lockstep.cli;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.Connector;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.migration.Addresses;
import org.lockstep.migration.CutOver;
import org.lockstep.migration.CutOver.Risk;
import org.lockstep.migration.Migration;
import org.lockstep.migration.MigrationRefusedException;
import org.lockstep.server.config.ServerIds;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.zkfiles.ZooKeeperDataException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep migrate}. */
@NullMarked
@Command(
        name = "migrate",
        header = "Migrate a running ZooKeeper ensemble to Lockstep.",
        customSynopsis = {
            "${COMMAND-FULL-NAME} [follow] --from HOST:PORT --to HOST:PORT [OPTIONS]",
            "       ${COMMAND-FULL-NAME} status|cutover|cancel --server HOST:PORT [OPTIONS]"
        },
        description =
                "An empty Lockstep ensemble copies and follows ZooKeeper 3.5 to 3.10, then takes over its clients and their sessions.",
        exitCodeList = {
            "0:Success. For status, following with equal trees.",
            "1:For status, following, but the trees have not been compared.",
            "2:Invalid arguments.",
            "3:For status, copying or cancelling.",
            "4:For status, the trees differ.",
            "5:For status, the cutover is complete.",
            "6:For status, no migration is in progress.",
            "17:The step failed or was refused."
        },
        footer = {"The password is that of Lockstep's super user. See docs/tasks/migrate-live.md.", Tool.TLS_HELP})
final class MigrateCommand extends Tool {
    @Parameters(arity = "0..1", paramLabel = "ACTION", description = "follow (the default), status, cutover or cancel.")
    private String action = "follow";

    @Option(
            names = "--from",
            paramLabel = "HOST:PORT[,...]",
            description = "ZooKeeper's client ports. cutover needs them only if none of those given to follow is left.")
    private @Nullable String from;

    @Mixin
    private ServerOption server = ServerOption.required("Lockstep's client ports.", "--to");

    @Mixin
    private Credentials credentials;

    // An invalid --rate or --gone exits with 17 and not 2, so picocli does not convert them.
    @Option(
            names = "--rate",
            paramLabel = "MEGABYTES",
            description =
                    "follow: copy at most this much per second, to leave capacity for clients (default: ${DEFAULT-VALUE}).")
    private String rate = "10";

    @Option(
            names = "--logs",
            split = ",",
            paramLabel = "DIR",
            description =
                    "cutover: the dataLogDir (or dataDir) of ZooKeeper's voters. Needs at least half of them, or all with weights.")
    private List<Path> logs = new ArrayList<>();

    @Option(
            names = "--stop",
            paramLabel = "COMMAND",
            description =
                    "cutover: a shell command that stops the ZooKeeper servers. Without it, you are told when to stop them.")
    private @Nullable String stopCommand;

    @Option(
            names = "--gone",
            split = ",",
            paramLabel = "ID",
            description =
                    "cutover: the myid of each ZooKeeper server whose machine is off and so cannot confirm that it has stopped.")
    private List<String> gone = new ArrayList<>();

    @Option(
            names = "--unproven",
            description = "cutover: proceed even if the trees could not be compared (ZooKeeper 3.5).")
    private boolean unproven;

    @Option(
            names = "--foreign-acls",
            description = "cutover: proceed even if ACLs use schemes that Lockstep does not support.")
    private boolean foreignAcls;

    @Option(
            names = "--over-limits",
            description = "cutover: proceed even if the watches, ephemerals or connections exceed Lockstep's limits.")
    private boolean overLimits;

    @Option(
            names = "--without-logs",
            description = "cutover: proceed without enough of ZooKeeper's logs. Acknowledged writes may be lost.")
    private boolean withoutLogs;

    @Override
    int run() throws InterruptedException {
        requireAction(action, List.of("follow", "status", "cutover", "cancel"));
        long bytesPerSecond = bytesPerSecond();
        CutOver.Plan plan = new CutOver.Plan(logs, stopCommand, goneIds(), risks());
        if (action.equals("follow") && from == null) {
            throw usageError("follow needs --from HOST:PORT.");
        }
        Connector connector = connector(Target.defaultFile());
        server.refuseAdminPorts(connector, FAILED);
        try {
            List<InetSocketAddress> old = from == null ? List.of() : Addresses.parse(from);
            List<InetSocketAddress> servers = Addresses.parse(server.value().orElseThrow());
            String auth = credentials.superUser(environment(), Credentials.MIGRATE_FILE);
            requireFittingTls(connector, servers);
            Migration migration = new Migration(connector, servers, auth, this::log);
            return switch (action) {
                case "follow" -> migration.follow(old, bytesPerSecond) ? 0 : FAILED;
                case "status" -> exitCode(migration.status(out()::println));
                case "cutover" -> {
                    migration.cutOver(old, plan);
                    yield 0;
                }
                default -> {
                    migration.cancel();
                    yield 0;
                }
            };
        } catch (ZooKeeperDataException | MigrationRefusedException | DataDirectoryException e) {
            throw new CommandFailure(FAILED, e);
        } catch (IOException e) {
            throw new CommandFailure(FAILED, CommandFailure.reason(e));
        }
    }

    /** A migration waits for servers that are down, but waiting would not correct the TLS settings. */
    private static void requireFittingTls(Connector connector, List<InetSocketAddress> servers) {
        List<String> failures = new ArrayList<>();
        for (InetSocketAddress address : servers) {
            try {
                connector.usesTlsForPassword(address);
                return;
            } catch (ToolTls.Failure e) {
                failures.add("cannot connect to " + Connector.name(address) + ": " + e.getMessage());
            } catch (IOException mayComeUp) {
                return;
            }
        }
        throw new CommandFailure(FAILED, String.join("\n", failures));
    }

    private long bytesPerSecond() {
        if (!rate.matches("[1-9][0-9]{0,8}")) {
            throw new CommandFailure(FAILED, "invalid --rate '" + rate + "'; expected whole megabytes per second");
        }
        return Integer.parseInt(rate) * MEGABYTE;
    }

    private Set<Long> goneIds() {
        Set<Long> ids = new HashSet<>();
        for (String id : gone) {
            if (ServerIds.parse(id).isEmpty()) {
                throw new CommandFailure(FAILED, "invalid --gone '" + id + "'; expected server ids, as in myid");
            }
            ids.add(Long.parseLong(id));
        }
        return ids;
    }

    private Set<Risk> risks() {
        Set<Risk> risks = EnumSet.noneOf(Risk.class);
        if (unproven) {
            risks.add(Risk.UNPROVEN);
        }
        if (foreignAcls) {
            risks.add(Risk.FOREIGN_ACLS);
        }
        if (overLimits) {
            risks.add(Risk.OVER_LIMITS);
        }
        if (withoutLogs) {
            risks.add(Risk.WITHOUT_LOGS);
        }
        return risks;
    }

    private static int exitCode(MigrationStatus status) {
        return switch (status.phase()) {
            case FOLLOWING -> status.differsZxid() != 0 ? 4 : status.comparedZxid() == 0 ? 1 : 0;
            case COPYING, CANCELLING -> 3;
            case TAKEN_OVER -> 5;
            case NONE -> 6;
        };
    }

    private void log(String line) {
        out().println(LocalTime.now().truncatedTo(ChronoUnit.MILLIS) + " " + line);
    }
}
