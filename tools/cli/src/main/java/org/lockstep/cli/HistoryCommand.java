package org.lockstep.cli;

import org.jspecify.annotations.NullMarked;
import org.lockstep.cli.connect.AdminResponse;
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

    @Mixin
    private OutputOption output;

    @Override
    int run() {
        validate();
        boolean isJson = output.isJson(this);
        String user = optionalUser(credentials);
        String request = "/page/history?path=" + AdminPages.encode(path) + "&limit=" + limit;
        AdminResponse history =
                new AdminPages(this, target, server, user).fetch(request, "changes", "history", this::warn);
        if (history == null) {
            return 1;
        }
        if (isJson) {
            out().println(history.json());
        } else {
            HistoryText.table(history.fields()).forEach(out()::println);
            HistoryText.notes(history.fields(), user).forEach(err()::println);
        }
        return 0;
    }

    private void validate() {
        if (!Paths.isValid(path)) {
            throw usageError("Invalid PATH '" + ClientText.shown(path) + "'; expected a path such as /app/config.");
        }
        if (limit < 1 || limit > HistorySearch.LIMIT_MAX) {
            throw usageError("--limit must be from 1 to " + HistorySearch.LIMIT_MAX + ".");
        }
    }
}
