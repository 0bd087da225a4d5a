package org.lockstep.compat.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.consistency.Tale.set;
import static org.lockstep.compat.consistency.Tale.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.compat.consistency.Operation.Status;
import org.lockstep.wire.ErrorCode;

class LinearizabilityCheckTest {
    private static final String A = "/a";
    private static final String B = "/b";

    private static Tale created() {
        return new Tale().ok(0, 0, 1, 10, Part.create(A, "v0"));
    }

    private static void assertGood(Tale tale) {
        Knowledge knowledge = tale.knowledge();
        assertEquals(List.of(), knowledge.violations());
        assertEquals(List.of(), LinearizabilityCheck.violations(knowledge, true));
    }

    private static void assertBad(Tale tale, String where) {
        List<String> violations = LinearizabilityCheck.violations(tale.knowledge(), true);
        assertEquals(1, violations.size(), violations::toString);
        assertTrue(violations.get(0).contains(where), violations::toString);
    }

    @Test
    void acceptsOneAfterTheOther() {
        assertGood(created()
                .ok(0, 2, 3, 11, set(A, "v1", 0, 1, 10, 11))
                .refused(1, 4, 5, 12, Part.set(A, "x", 0).answered(ErrorCode.BAD_VERSION, null))
                .syncedRead(1, 6, 7, A, state("v1", 1, 10, 11))
                .ok(1, 8, 9, 13, Part.delete(A, 1))
                .syncedReadNothing(0, 10, 11, A)
                .refused(0, 12, 13, 14, Part.delete(A, -1).answered(ErrorCode.NO_NODE, null))
                .ok(0, 14, 15, 15, Part.create(A, "v2"))
                .refused(1, 16, 17, 16, Part.create(A, "y").answered(ErrorCode.NODE_EXISTS, null)));
    }

    @Test
    void acceptsOverlappingOperationsInEitherOrder() {
        assertGood(created()
                .ok(0, 2, 20, 12, set(A, "v1", -1, 2, 10, 12))
                .ok(1, 3, 19, 11, set(A, "v2", -1, 1, 10, 11))
                .syncedRead(2, 4, 10, A, state("v2", 1, 10, 11))
                .syncedRead(3, 5, 18, A, state("v0", 0, 10, 10))
                .syncedRead(2, 21, 22, A, state("v1", 2, 10, 12)));
    }

    @Test
    void acceptsALostWriteThatTookEffectLater() {
        assertGood(created()
                .lost(0, 2, Part.set(A, "lost", 0))
                .syncedRead(1, 3, 4, A, state("v0", 0, 10, 10))
                .syncedRead(1, 5, 6, A, state("lost", 1, 10, 11)));
    }

    @Test
    void acceptsALostWriteThatOnlyTheVersionTellsOf() {
        assertGood(created()
                .lost(0, 2, Part.set(A, "lost", -1))
                .ok(1, 3, 4, 15, set(A, "v2", -1, 2, 10, 15)));
    }

    @Test
    void acceptsALostWriteThatNeverTookEffectAndALostDelete() {
        assertGood(created()
                .lost(0, 2, Part.set(A, "lost", 7))
                .lost(1, 3, Part.delete(A, -1))
                .syncedReadNothing(2, 8, 9, A)
                .ok(2, 10, 11, 20, Part.create(A, "again")));
    }

    /** Which of them took effect nobody can tell, and nobody must try all sets of them. */
    @Tag("slow")
    @Test
    void manyLostWritesLeaveLittleToTry() {
        Tale tale = created();
        for (int i = 0; i < 60; i++) {
            tale.lost(i, 2, Part.set(A, "lost" + i, -1));
        }
        int version = 0;
        for (int i = 0; i < 500; i++) {
            version += i % 50 == 49 ? 2 : 1; // now and then one of the lost ones had been in between
            tale.ok(100, 10 + 2 * i, 11 + 2 * i, 20 + 2 * i, set(A, "w" + i, -1, version, 10, 20 + 2 * i));
        }
        assertGood(tale);
    }

    @Test
    void rejectsAStaleReadBehindASync() {
        Tale tale = created()
                .ok(0, 2, 3, 11, set(A, "v1", 0, 1, 10, 11))
                .syncedRead(1, 4, 5, A, state("v0", 0, 10, 10));
        assertBad(tale, "v0 v0");
        assertEquals(List.of(), LinearizabilityCheck.violations(tale.knowledge(), false), "where a sync promises less");
    }

