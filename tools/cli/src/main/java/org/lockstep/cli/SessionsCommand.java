package org.lockstep.cli;

import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.cli.connect.AdminResponse;
import org.lockstep.cli.history.SessionsText;
import org.lockstep.server.http.SessionsPage;
import org.lockstep.server.sessions.SessionFilter;
import org.lockstep.wire.ClientText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep sessions}. */
@NullMarked
@Command(
        name = "sessions",
        header = "Show the sessions, who holds a lock, or why a session ended.",
        description =
                "Lists the live sessions of all servers in the order of their ids. --id and --client also find those that have ended recently.",
        exitCodeOnInvalidInput = Target.INVALID,
        exitCodeList = {
            "0:Success, even if no session was found.",
            "1:No server responded with its sessions.",
            "3:Invalid arguments or configuration."
        },
        footer = {"Only the super user sees users. Znodes that ACLs protect need a password.", Tool.TLS_HELP})
final class SessionsCommand extends Tool {
    @Mixin
    private Target target;

    @Mixin
    private ServerOption server = ServerOption.optional(AdminAddress.OPTION_HELP);

    @Mixin
    private Credentials credentials;

    @Option(names = "--id", paramLabel = "ID", description = "Show this session. The id may be in hex or decimal.")
    private String id = "";

    @Option(names = "--client", paramLabel = "IP[:PORT]", description = "Show the sessions of this address.")
    private String client = "";

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description =
                    "Show the owner of this ephemeral znode, or the owners of a lock's children in the order in which they get it. Include any chroot.")
    private String path = "";

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "COUNT",
            description = "Show at most COUNT sessions (default: ${DEFAULT-VALUE}).")
    private int limit = SessionsPage.DEFAULT_LIMIT;

    @Option(names = "--after", paramLabel = "ID", description = "Show the next page, which begins after this id.")
    private String after = "";

    @Mixin
    private OutputOption output;

    @Override
    int run() {
        boolean isJson = output.isJson(this);
        SessionFilter filter = filter();
        String request = SessionsPage.URL + "?find=" + AdminPages.encode(id + client + path) + "&limit=" + limit
                + (after.isEmpty() ? "" : "&after=" + AdminPages.encode(after));
        String user = optionalUser(credentials);
        AdminResponse response =
                new AdminPages(this, target, server, user).fetch(request, "sessions", "list of sessions", this::warn);
        if (response == null) {
            return 1;
        }
        if (isJson) {
            out().println(response.json());
        } else {
            SessionsText.lines(response.fields(), filter).forEach(out()::println);
            SessionsText.notes(response.fields(), filter, user).forEach(err()::println);
        }
        return 0;
    }

    private SessionFilter filter() {
        if (Stream.of("--id", "--client", "--path").filter(this::isGiven).count() > 1) {
            throw usageError("Give only one of --id, --client and --path.");
        }
        if (limit < 1 || limit > SessionsPage.LIMIT_MAX) {
            throw usageError("--limit must be from 1 to " + SessionsPage.LIMIT_MAX + ".");
        }
        if (isGiven("--after")) {
            if (isGiven("--id") || isGiven("--path")) {
                throw usageError("--after does not work with --id or --path.");
            }
            parse("--after", after, SessionFilter.ById.class, "a session id such as 0x1000003e8f10002");
        }
        if (isGiven("--id")) {
            return parse("--id", id, SessionFilter.ById.class, "a session id such as 0x1000003e8f10002");
        }
        if (isGiven("--client")) {
            return parse("--client", client, SessionFilter.ByAddress.class, "an IP address such as 10.0.0.7");
        }
        return isGiven("--path")
                ? parse("--path", path, SessionFilter.ByPath.class, "a path such as /locks/a")
                : new SessionFilter.All();
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    private SessionFilter parse(String option, String value, Class<? extends SessionFilter> kind, String expected) {
        SessionFilter filter = SessionFilter.parse(value);
        if (filter == null || !kind.isInstance(filter)) {
            throw usageError("Invalid " + option + " '" + ClientText.shown(value) + "'; expected " + expected + ".");
        }
        return filter;
    }
}
