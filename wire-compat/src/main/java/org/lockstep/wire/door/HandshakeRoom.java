package org.lockstep.wire.door;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Bounds how many TLS handshakes are worked on at once; who comes later waits for a place, and addresses take turns. That keeps
 * thousands of clients which return together from taking the memory and the processors of those who are there. Thread-safe.
 */
final class HandshakeRoom {
    /** The address whose turn it is comes first. */
    private final Map<InetAddress, Set<Arrival>> waiting = new LinkedHashMap<>();
    private final Map<InetAddress, Integer> arrivalCounts = new HashMap<>();
    private final TlsHandshakeCounts counts;
    private int free;

    /** A connection from its acceptance until it is let in or closed. */
    static final class Arrival {
        private final InetAddress address;
        private final Runnable begin;
        private boolean hasPlace;
        private boolean isHandshaking;
        private boolean gone;

        private Arrival(InetAddress address, Runnable begin) {
            this.address = address;
            this.begin = begin;
        }
    }

    HandshakeRoom(int places, TlsHandshakeCounts counts) {
        this.counts = counts;
        free = places;
    }

    /**
     * Counts a connection until it {@linkplain #leave leaves}; null when it is one too many.
     *
     * @param ofAddressMax 0 for no limit
     * @param begin runs when it has a place: on the thread that asks for it, or on one that gives a place back
     */
    synchronized Arrival arrive(InetAddress address, int ofAddressMax, Runnable begin) {
        if (ofAddressMax > 0 && arrivalCounts.getOrDefault(address, 0) >= ofAddressMax) {
            counts.rejected.incrementAndGet();
            return null;
        }
        arrivalCounts.merge(address, 1, Integer::sum);
        return new Arrival(address, begin);
    }

    void askForPlace(Arrival arrival) {
        synchronized (this) {
            if (!arrival.isHandshaking && !arrival.gone) {
                arrival.isHandshaking = true;
                counts.outstanding.incrementAndGet();
            }
            waiting.computeIfAbsent(arrival.address, address -> new LinkedHashSet<>()).add(arrival);
        }
        beginNext();
    }

    /** Does nothing when it has none. */
    void givePlaceBack(Arrival arrival) {
        synchronized (this) {
            free += arrival.hasPlace ? 1 : 0;
            arrival.hasPlace = false;
        }
        beginNext();
    }

    /** Forgets it, whether it waits, has a place, or has left already. */
    void leave(Arrival arrival) {
        synchronized (this) {
            if (arrival.gone) {
                return;
            }
            arrival.gone = true;
            if (arrival.isHandshaking) {
                counts.outstanding.decrementAndGet();
            }
            arrivalCounts.computeIfPresent(arrival.address, (address, count) -> count == 1 ? null : count - 1);
            waiting.computeIfPresent(arrival.address, (address, line) -> line.remove(arrival) && line.isEmpty() ? null : line);
        }
        givePlaceBack(arrival);
    }

    private void beginNext() {
        Arrival next = placeNext();
        if (next != null) {
            next.begin.run();
        }
    }

    private synchronized Arrival placeNext() {
        if (free == 0 || waiting.isEmpty()) {
            return null;
        }
        Set<Arrival> line = waiting.remove(waiting.keySet().iterator().next());
        Arrival next = line.iterator().next();
        line.remove(next);
        if (!line.isEmpty()) {
            waiting.put(next.address, line);
        }
        free--;
        next.hasPlace = true;
        return next;
    }
}
