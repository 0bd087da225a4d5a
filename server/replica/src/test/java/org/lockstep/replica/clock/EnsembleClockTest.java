package org.lockstep.replica.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.Message;

/** Servers exchange their clocks in virtual time. A message takes one millisecond. */
class EnsembleClockTest {
    private static final long HOUR = 3_600_000;
    private static final long NOISE = 5;

    private final Map<Integer, Server> running = new TreeMap<>();
    private List<Integer> voterIds = List.of(1, 2, 3);
    private long trueMillis = 1_700_000_000_000L;

    private final class Server {
        final ArrayDeque<Runnable> inbox = new ArrayDeque<>();
        final EnsembleClock clock;
        final ClockExchange exchange;
        final int id;
        long bootMillis;
        long errorMillis;
        boolean paused;

        Server(int id, long errorMillis) {
            this.id = id;
            this.errorMillis = errorMillis;
            bootMillis = trueMillis + (id - 2) * 77 * HOUR;
            clock = new EnsembleClock(() -> (trueMillis - bootMillis) * 1_000_000, () -> trueMillis + this.errorMillis);
            exchange = new ClockExchange(clock, new SkewLog(), id, () -> voterIds, this::send);
        }

        void send(int to, Message message) {
            Server peer = running.get(to);
            if (peer != null) {
                peer.inbox.add(() -> peer.exchange.onMessage(id, (Message.Clock) message));
            }
        }

        long timeError() {
            return clock.timeMillis() - trueMillis;
        }
    }

    private Server start(int id, long errorMillis) {
        Server server = new Server(id, errorMillis);
        running.remove(id);
        List<Server> others = List.copyOf(running.values());
        running.put(id, server);
        for (Server other : others) {
            server.exchange.query(other.id);
            other.exchange.query(id);
        }
        return server;
    }

    private void startVoters(long... errorsMillis) {
        voterIds = IntStream.rangeClosed(1, errorsMillis.length).boxed().toList();
        voterIds.forEach(id -> start(id, errorsMillis[id - 1]));
        run(1000);
    }

    private void run(long millis) {
        for (long i = 0; i < millis; i++) {
            trueMillis++;
            List<Runnable> work = new ArrayList<>();
            for (Server server : running.values()) {
                if (!server.paused) {
                    work.addAll(server.inbox);
                    server.inbox.clear();
                    work.add(server.exchange::tick);
                }
            }
            work.forEach(Runnable::run);
        }
    }

    /** Checks every running server in every millisecond, for longer than a reading is kept. */
    private void assertTimeStaysOffBy(long expectedMillis) {
        for (int i = 0; i < 5000; i++) {
            for (Server server : running.values()) {
                assertEquals(expectedMillis, server.timeError(), NOISE, "server " + server.id);
            }
            run(1);
        }
    }

    @Test
    void rightClocksAreUsedExactly() {
        startVoters(0, 0, 0);
        for (Server server : running.values()) {
            assertEquals(trueMillis, server.clock.stamp());
            assertEquals(trueMillis, server.clock.earliestMillis());
            assertEquals(0, server.clock.skewMillis());
        }
    }

