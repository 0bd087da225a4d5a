package org.lockstep.server.admin;

import com.codahale.metrics.Gauge;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.lockstep.server.config.AdminConfig;
import org.lockstep.wire.door.WordAnswer;

/**
 * Answers ZooKeeper's four-letter words. Which ones may be asked is the operator's choice ({@code 4lw.commands.whitelist});
 * {@code srvr} and {@code admn} always may. The answer to {@code hash} is empty: there is no tree digest history.
 */
public final class FourLetterWords {
    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";

    /** Client requests, server packets, sessions, warnings: ZooKeeper's trace mask as long as nobody has set another. */
    private static final String TRACE_MASK = Long.toString(1 << 1 | 1 << 4 | 1 << 5 | 1 << 8);

    /** Words that only make sense while the server serves. */
    private static final Map<String, Function<ServerFacts, String>> WHEN_SERVING = Map.ofEntries(
        Map.entry("cons", StatText::cons),
        Map.entry("mntr", MntrText::mntr),
        Map.entry("conf", SettingsText::conf),
        Map.entry("dirs", SettingsText::dirs),
        Map.entry("hash", server -> ""),
        Map.entry("wchs", WatchText::summary),
        Map.entry("crst", FourLetterWords::resetConnections),
        Map.entry("srst", FourLetterWords::resetServer));

    /** Like {@link #WHEN_SERVING}, but with a line for each ephemeral or watch. */
    private static final Map<String, Function<ServerFacts, Iterator<String>>> LISTINGS = Map.of(
        "dump", DumpText::dump,
        "wchc", WatchText::bySession,
        "wchp", WatchText::byPath);

    private static final Map<String, Function<ServerFacts, String>> ALWAYS = Map.of(
        "ruok", server -> "imok",
        "srvr", server -> server.isAvailable() ? StatText.srvr(server) : NOT_SERVING + RoleText.lines(server.role()),
        "stat", server -> server.isAvailable() ? StatText.stat(server) : NOT_SERVING,
        "admn", FourLetterWords::adminPort,
        "isro", FourLetterWords::isReadOnly,
        "gtmk", server -> TRACE_MASK,
        "stmk", server -> TRACE_MASK, // nothing is traced here, so there is nothing to set
        "envi", SettingsText::envi);

    /** Like {@link #WHEN_SERVING}, but unknown unless this server has {@code keeperExtensions} on. */
    private static final Map<String, Function<ServerFacts, String>> KEEPER = Map.of(
        "ftfl", KeeperText::ftfl,
        "apiv", KeeperText::apiv);

    private FourLetterWords() {}

    /** The answer to {@code word}, to be sent before the connection is closed; null when there is no such word. */
    public static WordAnswer answer(ServerFacts server, String word) {
        Function<ServerFacts, String> always = ALWAYS.get(word);
        Function<ServerFacts, String> serving = KEEPER.containsKey(word) && knowsKeeperWords(server) ? KEEPER.get(word)
                : WHEN_SERVING.get(word);
        Function<ServerFacts, Iterator<String>> listing = LISTINGS.get(word);
        if (always == null && serving == null && listing == null) {
            return null;
        }
        if (!server.config().fourLetterWordEnabled(word)) {
            return new WordAnswer.Text(word + " is not executed because it is not in the whitelist.\n");
        }
        if (always != null) {
            return new WordAnswer.Text(always.apply(server));
        }
        if (listing != null) {
            return new WordAnswer.Listing(() -> server.isServing() ? listing.apply(server) : Lines.of(NOT_SERVING));
        }
        return new WordAnswer.Text(server.isServing() ? serving.apply(server) : notServing(server, word));
    }

    /** A low disk or a disputed state can be why a server does not serve, so their alerts must not end then. */
    private static String notServing(ServerFacts server, String word) {
        StringBuilder answer = new StringBuilder(NOT_SERVING);
        for (String name : word.equals("mntr") ? List.of("disk.low", "state.disputed") : List.<String>of()) {
            if (server.metrics().getMetrics().get(name) instanceof Gauge<?> gauge && gauge.getValue() instanceof Number value
                    && value.intValue() == 1) {
                answer.append("zk_").append(name.replace('.', '_')).append("\t1\n");
            }
        }
        return answer.toString();
    }

    private static boolean knowsKeeperWords(ServerFacts server) {
        return server.config().sharedSettings().keeperExtensions() || server.settings().inForce().keeperExtensions();
    }

    /** Lets the command line find the admin server from a client port. */
    private static String adminPort(ServerFacts server) {
        AdminConfig admin = server.config().admin();
        int port = server.adminPort();
        if (!admin.enabled() || port == 0) {
            return "off\n";
        }
        boolean isHttps = admin.tls() != null && (!admin.takesPlainText() || server.config().bindAddress() == null);
        return (isHttps ? "https " : "http ") + port + " " + ProcessToken.VALUE + "\n";
    }

    private static String isReadOnly(ServerFacts server) {
        if (!server.isAvailable()) {
            return "null";
        }
        return server.mode().equals("read-only") ? "ro" : "rw";
    }

    private static String resetConnections(ServerFacts server) {
        server.resetConnectionStats();
        return "Connection stats reset.\n";
    }

    private static String resetServer(ServerFacts server) {
        server.stats().reset();
        return "Server stats reset.\n";
    }
}
