package org.lockstep.cli;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.AdminResponse;
import org.lockstep.cli.connect.Connector;
import org.lockstep.wire.ClientText;

/** Fetches a list from the first admin server that has it. */
@NullMarked
final class AdminPages {
    private final Connector connector;
    private final List<AdminAddress> servers;
    private final @Nullable String user;

    /** @param user {@code USER:PASSWORD}, or null */
    AdminPages(Tool command, Target target, ServerOption server, @Nullable String user) {
        this.user = user;
        connector = command.connector(target.configFile(server));
        servers = new ArrayList<>(target.adminServers(server, command, connector, user != null));
    }

    static String encode(String parameter) {
        return URLEncoder.encode(parameter, StandardCharsets.UTF_8);
    }

    /**
     * Returns null if no server has answered. One that fails is asked last the next time.
     *
     * @param request the part of the URL after the port
     * @param list the field that a proper response has
     * @param subject what the list is called in messages
     */
    @Nullable
    AdminResponse fetch(String request, String list, String subject, Consumer<String> failures) {
        for (AdminAddress admin : List.copyOf(servers)) {
            String problem;
            try {
                return AdminResponse.fetch(connector, URI.create(admin.url() + request), user, list, subject);
            } catch (AdminResponse.RefusedException e) {
                problem = e.getMessage();
            } catch (IOException e) {
                problem = admin.explain(e);
            }
            failures.accept(ClientText.inOneLine("cannot query " + admin + ": " + problem));
            Collections.rotate(servers, -1);
        }
        return null;
    }
}
