package org.lockstep.ensemble.core;

import java.util.List;

/**
 * Who belongs to an ensemble: at first what the configuration says, later what was ordered last. The voters change with the view
 * that is made for it ({@link ViewRecord#roster}), see {@code Electorate}.
 *
 * @param version 0 for that of the configuration; of two that were ordered the later one has the higher number
 * @param voterIds the voters' server ids, in ascending order
 * @param observerIds those of the servers that only follow
 * @param addresses where they are reached, as far as that is known
 */
public record Roster(long version, List<Integer> voterIds, List<Integer> observerIds, List<PeerAddress> addresses) {
    /** As many as a set of them has bits. */
    public static final int VOTERS_MAX = Long.SIZE;

    public Roster {
        voterIds = List.copyOf(voterIds);
        observerIds = List.copyOf(observerIds);
        addresses = List.copyOf(addresses);
    }
}
