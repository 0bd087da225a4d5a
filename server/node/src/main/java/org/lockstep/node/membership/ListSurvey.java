package org.lockstep.node.membership;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.context.Obstacles;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerList;

/**
 * Compares the servers' configured lists with the membership at one moment, and decides whether a list is adopted.
 *
 * <p>A list is adopted when a majority of the voters has it, none of them since before the last reconfig, and at least
 * one of them only since the last change of any kind. The second condition keeps outdated files from undoing a
 * reconfig. The third keeps them from undoing an adoption after which they are the majority of fewer voters.
 */
@NullMarked
final class ListSurvey {
    private static final String OWN_ADDRESSES_ADVICE =
            ". If each host needs addresses of its own, list the same names and"
                    + " ports everywhere, let each host resolve them, and write 0.0.0.0 for a server's own host";

    private final List<Integer> voterIds;
    private final List<Integer> countedIds;
    private final Map<Integer, ConfiguredList> lists;
    private final ConfiguredList published;
    private final long reconfigVersion;
    private final ListHistory history;

    /** @param obstacle why the list is not adopted now; null if it is to be */
    record Verdict(
            ConfiguredList list,
            List<Integer> supporterIds,
            @Nullable String obstacle) {}

    /**
     * @param voterIds of the last view
     * @param countedIds those of them that have caught up once, and so have a vote
     * @param lists by server id, of the servers that are reachable
     * @param published the membership and its version; null until a change has been ordered
     * @param reconfigVersion of the last reconfig; 0 for none
     * @param moved see {@link ListHistory#updated}
     */
    ListSurvey(
            List<Integer> voterIds,
            List<Integer> countedIds,
            Map<Integer, ConfiguredList> lists,
            @Nullable ConfiguredList published,
            long reconfigVersion,
            ListHistory recorded,
            boolean moved) {
        this.voterIds = voterIds;
        this.countedIds = countedIds;
        this.lists = lists;
        this.reconfigVersion = reconfigVersion;
        ConfiguredList initial = published == null ? initialList(recorded.initial()) : recorded.initial();
        this.published = published == null && initial != null
                ? new ConfiguredList(initial.servers(), 0)
                : Optional.ofNullable(published).orElse(new ConfiguredList(List.of(), 0));
        history = recorded.withInitial(initial).updated(voterIds, lists, this.published, moved);
    }

    /** The history that includes this survey. */
    ListHistory history() {
        return history;
    }

    /** The membership that a change starts from. */
    ConfiguredList published() {
        return published;
    }

    /**
     * Before the first change the ensemble stores only its voters' ids. Their lines are taken from the list that most
     * voters have, or if all files have been edited already, from any list that still has them.
     */
    private @Nullable ConfiguredList initialList(@Nullable ConfiguredList recorded) {
        if (recorded != null && recorded.voterIds().equals(voterIds)) {
            return recorded;
        }
        Optional<ConfiguredList> common = votersLists()
                .filter(list -> list.voterIds().equals(voterIds))
                .max(Comparator.comparingInt(list -> holderIds(list).size()));
        if (common.isPresent()) {
            return common.get().completedFrom(lists.values());
        }
        List<EnsembleServer> known = new ArrayList<>();
        for (int id : voterIds) {
            Stream.concat(votersLists(), lists.values().stream())
                    .flatMap(list -> list.server(id).stream())
                    .findFirst()
                    .ifPresent(line -> known.add(ServerList.asVoter(line)));
        }
        ConfiguredList pieced = new ConfiguredList(known, 0).completedFrom(lists.values());
        return known.isEmpty() || problemOf(pieced) != null ? null : pieced;
    }

    private Stream<ConfiguredList> votersLists() {
        return voterIds.stream().flatMap(id -> Stream.ofNullable(lists.get(id)));
    }

    private List<Integer> holderIds(ConfiguredList list) {
        return countedIds.stream()
                .filter(id ->
                        Optional.ofNullable(lists.get(id)).filter(list::matches).isPresent())
                .toList();
    }

    boolean differs(ConfiguredList list) {
        return !list.voterIds().equals(voterIds) || !list.matches(published);
    }

    /** Whether the operator has given this voter a different list since the last change. */
    boolean isEdited(int serverId) {
        ConfiguredList list = lists.get(serverId);
        return list != null && differs(list) && since(serverId) >= published.fileVersion();
    }

    private long since(int serverId) {
        ConfiguredList list = lists.get(serverId);
        return list == null ? ListHistory.NEVER : history.since(serverId, list);
    }