    @Test
    void rejectsAnAcknowledgedWriteThatIsLost() {
        assertBad(created()
                .ok(0, 2, 3, 11, set(A, "v1", 0, 1, 10, 11))
                .ok(1, 4, 5, 12, set(A, "v2", 0, 1, 10, 12)), "v2");
        assertBad(created().syncedReadNothing(1, 4, 5, A), "error -101");
        assertBad(created().ok(0, 2, 3, 11, Part.create(A, "twice")), A);
    }

    @Test
    void rejectsADeletedNodeThatComesBack() {
        assertBad(created().ok(0, 2, 3, 11, Part.delete(A, -1)).syncedRead(0, 4, 5, A, state("v0", 0, 10, 10)), "v0 v0");
        assertBad(created().ok(0, 2, 3, 11, Part.delete(A, -1)).ok(0, 4, 5, 12, set(A, "v1", -1, 1, 10, 12)), "v1");
    }

    @Test
    void rejectsARefusalWithoutReason() {
        assertBad(created().refused(1, 2, 3, 11, Part.set(A, "x", 0).answered(ErrorCode.BAD_VERSION, null)), "error -103");
        assertBad(created().refused(1, 2, 3, 11, Part.delete(A, -1).answered(ErrorCode.NO_NODE, null)), "error -101");
        assertBad(new Tale().refused(1, 2, 3, 11, Part.create(A, "x").answered(ErrorCode.NODE_EXISTS, null)), "error -110");
        assertBad(created().refused(1, 2, 3, 11, Part.set(A, "x", -1).answered(ErrorCode.BAD_VERSION, null)), "error -103");
    }

    @Test
    void rejectsAWriteThatTookEffectTwice() {
        assertBad(created()
                .lost(0, 2, Part.set(A, "lost", -1))
                .syncedRead(1, 5, 6, A, state("lost", 1, 10, 11))
                .ok(1, 7, 8, 14, set(A, "v3", -1, 3, 10, 14)), "v3");
    }

    @Test
    void rejectsTwoCompareAndSetsOfOneVersion() {
        assertBad(created()
                .ok(0, 2, 9, 11, set(A, "v1", 0, 1, 10, 11))
                .ok(1, 2, 9, 12, set(A, "v2", 0, 1, 10, 12)), "v");
    }

    @Test
    void rejectsAReadFromTheFuture() {
        assertBad(created()
                .syncedRead(1, 2, 3, A, state("v1", 1, 10, 11))
                .ok(0, 4, 5, 11, set(A, "v1", 0, 1, 10, 11)), "v1 v1");
    }

    @Test
    void rejectsALostWriteThatOneSawAndAnotherThenDidNot() {
        assertBad(created()
                .lost(0, 2, Part.set(A, "lost", 0))
                .syncedRead(1, 3, 4, A, state("lost", 1, 10, 11))
                .syncedRead(1, 5, 6, A, state("v0", 0, 10, 10)), "v0 v0");
    }

    @Test
    void rejectsHalfAMulti() {
        Tale tale = created().ok(0, 2, 3, 11, Part.create(B, "b0"))
                .lost(0, 4, Part.set(A, "m1", -1), Part.set(B, "m2", -1))
                .syncedRead(1, 5, 6, A, state("m1", 1, 10, 12))
                .syncedRead(1, 7, 8, A, state("m1", 1, 10, 12));
        assertGood(tale);
        // What one node shows of it, the other must show: its part must be in the order, and then this write sees version 2.
        assertBad(tale.ok(1, 9, 10, 13, set(B, "b1", 0, 1, 11, 13)), "b1");
    }

    @Test
    void rejectsAMultiThatWasRefusedWithoutReason() {
        assertBad(created().refused(0, 2, 3, 11, Part.check(A, 0).answered(ErrorCode.BAD_VERSION, null),
                Part.create(B, "b").answered(ErrorCode.RUNTIME_INCONSISTENCY, null)), "error -103");
    }

    @Test
    void fiftyThousandOperationsAreJudgedInSeconds() {
        List<Operation> operations = new Simulated(new Random(1), 100, 500, 0).operations();
        assertEquals(50_000, operations.size());
        Knowledge knowledge = new Knowledge(operations);
        assertTrue(operations.stream().anyMatch(each -> each.status() == Status.UNKNOWN));
        Assertions.assertTimeout(Duration.ofSeconds(120),
                () -> assertEquals(List.of(), LinearizabilityCheck.violations(knowledge, true)));
    }

