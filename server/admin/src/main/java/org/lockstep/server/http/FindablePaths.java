package org.lockstep.server.http;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.lockstep.frontend.stats.HotSpots.Spot;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.ErrorCode;

/** Keeps out of the busiest paths the names that their reader could not find as a client. On the main event loop. */
final class FindablePaths {
    private FindablePaths() {}

    /** What is below a node that {@code reader} may not list counts for that node. The busiest first. */
    static List<Spot> of(List<Spot> paths, ServerFacts server, Identities reader, boolean isAdmitted) {
        boolean served = isAdmitted && server.isServing();
        Map<String, Double> rates = new TreeMap<>();
        for (Spot spot : paths) {
            rates.merge(served ? findable(spot.name(), server, reader) : "/", spot.requestsPerSecond(), Double::sum);
        }
        return rates.entrySet().stream().sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .map(entry -> new Spot(entry.getKey(), entry.getValue())).toList();
    }

    /** {@code exists} needs the same right as a listing, and costs nothing. A node that is gone may have been closed. */
    private static String findable(String path, ServerFacts server, Identities reader) {
        for (int slash = 0; slash >= 0; slash = path.indexOf('/', slash + 1)) {
            String above = path.substring(0, Math.max(1, slash));
            if (server.exists(above, reader) != ErrorCode.OK) {
                return above;
            }
        }
        return path;
    }
}
