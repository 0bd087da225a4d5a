package org.lockstep.replica.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.replica.ThreadLoop;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Fetches;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

class SlotFetchesTest {
    private static final String UNPLANNABLE = "/unplannable";

    private final ThreadLoop loop = new ThreadLoop("slot-fetches", (what, cause) -> {});
    private final StateMachine state =
            new StateMachine(new NothingCached(), new StateOptions(false, true, true, false, true, 1 << 20));
    private final List<Runnable> running = new ArrayList<>();
    private final SlotFetches fetches = new SlotFetches(loop, state, (fetch, done) -> running.add(done), () -> {});

    @AfterEach
    void end() {
        loop.end();
    }

    /** Only the payload of such slots is limited, and the limit admits a quarter of a million small ones. */
    @Test
    void aSlotThatWaitsForItsTurnTakesLittleMemory() {
        List<Slot> slots =
                IntStream.range(0, 20_000).mapToObj(i -> slot(i, "/n")).toList();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long bytes = loop.call(() -> {
            slots.subList(0, 10_000).forEach(fetches::add);
            long before = threads.getCurrentThreadAllocatedBytes();
            slots.subList(10_000, 20_000).forEach(fetches::add);
            return (threads.getCurrentThreadAllocatedBytes() - before) / 10_000;
        });

        assertEquals(DiskReaders.THREADS, running.size());
        assertTrue(bytes < 200, bytes + " bytes for each");
    }

    /** A crash here would hit every server at every start, and {@code leaveOutRequests} could not prevent it. */
    @Test
    void aSlotThatCannotBePlannedGoesWithoutFetches() {
        Slot broken = slot(0, UNPLANNABLE);
        Slot next = slot(1, "/n");
        loop.call(() -> {
            fetches.add(broken);
            fetches.add(next);
            return null;
        });

        assertFalse(loop.call(() -> fetches.holds(broken)));
        assertTrue(loop.call(() -> fetches.holds(next)));
    }

    private static Slot slot(int index, String path) {
        JuteWriter body =
                new JuteWriter().writeString(path).writeBuffer(new byte[0]).writeInt(-1);
        BatchWriter batch = new BatchWriter();
        batch.begin(0);
        batch.add(OpCode.SET_DATA, 1, 0, 0, Identities.NONE.encoded(), body.array(), 0, body.length());
        return new Slot(new Position(1, index, 0), batch.toByteArray());
    }

    private static final class NothingCached implements StateBase, Fetches {
        @Override
        public Node find(String path) {
            return null;
        }

        @Override
        public void forEachChild(String path, Consumer<String> visitor) {}

        @Override
        public void forEach(Table table, EntryVisitor visitor) {}

        @Override
        public Fetches fetches() {
            return this;
        }

        @Override
        public boolean mayBeNeeded() {
            return true;
        }

        @Override
        public Runnable ofZnode(String path) {
            if (path.equals(UNPLANNABLE)) {
                throw new IllegalStateException("a bug in planning");
            }
            return () -> {};
        }
    }
}
