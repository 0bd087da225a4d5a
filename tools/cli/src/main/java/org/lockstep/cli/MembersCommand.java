package org.lockstep.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.status.StatusReport;
import org.lockstep.migration.Addresses;
import org.lockstep.migration.Membership;
import org.lockstep.zkfiles.ZooKeeperDataException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep members}. */
@NullMarked
@Command(
        name = "members",
        header = "List, add or remove the servers of a running ensemble.",
        customSynopsis = {
            "${COMMAND-FULL-NAME} [list] [OPTIONS]",
            "       ${COMMAND-FULL-NAME} add LINE... [OPTIONS]",
            "       ${COMMAND-FULL-NAME} remove ID... [OPTIONS]"
        },
        description =
                "Changes need reconfigEnabled=true on every server, and the super user's password. They prompt for it if none is given.",
        exitCodeList = {"0:Success.", "2:Invalid arguments.", "17:The request failed or was refused."},
        footer = {"See docs/tasks/change-membership.md.", Tool.TLS_HELP})
final class MembersCommand extends Tool {
    private static final int RETRY_MILLIS = 1000;

    @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "list (the default), add or remove.")
    private String action = "list";

    @Parameters(
            index = "1..*",
            paramLabel = "LINE|ID",
            description =
                    "To add: a line as in zoo.cfg, such as 'server.4=zk4:2888:3888;2181'. Put :observer before the semicolon for an observer. A line with an existing id replaces that server. To remove: the server's id.")
    private List<String> servers = new ArrayList<>();

    @Mixin
    private ServerOption server = ServerOption.optional(
            "Client ports (default: those in zoo.cfg; without one, the running ensemble of zkEnsemble.sh, or zoo_sample.cfg). One reachable server is enough.",
            "--to");

    @Option(names = "--config", paramLabel = "DIR", description = "The configuration directory.")
    private Path directory = Target.defaultDirectory();

    @Mixin
    private Credentials credentials;

    @Option(names = "--wait", description = "Retry every second until the request succeeds.")
    private boolean retry;

    private interface Request {
        String send() throws IOException;
    }

    @Override
    int run() throws InterruptedException {
        validate();
        Connector connector = connector(Target.defaultFile(directory));
        server.refuseAdminPorts(connector, FAILED);
        String connectString = server.value().orElseGet(() -> configuredServers(connector));
        Request request = prepare(connector, connectString);
        while (true) {
            try {
                String list = request.send();
                out().println(
                                list.isEmpty()
                                        ? "This is a standalone server. To make it an ensemble, set standaloneEnabled=false and add a server.N line."
                                        : list);
                StatusReport.membershipNotes(connector, Addresses.parse(connectString))
                        .forEach(err()::println);
                return 0;
            } catch (IOException e) {
                if (!retry) {
                    throw new CommandFailure(FAILED, CommandFailure.reason(e));
                }
                warn(CommandFailure.reason(e) + "; retrying");
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    private String configuredServers(Connector connector) {
        try {
            return Target.connectString(
                    Target.defaultFile(directory), connector.tls().isRequired());
        } catch (CommandFailure e) {
            throw usageError(e.getMessage() + ". Name the ensemble with --server HOST:PORT.");
        }
    }

    private void validate() {
        requireAction(action, List.of("list", "add", "remove"));
        if (action.equals("list") && !servers.isEmpty()) {
            throw usageError("Unexpected argument '" + servers.get(0) + "'.");
        }
        if (!action.equals("list") && servers.isEmpty()) {
            throw usageError(action + " needs at least one server " + (action.equals("add") ? "line." : "id."));
        }
    }

    private Request prepare(Connector connector, String connectString) {
        try {
            Membership membership = new Membership(connector, Addresses.parse(connectString));
            if (action.equals("list")) {
                return membership::list;
            }
            String auth = credentials.superUser(environment(), Credentials.SUPER_FILE);
            return () -> action.equals("add") ? membership.add(servers, auth) : membership.remove(servers, auth);
        } catch (ZooKeeperDataException e) {
            throw new CommandFailure(FAILED, e);
        }
    }
}
