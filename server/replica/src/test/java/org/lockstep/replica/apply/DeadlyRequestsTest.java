package org.lockstep.replica.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.replica.apply.DeadlyRequests.Request;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Command;
import org.lockstep.wire.OpCode;

/** When a request is left out, and when it must not be. */
class DeadlyRequestsTest {
    private static final Position FIRST = new Position(3, 1, 0);
    private static final Position SECOND = new Position(3, 2, 0);

    @TempDir
    Path directory;
    private byte[] record;
    private byte[] heldRecord;
    private String bootId = "one";
    private boolean alone = true;
    /** Only the first death over a request comes when its client waits for it; then the log hands it out. */
    private boolean replays;
    private DeadlyRequests requests;

    @BeforeEach
    void firstStart() throws IOException {
        restart();
        requests.slotBegins(FIRST, false);
        requests.begins();
        requests.ends();
        requests.begins();
        requests.ends();
        requests.slotEnds();
    }

    /** What a process finds whose predecessor is gone, whatever that was doing. */
    private void restart() throws IOException {
        requests = DeadlyRequests.open(directory.resolve(DeadlyRequests.FILE), bootId, record, heldRecord,
                List.of(), alone);
        record = requests.hasChanged() ? requests.encode() : record;
    }

    /** Applies a slot up to its request number 1, and dies there. */
    private void dieAt(Position slot) throws IOException {
        requests.slotBegins(slot, replays);
        replays = true;
        requests.begins();
        requests.ends();
        requests.begins();
        restart();
    }

    private boolean leavesOut(Position slot, int number) {
        requests.slotBegins(slot, true);
        for (int i = 0; i < number; i++) {
            requests.ends();
        }
        return requests.isLeftOut();
    }

    @Test
    void afterTheSecondDeathARequestIsLeftOut() throws IOException {
        dieAt(SECOND);
        assertFalse(leavesOut(SECOND, 1));
        assertEquals(1, requests.deaths());
        dieAt(SECOND);
        assertFalse(leavesOut(SECOND, 0));
        assertFalse(leavesOut(FIRST, 1));
        assertTrue(leavesOut(SECOND, 1));
        assertEquals(2, requests.deaths());
        assertEquals("3.2.0.1", requests.next().toString());
        assertEquals(requests.next(), Request.parse("3.2.0.1"));
        requests.begins();
        requests.ends();
        requests.slotEnds();
        dieAt(new Position(3, 9, 0));
        Files.delete(directory.resolve(DeadlyRequests.FILE));
        restart();
        assertTrue(leavesOut(SECOND, 1), "as long as the log may hand it out");
    }

    @Test
    void whatWatchersHaveHeardOfIsNotLeftOut() throws IOException {
        requests.slotBegins(SECOND, false);
        requests.ends();
        requests.begins();
        requests.mayBeKnown();
        restart();
        replays = true;
        dieAt(SECOND);
        assertFalse(leavesOut(SECOND, 1));
        assertEquals(2, requests.deaths());
    }

    @Test
    void whatHadBeenAppliedIsNotLeftOut() throws IOException {
        replays = true;
        for (int i = 0; i < 5; i++) {
            dieAt(FIRST);
            assertFalse(leavesOut(FIRST, 1));
            assertEquals(i + 1, requests.deaths(), "but told of");
        }
    }

    @Test
    void anEnsembleHoldsItUntilTheOthersWereAsked() throws IOException {
        alone = false;
        dieAt(SECOND);
        assertNull(requests.held());
        dieAt(SECOND);
        assertFalse(leavesOut(SECOND, 1));
        assertEquals("3.2.0.1", requests.held().toString());
        heldRecord = requests.encodeHeld();
        bootId = "two";
        restart();
        assertEquals("3.2.0.1", requests.held().toString(), "the others have been told");
        record = requests.encodeWith(requests.held());
        requests.leaveOut(requests.held());
        assertNull(requests.held());
        assertTrue(leavesOut(SECOND, 1));
        restart();
        assertNull(requests.held());
        assertTrue(leavesOut(SECOND, 1));
    }

    @Test
    void anEnsembleHoldsWhatMayHaveSucceededInDoubt() throws IOException {
        alone = false;
        replays = true;
        dieAt(FIRST);
        assertNull(requests.held());
        dieAt(FIRST);
        assertFalse(leavesOut(FIRST, 1));
        assertEquals(2, requests.deaths());
        assertEquals("3.1.0.1", requests.held().toString());
        assertTrue(requests.isInDoubt(), "its client may know");
        assertFalse(requests.isHeldWith(requests.held()), "the others must not leave it out for this server");
        restart();
        assertNull(requests.held(), "there may be more memory now");
        dieAt(FIRST);
        assertTrue(requests.isInDoubt());
    }