    @Test
    void oneLongHistoryIsJudgedInSeconds() {
        Knowledge knowledge = new Knowledge(new Simulated(new Random(2), 1, 10_000, 0).operations());
        Assertions.assertTimeout(Duration.ofSeconds(120),
                () -> assertEquals(List.of(), LinearizabilityCheck.violations(knowledge, true)));
    }

    @Test
    void oneWrongReplyAmongManyIsFound() {
        // A set that is forgotten just before a delete, or a lost delete, need not show.
        int mayHide = 5;
        int found = 0;
        for (int seed = 0; seed < 40; seed++) {
            Knowledge knowledge = new Knowledge(new Simulated(new Random(seed), 4, 300, 1).operations());
            found += LinearizabilityCheck.violations(knowledge, true).isEmpty() && knowledge.violations().isEmpty() ? 0 : 1;
        }
        assertTrue(found >= 40 - mayHide, found + " of 40");
    }

    /**
     * Histories of a correct register with overlapping requests and lost replies, or of one that forgets an acknowledged set.
     */
    private static final class Simulated {
        private static final int CLIENTS = 9;

        private final Random random;
        private final List<Operation> operations = new ArrayList<>();
        private long zxid = 100;
        private int values;

        Simulated(Random random, int keys, int operationsPerKey, int errors) {
            this.random = random;
            for (int key = 0; key < keys; key++) {
                simulate("/k" + key, operationsPerKey, key < errors ? operationsPerKey / 2 : -1);
            }
        }

        List<Operation> operations() {
            return operations;
        }

        /** Each operation takes effect at a tick of its own; it began up to some ticks before and ends up to some after. */
        private void simulate(String path, int count, int forgetAt) {
            NodeState state = null;
            long[] busyUntil = new long[CLIENTS];
            boolean forget = false;
            for (int i = 0; i < count; i++) {
                long tick = 100L * i;
                int client = random.nextInt(CLIENTS);
                long invoked = Math.max(busyUntil[client] + 1, tick - random.nextInt(400));
                if (invoked >= tick) {
                    client = CLIENTS + i;
                    invoked = tick - 1;
                }
                forget |= i == forgetAt;
                Step step = step(path, state);
                boolean forgotten = forget && step.writes() && state != null && step.after != null;
                boolean lost = !forgotten && random.nextInt(100) < 2;
                long returned = lost ? Operation.NEVER : tick + 1 + random.nextInt(400);
                if (client < CLIENTS) {
                    busyUntil[client] = lost ? tick + 2000 : returned;
                }
                Part answered = lost ? step.asked : step.answered;
                operations.add(new Operation(client, 100 + client, List.of(answered), true, invoked, returned,
                        lost ? Status.UNKNOWN : answered.error() == 0 ? Status.OK : Status.REFUSED, lost ? 0 : step.zxid));
                state = forgotten ? state : step.after;
                forget &= !forgotten;
            }
        }

        private record Step(Part asked, Part answered, NodeState after, long zxid) {
            boolean writes() {
                return asked.kind() == Part.Kind.SET && answered.error() == 0;
            }
        }

        private Step step(String path, NodeState state) {
            String value = "s" + values++;
            int expected = random.nextInt(3) == 0 || state == null ? -1 : state.version() - (random.nextInt(4) == 0 ? 1 : 0);
            int dice = random.nextInt(10);
            Part asked = dice < 4 ? Part.read(path) : dice < 8 ? Part.set(path, value, expected)
                    : dice < 9 ? Part.create(path, value) : Part.delete(path, expected);
            boolean creates = asked.kind() == Part.Kind.CREATE;
            long own = asked.isWrite() ? ++zxid : 0;
            if (creates != (state == null)) {
                return new Step(asked, asked.answered(creates ? ErrorCode.NODE_EXISTS : ErrorCode.NO_NODE, null), state, own);
            }
            if (!creates && asked.version() >= 0 && asked.version() != state.version()) {
                return new Step(asked, asked.answered(ErrorCode.BAD_VERSION, null), state, own);
            }
            return switch (asked.kind()) {
                case READ -> new Step(asked, asked.answered(0, state), state, 0);
                case CREATE -> {
                    NodeState made = new NodeState(value, 0, own, own);
                    yield new Step(asked, asked.answered(0, made), made, own);
                }
                case SET -> {
                    NodeState set = new NodeState(value, state.version() + 1, state.czxid(), own);
                    yield new Step(asked, asked.answered(0, set), set, own);
                }
                case DELETE, CHECK -> new Step(asked, asked, null, own);
            };
        }
    }
}
