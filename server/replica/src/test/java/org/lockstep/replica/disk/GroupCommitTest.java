package org.lockstep.replica.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;

class GroupCommitTest {
    private final List<Effect> added = new ArrayList<>();
    private final List<Effect> handedOn = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private long fsyncNanos = TimeUnit.MILLISECONDS.toNanos(6);
    private long delayMillis;
    private final GroupCommit group = new GroupCommit(
            (task, millis) -> {
                timers.add(task);
                delayMillis = millis;
            },
            () -> fsyncNanos,
            handedOn::addAll);

    private void write(int bytes) {
        Effect slot = new Effect.Secure(new Slot(new Position(1, added.size(), 0), new byte[bytes]));
        added.add(slot);
        group.add(List.of(slot));
    }

    private void finishFsync() {
        group.onDone(List.of(handedOn.get(handedOn.size() - 1)));
    }

    private void fireTimers() {
        List<Runnable> due = List.copyOf(timers);
        timers.clear();
        due.forEach(Runnable::run);
    }

    private void writeUntilSlow(int bytes) {
        for (int i = 0; i < GroupCommit.SLOW_FSYNCS; i++) {
            write(bytes);
            finishFsync();
        }
    }

    private void assertWaiting(int slots) {
        assertEquals(added.subList(0, added.size() - slots), handedOn);
    }

    @Test
    void aFastDiskGetsEverySlotAtOnce() {
        fsyncNanos = GroupCommit.SLOW_NANOS - 1;
        writeUntilSlow(100);
        write(1);
        write(1);

        assertWaiting(0);
        assertEquals(List.of(), timers);
    }

    @Test
    void largeFsyncsDoNotMakeADiskSlow() {
        writeUntilSlow(GroupCommit.SMALL_BYTES_MAX + 1);
        write(1);
        write(1);

        assertWaiting(0);
    }

    @Test
    void twoGroupsOfClientsMergeOnASlowDisk() {
        writeUntilSlow(100);
        write(100);
        assertWaiting(0);
        write(100);
        fireTimers(); // that of a delay which is over
        assertWaiting(1);

        finishFsync();
        write(50);
        assertWaiting(2);
        write(50);

        assertWaiting(0);
    }

    @Test
    void aDiskThatIsNeverIdleIsFoundSlow() {
        write(100);
        for (int i = 0; i < GroupCommit.SLOW_FSYNCS; i++) {
            write(100);
            group.onDone(List.of(handedOn.get(i)));
        }

        write(100);

        assertWaiting(1);
    }

    @Test
    void theDelayEndsAfterHalfAnFsync() {
        writeUntilSlow(100);
        write(10);
        assertWaiting(1);
        assertEquals(3, delayMillis);

        fireTimers();

        assertWaiting(0);
    }

    @Test
    void anIdleServerDelaysNothing() {
        writeUntilSlow(100);
        fireTimers();

        write(1);

        assertWaiting(0);
    }

    @Test
    void aDelayThatDoesNotPayBecomesRare() {
        writeUntilSlow(100);
        write(100);
        int fsyncs = 20 * GroupCommit.SKIPS_MAX;
        int delayed = 0;
        for (int i = 0; i < fsyncs; i++) {
            write(100); // by the clock, whatever has been answered
            finishFsync();
            delayed += group.isEmpty() ? 0 : 1;
            fireTimers();
            assertWaiting(0);
        }

        assertTrue(delayed >= 20 && delayed <= 26, delayed + " of " + fsyncs);
    }
}
