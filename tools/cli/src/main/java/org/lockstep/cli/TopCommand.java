package org.lockstep.cli;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;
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
        footer = "For https, set CLIENT_JVMFLAGS=-Djavax.net.ssl.trustStore=FILE.")
final class TopCommand extends Tool {
    /** {@code bin/lockstep} sets it to true if standard input and standard output are both a terminal. */
    private static final String TERMINAL_PROPERTY = "lockstep.terminal";

    @Mixin
    private Target target;

    @Mixin
    private ServerOption server =
            ServerOption.optional("Admin servers (admin.serverPort). Put https:// in front of each that uses TLS.");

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
        List<URI> urls = new ArrayList<>(urls());
        try (TopScreen screen = TopScreen.open(Boolean.getBoolean(TERMINAL_PROPERTY), iterations != 1, out(), err())) {
            boolean responded = update(screen, urls);
            for (int done = 1; iterations == 0 || done < iterations; done++) {
                if (screen.awaitQuit((long) (delaySeconds * 1000))) {
                    return 0;
                }
                responded = update(screen, urls);
            }
            return responded ? 0 : 1;
        } catch (IOException e) {
            throw new CommandFailure(1, "cannot use the terminal: " + CommandFailure.reason(e));
        }
    }

    /** Moves each server that fails to the end of {@code urls}, so that later updates do not wait for it. */
    private boolean update(TopScreen screen, List<URI> urls) {
        List<String> errors = new ArrayList<>();
        for (URI url : List.copyOf(urls)) {
            try {
                screen.show(new TopText(EnsembleMetrics.fetch(url)));
                return true;
            } catch (IOException e) {
                Collections.rotate(urls, -1);
                errors.add("Cannot query " + url + ": " + ClientText.inOneLine(CommandFailure.reason(e)));
                errors.add(
                        e instanceof SSLException
                                ? "Set CLIENT_JVMFLAGS=-Djavax.net.ssl.trustStore=FILE, and use a HOST that the certificate names."
                                : "Check that HOST:PORT is a running admin server (admin.serverPort), not a client port.");
            }
        }
        screen.showError(errors);
        return false;
    }

    private List<URI> urls() {
        List<String> addresses = target.addresses(server);
        return addresses.isEmpty()
                ? List.of(configuredUrl())
                : addresses.stream().map(address -> url(address, "/commands")).toList();
    }

    private URI configuredUrl() {
        Properties settings = target.settings();
        return url(AdminUrl.configuredAddress(settings), AdminUrl.setting(settings, "admin.commandURL", "/commands"));
    }

    private URI url(String address, String commandsPath) {
        return AdminUrl.parse(address, commandsPath + "/ensemble")
                .orElseThrow(() -> usageError("There is no address in '" + address + "'; expected HOST:PORT."));
    }
}
