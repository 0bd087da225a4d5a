package org.lockstep.ensemble.core;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a process knows of the others: for those who watch over an ensemble, never for the protocol. Servers by their ids,
 * ascending.
 *
 * @param suspected members of its view that a live member holds for failed
 * @param learners voters outside the view that a live member has heard of late
 * @param observers observers and guests that recently reported to a live member that they are serving
 * @param feederId whom a process outside any view follows; -1 for nobody
 * @param standbys the voters that serve clients from outside the view, and why
 * @param hasSpare whether a live member knows of a voter that could take its place at once
 * @param contacts which servers it is in contact with, whatever its role
 */
public record Standing(List<Integer> suspected, List<Integer> learners, List<Integer> observers, int feederId,
        Map<Integer, StandbyReason> standbys, boolean hasSpare, Contacts contacts) {
    /**
     * @param heard this server, and those that have sent something recently
     * @param withoutView this server, and those that have recently reported that they know no view
     * @param guests connected servers that the roster does not list
     * @param heardProcesses the other processes that have sent something recently; a server that restarts is another process
     */
    public record Contacts(List<Integer> heard, List<Integer> withoutView, List<Integer> guests, List<MemberId> heardProcesses) {}

    public Standing {
        suspected = List.copyOf(suspected);
        learners = List.copyOf(learners);
        observers = List.copyOf(observers);
        standbys = Collections.unmodifiableMap(new TreeMap<>(standbys));
    }
}
