package org.lockstep.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.lockstep.bench.client.FakeServer;
import org.lockstep.bench.support.Sleep;

/** {@code --rate}. The assertions on time are lower bounds, which a slow machine cannot break. */
class OpenLoopTest {
    @Test
    void requestsAreDealtToTheConnectionsInTurn() {
        Schedule schedule = new Schedule(7, 1000, 3);
        long now = 7 + 4_500_000;
        assertEquals(List.of(2L, 2L, 1L), List.of(schedule.due(0, now), schedule.due(1, now), schedule.due(2, now)));
        assertEquals(0, schedule.due(1, 7));
        assertEquals(7 + 5_000_000, schedule.plannedNanos(2, 1));
    }

    @Test
    void aFastServerGetsNoMoreThanTheRate() throws IOException {
        try (FakeServer server = new FakeServer((xid, opcode, out) -> FakeServer.reply(out, xid, 0))) {
            BenchResult result = Bench.run(load(server).withShape(3, 16).withCount(100), System.err);
            assertEquals(100, result.requests());
            assertTrue(result.seconds() >= 0.099, result.table());
        }
    }

    /** In a closed loop only one request would see the stall. */
    @Test
    void aStallCountsForEveryRequestThatFellDueDuringIt() throws IOException {
        AtomicInteger requests = new AtomicInteger();
        try (FakeServer server = new FakeServer((xid, opcode, out) -> {
            Sleep.millis(requests.incrementAndGet() == 1 ? 200 : 0);
            FakeServer.reply(out, xid, 0);
        })) {
            BenchResult result = Bench.run(load(server).withShape(1, 1).withCount(100), System.err);
            assertEquals(100, result.latencies().getTotalCount());
            assertTrue(result.percentileMicros(1) >= 100_000, result.table());
        }
    }

    @Test
    void requestsWithoutAnAnswerCountInThePercentiles() throws IOException {
        try (FakeServer server = new FakeServer((xid, opcode, out) -> {
            Sleep.millis(400);
            FakeServer.reply(out, xid, 0);
        })) {
            BenchResult result = Bench.run(load(server).withShape(1, 1).withTimes(0.2, 0), System.err);
            assertTrue(result.latencies().getTotalCount() >= 200, result.table());
            assertTrue(result.percentileMicros(99) >= 190_000, result.table());
        }
    }

    private static BenchOptions load(FakeServer server) {
        return BenchOptions.of(List.of(server.address()), Op.GET)
                .withKeys(1, 1)
                .withTimes(180, 0)
                .withRate(1000)
                .withQuiet(true);
    }
}
