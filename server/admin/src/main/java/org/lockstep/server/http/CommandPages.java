package org.lockstep.server.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.Perms;

/** {@code /commands} and what is below it, as ZooKeeper's admin server has it: most failures are a status of 200 and an error. */
final class CommandPages {
    static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

    private final Map<String, Command> byName = new LinkedHashMap<>();
    private final Facts facts;
    private final String url;
    private final String list;

    /** @param url where the list is; each command is below it */
    CommandPages(Facts facts, String url, Iterable<Command> commands) {
        this.facts = facts;
        this.url = url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
        Map<String, Command> sorted = new TreeMap<>();
        for (Command command : commands) {
            sorted.put(command.name(), command);
            command.names().forEach(name -> byName.put(name, command));
        }
        this.list = sorted.keySet().stream().map(name -> "<a href=\"" + this.url + "/" + name + "\">" + name + "</a>\n<br/>\n")
                .collect(Collectors.joining());
    }

    /** The answer, or null when {@code query} is for something else. */
    Answer answer(Query query) {
        if (query.path().equals(url) || query.path().equals(url + "/")) {
            return Answer.html(list);
        }
        if (!query.path().startsWith(url + "/")) {
            return null;
        }
        String name = query.path().substring(url.length() + 1);
        Command command = byName.get(name);
        if (command == null) {
            return failed(200, name, "Unknown command: " + name);
        }
        return run(command, query);
    }

    private Answer run(Command command, Query query) {
        boolean needsService = command.needs() != Command.Need.NOTHING && command.needs() != Command.Need.ADMISSION;
        if (needsService && !Boolean.TRUE.equals(facts.ask(server -> server.isServing()))) {
            return failed(200, command.name(), NOT_SERVING);
        }
        Failure refusal = switch (command.needs()) {
            case NOTHING, SERVING -> null;
            case ADMISSION -> admission(query);
            case ADMINISTRATOR -> requireAdministrator(facts, query);
            case ALL_PERMISSIONS -> refusal(facts, query, "all permissions", Perms.READ, Perms.WRITE, Perms.CREATE, Perms.DELETE, Perms.ADMIN);
        };
        if (refusal != null) {
            return failed(refusal.status(), command.name(), refusal.message());
        }
        Map<String, Object> data = command.work().answer(facts, query);
        if (data == null) {
            return failed(200, command.name(), NOT_SERVING);
        }
        if (data.get(Download.FIELD) instanceof Download download) {
            return Answer.of(download);
        }
        if (data.get(Download.FIELD) instanceof byte[] part) {
            return Answer.binary(part);
        }
        Map<String, Object> all = new LinkedHashMap<>(data);
        Object error = data.get("error"); // which keeps its place before the command then, as ZooKeeper has it
        all.put("command", command.name());
        all.put("error", error);
        return Answer.json(error instanceof Failure failure ? failure.status() : 200, all);
    }

    private Failure admission(Query query) {
        ServerConfig config = facts.ask(ServerFacts::config);
        return config == null ? new Failure(200, NOT_SERVING) : Admission.refusal(config, query);
    }

    /** Why the caller lacks {@link Command.Need#ADMINISTRATOR}, or null. */
    static Failure requireAdministrator(Facts facts, Query query) {
        return refusal(facts, query, "the ADMIN permission", Perms.ADMIN);
    }

    /** Why who asks may not administer; null when he may. Clients take 401 and 403 for final, so only a server that answers says them. */
    private static Failure refusal(Facts facts, Query query, String required, int... permissions) {
        if (query.authorization() == null) {
            return new Failure(401, "Auth info is missing for the command");
        }
        ServerConfig config = facts.ask(ServerFacts::config);
        if (config == null) {
            return new Failure(200, NOT_SERVING);
        }
        SignedIn who = SignedIn.of(query, config);
        if (who == null) {
            return new Failure(401, "Failed to authenticate: Authorization must be: digest user:password");
        }
        Failure notAdmitted = Admission.refusal(config, query);
        if (notAdmitted != null) {
            return notAdmitted;
        }
        Boolean may = facts.ask(server -> IntStream.of(permissions).allMatch(each -> server.rootAllows(each, who.identities())));
        if (may == null) {
            return new Failure(200, NOT_SERVING);
        }
        return may ? null : new Failure(403, "Not allowed: this command requires " + required + " on the znode /");
    }

    /** An error that has a status of its own. */
    record Failure(int status, String message) {
        @Override
        public String toString() {
            return message;
        }
    }

    private static Answer failed(int status, String name, String error) {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("command", name);
        data.put("error", error);
        return Answer.json(status, data);
    }
}