    @Test
    void theMedianOfTheVotersCountsAndObserversDoNot() {
        startVoters(-HOUR, 7000, HOUR);
        Server observer = start(4, 2 * HOUR);
        start(5, 2 * HOUR);
        run(2);
        assertTimeStaysOffBy(7000);
        assertEquals(-HOUR - 7000, running.get(1).clock.skewMillis(), NOISE);
        assertEquals(2 * HOUR - 7000, observer.clock.skewMillis(), NOISE);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void aStepAtOneVoterNeverShows(int voters) {
        startVoters(new long[voters]);
        for (long error : new long[] {HOUR, -HOUR, -trueMillis, 0}) {
            running.get(1).errorMillis = error;
            assertTimeStaysOffBy(0);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR, HOUR})
    void twoVotersThatDisagreeKeepTheAgreedTimeAcrossRestarts(long error) {
        startVoters(error, 0, 0);
        running.remove(3);
        assertTimeStaysOffBy(0);
        start(1, error);
        run(2);
        assertTimeStaysOffBy(0);
        start(2, 0);
        run(2);
        assertTimeStaysOffBy(0);
    }

    @Test
    void withoutAnAgreementStampsAreLateAndExpiryIsCautious() {
        start(1, -HOUR);
        start(2, HOUR);
        run(2);
        assertTimeStaysOffBy(HOUR);
        for (Server server : running.values()) {
            assertFalse(server.clock.isAgreed());
            assertEquals(-HOUR, server.clock.earliestMillis() - trueMillis, NOISE);
        }
        start(3, 0);
        run(2);
        assertTimeStaysOffBy(0);
        assertTrue(running.get(1).clock.isAgreed());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void withoutAnAgreementAPauseDoesNotLeaveAServerToItsOwnClock(int pausedId) {
        start(1, -HOUR);
        start(2, HOUR);
        run(1000);
        for (int i = 0; i < 6000; i++) {
            running.get(pausedId).paused = i < 5000;
            run(1);
            for (Server server : running.values()) {
                assertEquals(HOUR, server.timeError(), 1000 + NOISE, "server " + server.id);
                assertEquals(-HOUR, server.clock.earliestMillis() - trueMillis, 1000 + NOISE, "server " + server.id);
            }
        }
    }

    @Test
    void threeOfFiveVotersOutvoteOneWrongClockAtTheirStart() {
        voterIds = List.of(1, 2, 3, 4, 5);
        start(1, HOUR);
        start(2, 0);
        start(3, 0);
        run(2);
        assertTimeStaysOffBy(0);
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR, HOUR})
    void aCorrectionOfAllClocksIsFollowed(long error) {
        startVoters(error, error, error);
        running.get(1).clock.stamp();
        running.values().forEach(server -> server.errorMillis = 0);
        run(600);
        assertTimeStaysOffBy(0);
        assertEquals(trueMillis, running.get(1).clock.stamp());
    }

    @Test
    void delayedReadingsDoNotMoveTheTime() {
        startVoters(HOUR, 0, 0);
        for (Server server : running.values()) {
            for (int phase = 0; phase < 3; phase++) {
                server.exchange.query(server.id % 3 + 1);
                run(phase);
                server.paused = true;
                assertTimeStaysOffBy(0);
                server.paused = false;
            }
        }
        assertTimeStaysOffBy(0);
    }

    @Test
    void aSuspendedMachineCatchesUpAndDoesNotSetTheOthersBack() {
        startVoters(0, 0, 0);
        running.remove(3);
        run(3000);
        running.get(1).bootMillis += HOUR;
        running.get(1).errorMillis = -HOUR;
        running.get(1).exchange.query(2);
        run(2);
        assertTimeStaysOffBy(0);
    }

    /** A standalone server, and one whose peers are an older release and never answer. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aServerWithoutReadingsFollowsItsOwnClock(int voters) {
        voterIds = IntStream.rangeClosed(1, voters).boxed().toList();
        Server server = start(1, 0);
        for (long error : new long[] {HOUR, -HOUR}) {
            server.errorMillis = error;
            run(100);
            assertTimeStaysOffBy(error);
            assertEquals(0, server.clock.skewMillis());
            assertEquals(server.clock.timeMillis(), server.clock.earliestMillis());
        }
    }

    @Test
    void aStampDoesNotPrecedeASlightlyLaterOneButIgnoresAWrongOne() {
        startVoters(0, 0, 0);
        EnsembleClock clock = running.get(1).clock;
        clock.onStamp(trueMillis + 20, trueMillis);
        clock.onStamp(trueMillis + HOUR, trueMillis);
        assertEquals(trueMillis + 20, clock.stamp());
        run(21);
        assertEquals(trueMillis, clock.stamp());
    }
}
