package org.lockstep.cli;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.top.EnsembleMetrics;
import org.lockstep.cli.top.TopScreen;
import org.lockstep.cli.top.TopText;
import org.lockstep.wire.ClientText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep top}. */
@NullMarked
@Command(
        name = "top",
        header = "Watch load, latency and the busiest znodes and clients.",
        description =
                "Gets the metrics of the whole ensemble from one admin server: the one in the configuration, or the first of those given that responds. Press q to quit.",
        exitCodeOnInvalidInput = Target.INVALID,
        exitCodeList = {
            "0:The admin server responded. To check the servers, use status.",
            "1:The admin server did not respond.",
            "3:Invalid arguments or configuration."
        },
        footer = {
            "On another host, paths need a password or a certificate; see docs/tasks/monitoring.md.",
            Tool.TLS_HELP
        })
final class TopCommand extends Tool {
    @Mixin
    private Target target;

    @Mixin
    private ServerOption server = ServerOption.optional(AdminAddress.OPTION_HELP);

    @Mixin
    private Credentials credentials;

    @Option(
            names = {"-n", "--iterations"},
            paramLabel = "COUNT",
            description = "Exit after COUNT updates. Use -n 1 in scripts.")
    private int iterations;

    @Option(
            names = {"-d", "--delay"},
            paramLabel = "SECONDS",
            description = "Time between updates (default: 2).")
    private double delaySeconds = 2;

    @Override
    int run() throws InterruptedException {
        if (iterations < 0 || delaySeconds < 0 || !Double.isFinite(delaySeconds)) {
            throw usageError("-n and -d must be zero or a positive number.");
        }
        Connector connector = connector(target.configFile(server));
        String user = optionalUser(credentials);
        // Only the paths need the password, so it is left out where it would be a reason to refuse the port.
        boolean sendsOverHttp = user != null && !connector.tls().isRequired();
        List<AdminAddress> servers = new ArrayList<>(target.adminServers(server, this, connector, sendsOverHttp));
        String path = commandsPath() + "/ensemble";
        try (TopScreen screen = TopScreen.open(isOnTerminal(), iterations != 1, out(), err())) {
            boolean responded = update(screen, connector, servers, path, user);
            for (int done = 1; iterations == 0 || done < iterations; done++) {
                if (screen.awaitQuit((long) (delaySeconds * 1000))) {
                    return 0;
                }
                responded = update(screen, connector, servers, path, user);
            }
            return responded ? 0 : 1;
        } catch (IOException e) {
            throw new CommandFailure(1, "cannot use the terminal: " + CommandFailure.reason(e));
        }
    }

    /** Moves each server that fails to the end of {@code servers}, so that later updates do not wait for it. */
    private boolean update(
            TopScreen screen, Connector connector, List<AdminAddress> servers, String path, @Nullable String user) {
        List<String> errors = new ArrayList<>();
        for (AdminAddress admin : List.copyOf(servers)) {
            try {
                URI url = AdminUrl.parse(admin.url(), path).orElseThrow(() -> usageError("Invalid admin.commandURL."));
                boolean maySend =
                        url.getScheme().equals("https") || !connector.tls().isRequired();
                screen.show(new TopText(EnsembleMetrics.fetch(connector, url, maySend ? user : null), isOnTerminal()));
                return true;
            } catch (IOException e) {
                // The screen cuts long lines.
                String error = "Cannot query " + admin + path + ": " + admin.explain(e);
                errors.addAll(List.of(ClientText.inOneLine(error).split("(?<=;) ")));
            }
            Collections.rotate(servers, -1);
        }
        screen.showError(errors);
        return false;
    }

    private String commandsPath() {
        return target.addresses(server).isEmpty()
                ? AdminUrl.setting(target.settings(), "admin.commandURL", "/commands")
                : "/commands";
    }
}
