package org.lockstep.server.config;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a restart would change, for settings that a reload does not apply. A value may differ from the one at startup
 * without needing a restart: a reconfig changes the server lines, the dynamic file, and the defaults derived from them.
 */
@NullMarked
final class RestartNeeds {
    private final ServerConfig running;
    private final ServerConfig read;
    private final Map<Setting, Object> before;
    private final Map<Setting, Object> after;

    RestartNeeds(ServerConfig running, ServerConfig read) {
        this.running = running;
        this.read = read;
        before = running.values();
        after = read.values();
    }

    /** The log lines for a setting whose value differs; none if a restart would make no difference. */
    List<String> lines(Setting setting) {
        if (setting == Setting.SERVERS) {
            return isLeftBehind() ? List.of() : serverLines();
        }
        if (isSideEffect(setting) || isInForce(setting)) {
            return List.of();
        }
        String old = running.shown(setting);
        String now = read.shown(setting);
        return List.of(
                old.equals(now)
                        ? setting.key + " has changed, which needs a restart"
                        : setting.key + " stays " + old + ": " + now + " needs a restart");
    }

    /** The setting only starts or ceases to matter because of another one, which is reported itself. */
    private boolean isSideEffect(Setting setting) {
        return !after.containsKey(setting)
                || !before.containsKey(setting) && !read.given().contains(setting);
    }

    private boolean isInForce(Setting setting) {
        EnsembleConfig ensemble = running.ensemble();
        boolean given = read.given().contains(setting);
        return switch (setting) {
            case CLIENT_PORT_ADDRESS, SECURE_CLIENT_PORT_ADDRESS ->
                isWildcard(before.get(setting)) && isWildcard(after.get(setting));
            case MIN_VIEW -> given ? read.ensemble().minView() == ensemble.minView() : ensemble.isMajorityView();
            case BOOTSTRAP_EXPECT ->
                !given && ensemble.bootstrapExpect() == ensemble.voterIds().size();
            // Its lines are compared on their own. Only a server that started with such a file keeps it current.
            case DYNAMIC_CONFIG_FILE -> before.get(setting) != null || !running.reconfigEnabled();
            default -> false;
        };
    }

    private static boolean isWildcard(@Nullable Object address) {
        return address == null || address instanceof InetAddress host && host.isAnyLocalAddress();
    }

    private boolean isLeftBehind() {
        EnsembleConfig ensemble = running.ensemble();
        long fileVersion = read.ensemble().version();
        // A removed server stops rewriting its dynamic file, which then lags behind for good.
        return !ensemble.isListed() && fileVersion > 0 && fileVersion < ensemble.version();
    }

    private List<String> serverLines() {
        SortedSet<Integer> ids = new TreeSet<>();
        Stream.of(running, read)
                .flatMap(config -> config.ensemble().servers().stream())
                .forEach(server -> ids.add(server.id()));
        String remedy = running.ensemble().isAlone() ? " needs a restart" : " needs a rolling restart";
        List<String> lines = new ArrayList<>();
        for (int id : ids) {
            EnsembleServer old = line(running, id);
            EnsembleServer now = line(read, id);
            if (!isSame(old, now)) {
                long number = Objects.requireNonNullElse(old, now).configuredId();
                lines.add("server." + number + " stays " + value(old) + ": " + value(now) + remedy);
            }
        }
        return lines;
    }

    /** Once the ensemble stores its membership, a restart adopts only other ids, roles and peer addresses. */
    private boolean isSame(@Nullable EnsembleServer old, @Nullable EnsembleServer now) {
        if (old == null || now == null) {
            return old == null && now == null;
        }
        return running.ensemble().version() > 0
                ? ServerList.isSameMember(old, now)
                : old.line().equals(now.line());
    }

    private static @Nullable EnsembleServer line(ServerConfig config, int id) {
        EnsembleServer server = config.ensemble().server(id);
        return server == null || server.addresses().isEmpty() ? null : server;
    }

    private static String value(@Nullable EnsembleServer server) {
        return server == null ? "unset" : server.line().split("=", 2)[1];
    }
}
