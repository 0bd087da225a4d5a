package org.lockstep.server.doctor;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Suggests {@code standby=true} for a voter that is much farther away than a majority. A server knows only its own
 * round trips, and the distant one sees a near one as its farthest. So the advice holds only if a majority gives it.
 */
@NullMarked
final class DistanceCheck {
    /** A smaller gain is not worth the standby's slower reads. */
    private static final int MIN_GAIN_MILLIS = 10;

    private DistanceCheck() {}

    /** @param roundTripMillis by server id, for the other servers that were reached */
    static void run(int myId, List<Integer> voters, Map<Integer, Long> roundTripMillis, Report report) {
        List<Map.Entry<Integer, Long>> others = roundTripMillis.entrySet().stream()
                .filter(server -> voters.contains(server.getKey()))
                .sorted(Map.Entry.comparingByValue())
                .toList();
        if (!voters.contains(myId) || others.isEmpty() || others.size() < voters.size() - 1) {
            return;
        }
        long majorityMillis = others.get(voters.size() / 2 - 1).getValue();
        for (Map.Entry<Integer, Long> server : others) {
            if (server.getValue() - majorityMillis >= MIN_GAIN_MILLIS) {
                report.ok(
                        "distance",
                        "the round trip to server " + server.getKey() + " takes " + server.getValue()
                                + " ms, but a majority is within " + majorityMillis
                                + " ms. If doctor names that server on"
                                + " most voters, set standby=true on it: writes then do not wait for it,"
                                + " but its own clients' requests take longer");
            }
        }
    }
}
