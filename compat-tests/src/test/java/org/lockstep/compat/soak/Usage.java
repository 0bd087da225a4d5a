package org.lockstep.compat.soak;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Each server's resources over time. */
final class Usage {
    /** Successive processes differ in age, and so in how warm they are. */
    private static final int RESTARTED_FACTOR = 3;

    private final Ensemble ensemble;
    private final Map<Key, Series> all = new LinkedHashMap<>();

    private record Key(Server server, Resource resource) {
        @Override
        public String toString() {
            return server + " " + resource;
        }
    }

    Usage(Ensemble ensemble) {
        this.ensemble = ensemble;
    }

    void measure() throws IOException {
        for (Server server : ensemble.servers()) {
            Map<Resource, Long> usage = Resource.measure(server);
            System.out.println("         " + server + " " + usage);
            usage.forEach((resource, value) -> all.computeIfAbsent(new Key(server, resource), key -> new Series())
                    .add(value));
        }
    }

    /** The series that have not levelled off. */
    List<String> leaks() {
        return all.entrySet().stream()
                .filter(entry -> !entry.getValue().levelsOff(allowance(entry.getKey())))
                .map(Object::toString)
                .toList();
    }

    private long allowance(Key key) {
        return key.resource().allowance() * (key.server() == ensemble.survivor() ? 1 : RESTARTED_FACTOR);
    }

    void print() {
        String row = "%-24s %9s %9s %9s %9s %15s%n";
        System.out.printf(row, "median of quarter", 1, 2, 3, 4, "limit of 4 - 2");
        all.forEach((key, series) -> System.out.printf(
                row, key, series.median(0), series.median(1), series.median(2), series.median(3), allowance(key)));
    }
}
