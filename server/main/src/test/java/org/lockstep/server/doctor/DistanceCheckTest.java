package org.lockstep.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class DistanceCheckTest {
    private static final List<Integer> THREE = List.of(1, 2, 3);

    @Test
    void onlyTheFarthestRegionIsNamedByAMajority() {
        assertEquals(List.of(3), named(1, THREE, Map.of(2, 30L, 3, 50L)));
        assertEquals(List.of(3), named(2, THREE, Map.of(1, 30L, 3, 70L)));
        assertEquals(List.of(2), named(3, THREE, Map.of(1, 50L, 2, 70L)));
    }

    @Test
    void aVoterThatTheMajorityNeedsIsNotNamed() {
        assertEquals(List.of(5), named(1, List.of(1, 2, 3, 4, 5), Map.of(2, 0L, 3, 30L, 4, 31L, 5, 50L)));
        assertEquals(List.of(), named(1, List.of(1, 2), Map.of(2, 50L)));
        assertEquals(List.of(), named(1, THREE, Map.of(3, 50L)));
    }

    @Test
    void observersAndSmallDifferencesDoNotCount() {
        assertEquals(List.of(), named(1, THREE, Map.of(2, 1L, 3, 4L, 4, 90L)));
        assertEquals(List.of(), named(4, THREE, Map.of(1, 1L, 2, 30L, 3, 90L)));
        assertEquals(List.of(), named(1, List.of(1), Map.of(2, 90L)));
    }

    private static List<Integer> named(int myId, List<Integer> voters, Map<Integer, Long> roundTripMillis) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        DistanceCheck.run(
                myId, voters, roundTripMillis, new Report(new PrintStream(out, true, StandardCharsets.UTF_8)));
        return Pattern.compile("server (\\d+) .*standby=true")
                .matcher(out.toString(StandardCharsets.UTF_8))
                .results()
                .map(match -> Integer.valueOf(match.group(1)))
                .toList();
    }
}
