package org.lockstep.node.membership;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.replica.Replica;
import org.lockstep.server.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges the configured server lists with the other servers. On the main event loop. */
@NullMarked
final class AnnouncedLists {
    private static final Logger LOG = LoggerFactory.getLogger(AnnouncedLists.class);
    private static final String KEY = "servers";

    private final Replica replica;
    private final int myId;
    private final ConfiguredList own;
    private final Map<Integer, Received> received = new HashMap<>();

    private record Received(String text, Optional<ConfiguredList> list) {}

    AnnouncedLists(Replica replica, int myId, ConfiguredList own) {
        this.replica = replica;
        this.myId = myId;
        this.own = own;
        replica.configuration().announce(KEY, own.text());
    }

    /** The lists of this server, and of the reachable ones among the voters and the servers that it lists. */
    Map<Integer, ConfiguredList> collect(List<Integer> voterIds) {
        Set<Integer> ids = new TreeSet<>(voterIds);
        own.servers().forEach(server -> ids.add(server.id()));
        Map<Integer, ConfiguredList> lists = new TreeMap<>();
        ids.forEach(id -> listOf(id).ifPresent(list -> lists.put(id, list)));
        return lists;
    }

    private Optional<ConfiguredList> listOf(int serverId) {
        if (serverId == myId) {
            return Optional.of(own);
        }
        ServerSettings settings =
                replica.status().hears(serverId) ? replica.configuration().announced(serverId) : null;
        String text = settings == null ? null : settings.details().get(KEY);
        if (text == null) {
            return Optional.empty();
        }
        Received last = received.get(serverId);
        if (last == null || !last.text().equals(text)) {
            last = new Received(text, parse(serverId, text));
            received.put(serverId, last);
        }
        return last.list();
    }

    private static Optional<ConfiguredList> parse(int serverId, String text) {
        try {
            return Optional.of(ConfiguredList.parse(text));
        } catch (ConfigException e) {
            LOG.warn("Ignoring the server list of server {}: {}", serverId, e.getMessage());
            return Optional.empty();
        }
    }
}
