package org.lockstep.cli;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.history.HistoryResponse;
import org.lockstep.cli.history.HistoryText;
import org.lockstep.server.history.HistorySearch;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.Paths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep history}. */
@NullMarked
@Command(
        name = "history",
        header = "Show who recently created, changed or deleted znodes.",
        description =
                "Lists the changes at and below PATH that you may read, newest first. They come from the event journal, through the admin server in the configuration, or the first of those given that has them.",
        exitCodeOnInvalidInput = Target.INVALID,
        exitCodeList = {
            "0:Success, even if there are no changes.",
            "1:No server responded with a history.",
            "3:Invalid arguments or configuration."
        },
        footer = {"Znodes that ACLs protect need a password.", Tool.TLS_HELP})
final class HistoryCommand extends Tool {
    private static final List<String> FORMATS = List.of("table", "json");

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            description = "A znode's full path, including any chroot. It need not exist any more.")
    private String path = "/";

    @Mixin
    private Target target;

    @Mixin
    private ServerOption server = ServerOption.optional(AdminAddress.OPTION_HELP);

    @Mixin
    private Credentials credentials;

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "COUNT",
            description = "Show at most COUNT changes (default: ${DEFAULT-VALUE}).")
    private int limit = HistorySearch.DEFAULT_LIMIT;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "table (the default) or json.")
    private String format = "table";

    @Override
    int run() {
        validate();
        String user = optionalUser(credentials);
        Connector connector = connector(target.configFile(server));
        for (AdminAddress admin : target.adminServers(server, this, connector, user != null)) {
            HistoryResponse history = fetch(connector, admin, user);
            if (history != null) {
                print(history, user);
                return 0;
            }
        }
        return 1;
    }

    private void validate() {
        if (!Paths.isValid(path)) {
            throw usageError("Invalid PATH '" + ClientText.shown(path) + "'; expected a path such as /app/config.");
        }
        if (limit < 1 || limit > HistorySearch.LIMIT_MAX) {
            throw usageError("--limit must be from 1 to " + HistorySearch.LIMIT_MAX + ".");
        }
        if (!FORMATS.contains(format)) {
            throw usageError(UsageErrors.unknown("output format", format, FORMATS));
        }
    }

    /** Reports a failure and returns null. */
    private @Nullable HistoryResponse fetch(Connector connector, AdminAddress admin, @Nullable String user) {
        String problem;
        try {
            URI url = URI.create(admin.url() + HistoryResponse.request(path, limit));
            return HistoryResponse.fetch(connector, url, user);
        } catch (HistoryResponse.RefusedException e) {
            problem = e.getMessage();
        } catch (IOException e) {
            problem = admin.explain(e);
        }
        warn(ClientText.inOneLine("cannot query " + admin + ": " + problem));
        return null;
    }

    private void print(HistoryResponse history, @Nullable String user) {
        if (format.equals("json")) {
            out().println(history.json());
        } else {
            HistoryText.table(history).forEach(out()::println);
            HistoryText.notes(history, user).forEach(err()::println);
        }
    }
}
