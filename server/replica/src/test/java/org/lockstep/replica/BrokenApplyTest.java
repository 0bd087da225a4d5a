package org.lockstep.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.replica.ReplicaRig.PATIENCE_SECONDS;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.watches.Watcher;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** What goes wrong in the middle of a slot, even in the JVM, is the end: nobody hears of half a slot, no disk holds one. */
class BrokenApplyTest {
    private static final int ADD_WATCH_RECURSIVE = 1;

    private final ReplicaRig rig = new ReplicaRig(1, List.of(1), FsyncPolicy.DURABLE, new MemoryNetwork(),
            ReplicaOptions.ZXIDS_PER_VIEW);

    @AfterEach
    void stop() throws InterruptedException {
        rig.stop();
    }

    private void start() throws InterruptedException {
        rig.start();
        rig.awaitView(1, 1);
        assertEquals(0, rig.openSession().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join()[1]);
    }

    /** Gets {@code failure} thrown when anything changes at {@code path} or below. */
    private void breakAt(String path, Throwable failure) {
        rig.onLoop(() -> {
            JuteWriter body = new JuteWriter().writeString(path).writeInt(ADD_WATCH_RECURSIVE);
            return rig.state.read(OpCode.ADD_WATCH, 0, Identities.NONE, new JuteReader(body.toByteArray()),
                    new BrokenWatcher(failure), new JuteWriter());
        });
    }

    private List<CompletableFuture<long[]>> createInOneSlot(String... paths) {
        return rig.onLoop(() -> {
            List<CompletableFuture<long[]>> answers = new ArrayList<>();
            for (String path : paths) {
                answers.add(rig.create(path));
            }
            return answers;
        });
    }

    private enum Breakage {
        ERROR(new OutOfMemoryError("Cannot reserve 262144 bytes of direct buffer memory")),
        EXCEPTION(new IllegalStateException("a broken invariant"));

        final Throwable thrown;

        Breakage(Throwable thrown) {
            this.thrown = thrown;
        }
    }

    @ParameterizedTest
    @EnumSource
    void nothingIsAppliedAnsweredOrWrittenAfterHalfASlot(Breakage breakage) throws Exception {
        start();
        breakAt("/b", breakage.thrown);
        List<CompletableFuture<long[]>> answers = createInOneSlot("/a", "/b", "/c");
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (rig.failures.isEmpty()) {
            assertTrue(System.nanoTime() < deadline, "nobody was told");
            Thread.sleep(1);
        }
        CompletableFuture<long[]> later = rig.create("/d");
        rig.onLoop(() -> null);
        rig.onLoop(() -> null); // a turn has had its chance
        assertEquals(List.of("excluded"), rig.heard.subList(1, rig.heard.size()));
        assertFalse(answers.get(1).isDone(), "half a change was answered");
        assertFalse(answers.get(2).isDone(), "what came behind it was answered");
        assertFalse(later.isDone(), "it goes on");
        assertTrue(rig.failures.get(0).contains(breakage.thrown.getMessage()), rig.failures.toString());
        rig.stop();
        assertEquals(0, rig.checkpointCount.get(), "half a slot was to be stored");

        rig.failures.clear();
        rig.start();
        rig.awaitView(2, 1);
        for (String path : List.of("/a", "/b", "/c")) {
            assertEquals(ErrorCode.NODE_EXISTS, rig.create(path).orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join()[1],
                    path + " is there");
        }
    }

    /** A watcher that cannot be told anything. */
    private record BrokenWatcher(Throwable failure) implements Watcher {
        @Override
        public void onEvent(int type, String path, long zxid) {
            if (failure instanceof Error error) {
                throw error;
            }
            throw (RuntimeException) failure;
        }

        @Override
        public long sessionId() {
            return 0;
        }

        @Override
        public Identities identities() {
            return Identities.NONE;
        }
    }
}