    /**
     * The voters' list that differs from the membership and is nearest to being adopted. Files that a reconfig has left
     * behind do not count, because many installations never update them.
     */
    Optional<ConfiguredList> pending() {
        return countedIds.stream()
                .filter(id -> since(id) >= reconfigVersion && !hasOwnAddresses(id))
                .flatMap(id -> Stream.ofNullable(lists.get(id)))
                .filter(list -> !list.servers().isEmpty() && differs(list))
                .max(Comparator.comparingLong(
                        list -> holderIds(list).stream().filter(this::isEdited).count()));
    }

    /**
     * Whether this server's list only gives the members the addresses that its host needs, as behind NAT or in a
     * service mesh. That is assumed if nobody has edited the list, or if no two of several voters agree.
     */
    boolean hasOwnAddresses(int serverId) {
        ConfiguredList list = lists.get(serverId);
        if (list == null || !list.voterIds().equals(voterIds) || !list.hasSameServers(published)) {
            return false;
        }
        ConfiguredList initial = history.initial();
        boolean isOutdated = initial != null && list.matches(initial);
        boolean isUnedited = since(serverId) == 0 || !voterIds.contains(serverId);
        boolean noTwoAgree = votersLists().count() > 2
                && votersLists().allMatch(each -> holderIds(each).size() < 2);
        return isUnedited && !isOutdated || noTwoAgree;
    }

    /** Decides on a list that {@link #differs}. */
    Verdict judge(ConfiguredList list) {
        List<Integer> holders = holderIds(list);
        List<Integer> supporters =
                holders.stream().filter(id -> since(id) >= reconfigVersion).toList();
        ConfiguredList completed = list.completedFrom(lists.values());
        String obstacle = lackOfSupport(list, holders, supporters);
        if (obstacle == null) {
            obstacle = completed.servers().stream()
                    .filter(ServerList::hasWildcardHost)
                    .findFirst()
                    .map(server -> "no reachable server lists the host of server " + server.id())
                    .orElseGet(() -> problemOf(completed));
        }
        return new Verdict(completed, supporters, obstacle);
    }

    private @Nullable String lackOfSupport(ConfiguredList list, List<Integer> holders, List<Integer> supporters) {
        List<Integer> stale =
                holders.stream().filter(id -> !supporters.contains(id)).toList();
        int majority = countedIds.size() / 2 + 1;
        boolean isNew = supporters.stream().anyMatch(this::isEdited);
        if (supporters.size() >= majority && isNew) {
            return null;
        }
        if (!holders.isEmpty() && !isNew) {
            return "it is older than that membership. Update the file to the list in force, and restart";
        }
        return supporters.size() + " of the voters " + countedIds + " have been restarted with it, and " + majority
                + " are needed"
                + (stale.isEmpty() ? "" : "; the files of " + stale + " are older than the membership and do not count")
                + ". " + nextStep(list, supporters, majority);
    }

    /** A server cannot start with a list that lacks it, so a list that drops half of the voters takes two steps. */
    private String nextStep(ConfiguredList list, List<Integer> supporters, int majority) {
        List<Integer> kept =
                countedIds.stream().filter(id -> list.server(id).isPresent()).toList();
        if (kept.size() >= majority) {
            List<Integer> others =
                    kept.stream().filter(id -> !supporters.contains(id)).toList();
            boolean anyStale = others.stream().anyMatch(holderIds(list)::contains);
            return "Restart " + Obstacles.servers(others) + (anyStale ? " with the list in force, and then" : "")
                    + " with it" + (isSpelledDifferently(list) ? OWN_ADDRESSES_ADVICE : "");
        }
        if (list.voterIds().size() == 1) {
            return "To shrink to one voter, use reconfig or zkServer.sh recover";
        }
        List<Integer> added = countedIds.stream()
                .filter(id -> !kept.contains(id))
                .sorted(Comparator.comparing(id -> !lists.containsKey(id))) // running servers first
                .limit(majority - kept.size())
                .toList();
        List<Integer> between = Stream.concat(
                        added.stream(), list.servers().stream().map(EnsembleServer::id))
                .sorted()
                .toList();
        return "It keeps too few of them, so take two steps. Restart servers " + between
                + " one by one with a list of just those servers. Once that is in force, restart servers "
                + list.servers().stream().map(EnsembleServer::id).toList() + " with the final list";
    }

    private boolean isSpelledDifferently(ConfiguredList list) {
        return votersLists().anyMatch(other -> other.hasSameServers(list) && !other.matches(list));
    }

    /** Lines from several files may clash. Every server must be able to read what is stored. */
    private static @Nullable String problemOf(ConfiguredList list) {
        try {
            ServerList.read(list.text());
            return null;
        } catch (ConfigException e) {
            return e.getMessage();
        }
    }
}
