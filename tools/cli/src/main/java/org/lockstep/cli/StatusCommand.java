package org.lockstep.cli;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.status.Discovery;
import org.lockstep.cli.status.StatusReport;
import org.lockstep.server.config.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep status}. */
@NullMarked
@Command(
        name = "status",
        header = "Show each server's state and whether one can be restarted.",
        description =
                "Finds the whole ensemble from one server, or from the configuration, and queries every server. One that may be running but cannot be reached is shown as unchecked. Works with ZooKeeper servers too.",
        exitCodeOnInvalidInput = Target.INVALID,
        exitCodeOnExecutionException = Target.INVALID,
        exitCodeList = {
            "0:Every server is serving.",
            "1:Some servers are not serving, could not be found or checked, or form two ensembles.",
            "2:No voter was found serving.",
            "3:Invalid arguments or configuration."
        },
        footer = Tool.TLS_HELP)
final class StatusCommand extends Tool {
    @Mixin
    private Target target;

    @Mixin
    private ServerOption server =
            ServerOption.optional("Client ports or admin ports. One server that is serving is enough.");

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description =
                    "roles (the default on a terminal), table (the default elsewhere, with ZooKeeper's modes) or json.")
    private String format = isOnTerminal() ? "roles" : "table";

    @Override
    int run() {
        List<String> formats = List.of("roles", "table", "json");
        if (!formats.contains(format)) {
            throw usageError(UsageErrors.unknown("output format", format, formats));
        }
        StatusReport report = query();
        List<String> lines = switch (format) {
            case "json" -> report.json();
            case "roles" -> report.roleTable();
            default -> report.table();
        };
        lines.forEach(out()::println);
        return report.servingVoters() == 0 ? 2 : report.allServing() ? 0 : 1;
    }

    private StatusReport query() {
        try {
            List<String> addresses = target.addresses(server);
            Connector connector = connector(target.configFile(server));
            if (!connector.tls().isRequired()) {
                // The queries carry no secret, and existing scripts may use an address that the certificate lacks.
                connector = new Connector(connector.tls().withoutNameCheck(), this::warn);
            }
            if (!addresses.isEmpty()) {
                return Discovery.fromAddresses(connector, addresses, this::warn);
            }
            return Discovery.fromFile(connector, Target.withDynamicFile(target.settings()), this::warn);
        } catch (ConfigException e) {
            throw new CommandFailure(Target.INVALID, e);
        }
    }
}