    /** A log that is applied again after a power cut may hold what no client ever heard of, and what one did. */
    @Test
    void afterARebootAnEnsembleHoldsItInDoubt() throws IOException {
        alone = false;
        bootId = "two";
        restart();
        replays = true;
        dieAt(SECOND);
        dieAt(SECOND);
        assertEquals("3.2.0.1", requests.held().toString());
        assertTrue(requests.isInDoubt());
    }

    /** One server never got past the first of them, so it can say nothing of the second; the other has applied the first. */
    @Test
    void ofSeveralThatAreHeldInOneSlotTheLastIsLeftOut() throws IOException {
        alone = false;
        dieAt(SECOND);
        dieAt(SECOND);
        assertTrue(requests.isHeldWith(Request.parse("3.2.0.1")));
        assertTrue(requests.isHeldWith(Request.parse("3.2.0.0")));
        assertFalse(requests.isHeldWith(Request.parse("3.2.0.2")), "who holds this one has applied the one held here");
        assertFalse(requests.isHeldWith(Request.parse("3.1.0.0")), "who holds this one gets a state, and goes on by itself");
    }

    /** Whoever gets the slot from this server, be it after years, leaves out the same. */
    @Test
    void whatIsLeftOutIsMarkedInTheSlot() throws Exception {
        BatchWriter batch = new BatchWriter();
        batch.begin(7);
        int[] opcodes = {OpCode.CREATE, OpCode.CLOSE_SESSION, OpCode.SET_DATA};
        for (int opcode : opcodes) {
            batch.add(opcode, 1, 2, 3, new byte[] {0, 0, 0, 0}, new byte[opcode & 7], 0, opcode & 7);
        }
        Slot slot = new Slot(SECOND, batch.toByteArray());
        Slot other = new Slot(FIRST, batch.toByteArray());
        assertSame(slot, requests.mark(List.of(slot)).get(0));
        requests.leaveOut(Request.parse("3.2.0.1"));
        requests.leaveOut(Request.parse("3.2.0.2"));
        requests.leaveOut(Request.parse("3.2.0.9"));
        List<Slot> marked = requests.mark(requests.mark(List.of(other, slot)));
        assertSame(other, marked.get(0));
        BatchReader reader = new BatchReader().wrap(marked.get(1).payload(), 0, slot.payload().length);
        Command command = new Command();
        for (int i = 0; i < opcodes.length; i++) {
            assertTrue(reader.next(command));
            assertEquals(opcodes[i], command.opcode);
            assertEquals(i > 0, command.leftOut);
        }
        assertFalse(reader.next(command));
    }

    /** Who comes late hears of all that is left out at once, and the log thread takes its time. */
    @Test
    void theLogKnowsOfTwoRequestsThatAreLeftOutAtOnce() throws IOException {
        alone = false;
        Request one = Request.parse("3.2.0.1");
        Request other = Request.parse("3.3.0.0");
        requests.encodeWith(one);
        record = requests.encodeWith(other);
        assertTrue(requests.isBeingRecorded(SECOND), "it must not be applied meanwhile");
        requests.leaveOut(one);
        assertFalse(requests.isBeingRecorded(SECOND));
        assertTrue(requests.isBeingRecorded(other.slot()));
        requests.leaveOut(other);
        restart();
        assertEquals(List.of(one, other), requests.leftOut());
    }

    @Test
    void anOperatorMayLeaveItOut() throws IOException {
        alone = false;
        requests = DeadlyRequests.open(directory.resolve(DeadlyRequests.FILE), bootId, record, heldRecord,
                List.of(Request.parse("3.2.0.1")), alone);
        assertTrue(requests.hasChanged());
        assertTrue(leavesOut(SECOND, 1));
    }

    @Test
    void deathsAtDifferentRequestsDoNotAddUp() throws IOException {
        dieAt(SECOND);
        dieAt(new Position(3, 3, 0));
        dieAt(SECOND);
        assertFalse(leavesOut(SECOND, 1));
        assertEquals(1, requests.deaths());
    }

    /** What was done shortly before a power cut may not be in the file. */
    @Test
    void afterARebootOnlyWhatIsNewIsLeftOut() throws IOException {
        bootId = "two";
        restart();
        replays = true;
        dieAt(SECOND);
        dieAt(SECOND);
        assertFalse(leavesOut(SECOND, 1));
        requests.slotEnds();
        replays = false;
        Position third = new Position(4, 0, 0);
        dieAt(third);
        dieAt(third);
        assertTrue(leavesOut(third, 1));
    }
}
