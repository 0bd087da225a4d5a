package org.lockstep.wire.door;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.SelectStrategy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SpinBeforeSleepTest {
    private static final long LOOK_NANOS = 10_000;
    private static final long SPIN_NANOS = 10 * LOOK_NANOS;

    private final AtomicInteger looks = new AtomicInteger();
    private long yieldNanos;
    private long otherNanos;
    /** A look takes a tenth of the time that there is. */
    private final SpinBeforeSleep idling =
            new SpinBeforeSleep(SPIN_NANOS, () -> looks.get() * LOOK_NANOS + otherNanos, () -> otherNanos += yieldNanos);

    @Test
    void goesToSleepAtOnceUnlessItPays() throws Exception {
        assertEquals(SelectStrategy.SELECT, idling.calculateStrategy(looks::incrementAndGet, false));
        assertEquals(0, looks.get());
    }

    @Test
    void goesToSleepAtOnceWhenThereIsNoTimeToLook() throws Exception {
        SpinBeforeSleep never = new SpinBeforeSleep(0);
        never.setWorthwhile(() -> true, () -> false);
        assertEquals(SelectStrategy.SELECT, never.calculateStrategy(looks::incrementAndGet, false));
        assertEquals(0, looks.get());
    }

    @Test
    void neverKeepsTasksWaiting() throws Exception {
        idling.setWorthwhile(() -> true, () -> false);
        assertEquals(0, idling.calculateStrategy(() -> looks.getAndIncrement() * 0, true));
        assertEquals(1, looks.get());
    }

    @Test
    void takesWhatComesWhileItLooks() throws Exception {
        idling.setWorthwhile(() -> true, () -> false);
        int ready = idling.calculateStrategy(() -> looks.incrementAndGet() == 5 ? 3 : 0, false);
        assertEquals(3, ready);
        assertEquals(5, looks.get());
    }

    @Test
    void endsForATaskThatComesWhileItLooks() throws Exception {
        idling.setWorthwhile(() -> true, () -> looks.get() == 7);
        assertEquals(0, idling.calculateStrategy(() -> looks.incrementAndGet() * 0, false));
        assertEquals(7, looks.get());
    }

    @Test
    void aWorkerLooksOutWhileTheLoopDoes() throws Exception {
        idling.setWorthwhile(() -> true, () -> true);
        idling.calculateStrategy(() -> 0, false);
        idling.lookOut(() -> looks.incrementAndGet() == 3);
        assertEquals(3, looks.getAndSet(0), "until work comes");
        idling.lookOut(() -> looks.incrementAndGet() < 0);
        assertEquals(10, looks.getAndSet(0), "or its time is over");
        idling.setWorthwhile(() -> false, () -> true);
        idling.calculateStrategy(() -> 0, false);
        idling.lookOut(() -> looks.incrementAndGet() < 0);
        assertEquals(0, looks.get());
    }

    @Test
    void losesLittleTimeToOtherWorkAndSpinsAgainWhenItEnds() throws Exception {
        idling.setWorthwhile(() -> true, () -> false);
        yieldNanos = 3_000_000;
        int spins = 0;
        for (int millis = 0; millis < 30_000; millis++) {
            otherNanos += 1_000_000;
            spins += spins() ? 1 : 0;
        }
        assertEquals(100, spins, 5, "slices of 3 ms lost in 30 s");

        yieldNanos = 0;
        otherNanos += 1_000_000_000;
        assertTrue(spins() && spins());
    }

    @Test
    void oneShortDelayIsForgivenAndALongOneSuspendsForASecond() throws Exception {
        idling.setWorthwhile(() -> true, () -> false);
        yieldNanos = 1_000_000;
        assertTrue(spins());
        yieldNanos = 60_000_000_000L;
        assertTrue(spins());
        assertFalse(spins());
        otherNanos += 1_000_000_000;
        assertTrue(spins());
    }

    @Test
    void aWorkersLostTimeSliceSuspendsTheLoopToo() throws Exception {
        idling.setWorthwhile(() -> true, () -> false);
        assertTrue(spins());
        yieldNanos = 4_000_000;
        idling.lookOut(() -> false);
        assertFalse(spins());
    }

    private boolean spins() throws Exception {
        int before = looks.get();
        idling.calculateStrategy(() -> looks.incrementAndGet() * 0, false);
        return looks.get() > before;
    }

    @Test
    void givesUpAfterItsTime() throws Exception {
        idling.setWorthwhile(() -> true, () -> false);
        assertEquals(SelectStrategy.SELECT, idling.calculateStrategy(() -> looks.incrementAndGet() * 0, false));
        assertEquals(10, looks.get());
    }
}
