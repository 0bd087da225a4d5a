package org.lockstep.server.takeover;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.lockstep.ensemble.core.Voter;

/**
 * How far ZooKeeper had come on each server. Who has the same list decides alike, without another word: whose data is taken over, and
 * which ids the new disks have.
 */
record Legacies(SortedMap<Integer, Legacy> byServer) {
    Legacies {
        byServer = Collections.unmodifiableSortedMap(new TreeMap<>(byServer));
    }

    static Legacies of(Collection<Legacy> all) {
        SortedMap<Integer, Legacy> found = new TreeMap<>();
        all.forEach(each -> found.put(each.serverId(), each));
        return new Legacies(found);
    }

    /** @throws IllegalArgumentException when {@code text} is not what {@link #toString} makes */
    static Legacies parse(String text) {
        return of(text.isEmpty() ? List.of() : List.of(text.split(",")).stream().map(Legacy::parse).toList());
    }

    Legacy newest() {
        return Collections.max(byServer.values(), Legacy.PROGRESS);
    }

    long highestEpoch() {
        return byServer.values().stream().mapToLong(Legacy::highestEpoch).max().orElse(0);
    }

    UUID diskId(int serverId) {
        return idOf("disk " + serverId);
    }

    UUID ensembleId() {
        return idOf("ensemble");
    }

    private UUID idOf(String what) {
        return UUID.nameUUIDFromBytes((what + " of " + this).getBytes(StandardCharsets.US_ASCII));
    }

    List<Voter> voters() {
        return byServer.keySet().stream().map(id -> new Voter(id, diskId(id))).toList();
    }

    @Override
    public String toString() {
        return byServer.values().stream().map(Legacy::toString).collect(Collectors.joining(","));
    }
}
