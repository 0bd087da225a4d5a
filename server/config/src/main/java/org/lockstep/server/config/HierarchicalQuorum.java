package org.lockstep.server.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * ZooKeeper's {@code group.N} and {@code weight.N}. A quorum has most of the weight in most groups that have any.
 * Lockstep only counts voters, so it keeps that promise only if every set of {@code minView} voters is such a quorum.
 */
@NullMarked
final class HierarchicalQuorum {
    private static final String GROUP = "group.";
    private static final String WEIGHT = "weight.";

    private final ConfigSource source;
    private final List<Long> voters;

    HierarchicalQuorum(ConfigSource source, List<EnsembleServer> servers) {
        this.source = source;
        voters = servers.stream()
                .filter(server -> !server.observer())
                .map(EnsembleServer::configuredId)
                .toList();
    }

    static boolean isKey(String key) {
        return key.startsWith(GROUP) || key.startsWith(WEIGHT);
    }

    /** Refuses the start if a view of {@code viewSize} voters may be no quorum. */
    void check(int viewSize) {
        if (source.file().stringPropertyNames().stream().noneMatch(HierarchicalQuorum::isKey)) {
            return;
        }
        int needed = source.attempt(() -> largestWithoutQuorum() + 1, 0);
        if (needed > viewSize) {
            source.refuse(new ConfigException(source.name() + ": group.N and weight.N cannot be obeyed, because each"
                    + " voter counts once, and " + viewSize + " that are no quorum could acknowledge a write; remove"
                    + " those lines"
                    + (needed > voters.size()
                            ? ""
                            : ", or set minView=" + needed + ", so that writes need " + needed + " voters")
                    + " (docs/tasks/migration.md)"));
        }
    }

    /** Such a set has all voters of up to half of the groups, and the lightest ones of the others. */
    private int largestWithoutQuorum() throws ConfigException {
        List<Integer> missingPerGroup = new ArrayList<>();
        for (List<Long> group : groups()) {
            int missing = fewestThatBlock(group);
            if (missing >= 0) {
                missingPerGroup.add(missing);
            }
        }
        return voters.size()
                - missingPerGroup.stream()
                        .sorted()
                        .limit((missingPerGroup.size() + 1) / 2)
                        .mapToInt(Integer::intValue)
                        .sum();
    }

    /** How many voters must be missing to leave the group at most half of its weight; -1 if it has no weight. */
    private int fewestThatBlock(List<Long> group) throws ConfigException {
        long total = 0;
        List<Long> ofVoters = new ArrayList<>();
        for (long id : group) {
            long weight = weightOf(id);
            total += weight;
            if (voters.contains(id)) {
                ofVoters.add(weight);
            }
        }
        ofVoters.sort(Comparator.reverseOrder());
        long left = ofVoters.stream().mapToLong(Long::longValue).sum();
        int missing = 0;
        while (2 * left > total) {
            left -= ofVoters.get(missing++);
        }
        return total == 0 ? -1 : missing;
    }

    private long weightOf(long id) throws ConfigException {
        return source.toInt(WEIGHT + id, source.fileOnly(WEIGHT + id), 1, 0, Integer.MAX_VALUE);
    }

    private List<List<Long>> groups() throws ConfigException {
        List<List<Long>> groups = new ArrayList<>();
        Set<Long> grouped = new HashSet<>();
        for (String key : new TreeSet<>(source.file().stringPropertyNames())) {
            if (key.startsWith(GROUP)) {
                groups.add(membersOf(key, grouped));
            }
        }
        return groups.isEmpty() ? List.of(voters) : groups;
    }

    private List<Long> membersOf(String key, Set<Long> grouped) throws ConfigException {
        String text = source.fileOnly(key);
        List<Long> members = new ArrayList<>();
        for (String part : text.split(":")) {
            OptionalLong id = ServerIds.parse(part.strip());
            if (id.isEmpty()) {
                throw source.bad(key, text, "is not a list of server ids", "write it as 1:2:3, or remove it");
            }
            if (!grouped.add(id.getAsLong())) {
                throw source.bad(key, text, "repeats a server of this or another group", "list each server once");
            }
            members.add(id.getAsLong());
        }
        return members;
    }
}
