package org.lockstep.frontend.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.stats.HotSpots.Spot;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

class TrafficTest {
    private static final int SAMPLES = 1000;
    private static final byte[] ADDRESS = {10, 0, 0, 7};
    private static final byte[] OTHER_ADDRESS = {10, 0, 0, 8};
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private long now = 5;
    private final Traffic traffic = new Traffic(SAMPLES, now);

    private void ask(byte[] address, long session, int opcode, String path, int count) {
        byte[] record = new JuteWriter().writeString("in front").writeString(path).writeBoolean(false).toByteArray();
        int offset = Integer.BYTES + "in front".length();
        for (int i = 0; i < count; i++) {
            traffic.heard(address, session, opcode, record, offset, record.length - offset, now);
        }
    }

    private HotSpots hot() {
        return HotSpots.of(traffic.counts(now));
    }

    private static String text(List<Spot> spots) {
        return String.join(", ", spots.stream().map(spot -> spot.name() + " " + Math.round(spot.requestsPerSecond())).toList());
    }

    @Test
    void fewRequestsAreAllCounted() {
        ask(ADDRESS, 0x10, OpCode.GET_DATA, "/a/b", 100);
        ask(OTHER_ADDRESS, 0x1100000000000002L, OpCode.CREATE2, "/a/c", 300);
        ask(ADDRESS, 0x10, OpCode.PING, "", 50);
        now += TimeUnit.SECONDS.toNanos(2);
        HotSpots hot = hot();
        assertEquals(200, hot.requestsPerSecond());
        assertEquals("10.0.0.8 150, 10.0.0.7 50", text(hot.addresses()));
        assertEquals("0x1100000000000002 150, 0x10 50", text(hot.sessions()));
        assertEquals("create 150, getData 50", text(hot.operations()));
        assertEquals("/a/c 150, /a/b 50", text(hot.paths()));
    }

    /** A thousand nodes that are asked for now and then are one busy place: that above them. */
    @Test
    void eachRequestCountsInOneLine() {
        for (int i = 0; i < 200; i++) {
            ask(ADDRESS, 1, OpCode.EXISTS, "/jobs/" + i, 2);
        }
        ask(ADDRESS, 1, OpCode.EXISTS, "/jobs/leader", 100);
        ask(ADDRESS, 1, OpCode.EXISTS, "/jobs", 50);
        ask(ADDRESS, 1, OpCode.GET_CHILDREN, "/", 30);
        now += TimeUnit.SECONDS.toNanos(1);
        assertEquals("/jobs 450, /jobs/leader 100, / 30", text(hot().paths()));
    }

    /** What is told of a hundred times as many is right within some percent. */
    @Test
    void ofManyAPartIsLookedAt() {
        for (int step = 0; step < 900; step++) {
            ask(ADDRESS, 1, OpCode.GET_DATA, "/often", 750);
            ask(ADDRESS, 2, OpCode.GET_DATA, "/rarely", 250);
            now += STEP_NANOS;
        }
        HotSpots hot = hot();
        assertEquals(100_000, hot.requestsPerSecond(), 10_000);
        assertEquals("/often", hot.paths().get(0).name());
        assertEquals(75_000, hot.paths().get(0).requestsPerSecond(), 10_000);
        assertEquals(25_000, hot.sessions().get(1).requestsPerSecond(), 7_000);
    }

    @Test
    void whatIsOverIsForgotten() {
        ask(ADDRESS, 1, OpCode.GET_DATA, "/before", 100);
        now += TimeUnit.SECONDS.toNanos(12);
        assertEquals("/before 8", text(hot().paths()));
        now += TimeUnit.SECONDS.toNanos(12);
        assertEquals("", text(hot().paths()));
        traffic.setSamplesPerSecond(0);
        ask(ADDRESS, 1, OpCode.GET_DATA, "/now", 100);
        assertEquals("", text(hot().paths()));
        traffic.setSamplesPerSecond(SAMPLES);
        ask(ADDRESS, 1, OpCode.GET_DATA, "/now", 100);
        assertFalse(hot().paths().isEmpty());
    }

    /** Names that are long, deep, no names at all, or made to look like lines of their own. */
    @Test
    void strangersChooseThePaths() {
        ask(ADDRESS, 1, OpCode.GET_DATA, "/x\n10.0.0.9 999999\u001b[2J", 100);
        ask(ADDRESS, 1, OpCode.GET_DATA, "/" + "y".repeat(100_000), 100);
        ask(ADDRESS, 1, OpCode.GET_DATA, "/d".repeat(10_000), 100);
        ask(ADDRESS, 1, OpCode.GET_DATA, "no path", 100);
        ask(ADDRESS, 1, OpCode.GET_DATA, "", 100);
        ask(ADDRESS, 1, 4711, "/unknown", 100);
        traffic.heard(ADDRESS, 1, OpCode.GET_DATA, new byte[] {127, 0, 0, 0}, 0, 4, now);
        traffic.heard(ADDRESS, 1, OpCode.MULTI, new byte[0], 0, 0, now);
        now += TimeUnit.SECONDS.toNanos(1);
        String paths = text(hot().paths());
        assertTrue(paths.startsWith("/ 100, /d/d/d/d/d/d/d/d/d/d 100, /x?10.0.0.9 999999?[2J 100"), paths);
    }
}
