package org.lockstep.replica.intake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.replica.ThreadLoop;
import org.lockstep.replica.apply.SlotInFlight;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.stats.ReplicaMetrics;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

class SessionEndsTest {
    private static final byte[] IDS = Identities.NONE.encoded();
    private static final List<Acl> OPEN = List.of(new Acl(Perms.ALL, new Id("world", "anyone")));
    private static final int EPHEMERAL = 1;
    private static final int MEDIUM = 4000;
    private static final int LARGE = 7000;

    private final StateMachine state = new StateMachine(new EmptyBase(), StateOptions.DEFAULTS);
    private final OwnBatches own = new OwnBatches(
            new ThreadLoop("unused", (what, cause) -> {}),
            new EnsembleClock(System::nanoTime, System::currentTimeMillis),
            new ReplicaMetrics(new MetricRegistry()));
    private long changedBytesMax = 1 << 30;
    private final SessionEnds ends =
            new SessionEnds(state, own, () -> changedBytesMax, () -> 2 << 20, 4 << 20, (fetch, done) -> {}, () -> {});
    private final List<Integer> results = new ArrayList<>();

    SessionEndsTest() {
        state.useOptions(SharedSettings.LEVEL_OLDEST_SERVED, StateOptions.DEFAULTS);
    }

    @Test
    void reconnectionsAndSmallSessionsPassAMassExpiry() throws Exception {
        for (int session = 1; session <= 10; session++) {
            open(session, 2000);
        }
        open(11, 1);
        open(12, 0);
        for (int session = 1; session <= 11; session++) {
            expire(session);
        }

        assertEquals(ErrorCode.OK, call(OpCode.ATTACH_SESSION, 12, handshake()));
        assertFalse(state.hasSession(11));
        assertEquals(9 * 2000, state.ephemeralCount());

        while (own.hasNext()) {
            applySlot();
            assertEquals(0, state.ephemeralCount() % 2000, "each of them ends in one step");
        }
        assertEquals(1, state.sessionCount());
    }

    @Test
    void anEndWaitsForMemoryAndOtherRequestsDoNot() throws Exception {
        open(1, 100);
        changedBytesMax = state.changedBytes();
        expire(1);
        open(2, 1);
        assertTrue(state.hasSession(1));

        changedBytesMax *= 2;
        ends.resume();
        applySlot();
        assertFalse(state.hasSession(1));
    }

    @Test
    void aLargeSessionIsClosedToItsClientAndThenLosesItsNewestEphemeralsFirst() throws Exception {
        open(1, LARGE);
        expire(1);
        applySlot();
        assertEquals(ErrorCode.SESSION_EXPIRED, call(OpCode.ATTACH_SESSION, 1, handshake()));
        assertEquals(ErrorCode.SESSION_EXPIRED, call(OpCode.CREATE, 1, ephemeral("/late")));

        while (own.hasNext()) {
            int before = state.ephemeralCount();
            assertEquals(List.of(), results);
            applySlot();
            assertTrue(before - state.ephemeralCount() < LARGE / 2);
            for (int i = 0; i < state.ephemeralCount(); i++) {
                assertTrue(state.ephemeralsOf(1).contains("/1-" + i));
            }
        }
        assertEquals(List.of(ErrorCode.OK), results);
        assertEquals(0, state.sessionCount() + state.ephemeralBytes());
    }

    @Test
    void aSessionAboveThisServersShareWaitsForEarlierOnesAndThenEndsAtomically() throws Exception {
        open(1, MEDIUM);
        open(2, 1);
        call(OpCode.DELETE_EPHEMERALS, 2, new JuteWriter().writeBoolean(true).writeInt(0)); // from another server
        expire(1);
        applyAll();
        assertEquals(MEDIUM + 1, state.ephemeralCount());

        call(OpCode.EXPIRE_SESSION, 2, new JuteWriter());
        assertEquals(MEDIUM, state.ephemeralCount());
        applySlot();
        assertEquals(0, state.ephemeralCount());
    }

    @Test
    void aPathThatAnotherSessionTakesOverBetweenStepsIsKept() throws Exception {
        open(1, LARGE);
        open(2, 0);
        expire(1);
        applySlot();
        assertEquals(
                ErrorCode.OK,
                call(OpCode.DELETE, 2, new JuteWriter().writeString("/1-0").writeInt(-1)));
        assertEquals(ErrorCode.OK, call(OpCode.CREATE, 2, ephemeral("/1-0")));
        applyAll();
        assertEquals(1, state.ephemeralCount());
        assertTrue(state.ephemeralsOf(2).contains("/1-0"));
    }

    @Test
    void aClientThatReconnectsBeforeTheFirstStepKeepsEverything() throws Exception {
        open(1, LARGE);
        call(OpCode.ATTACH_SESSION, 1, handshake());
        expire(1);
        applyAll();
        assertEquals(List.of(ErrorCode.SESSION_MOVED), results);
        assertEquals(LARGE, state.ephemeralCount());
    }

    @Test
    void severalServersMayFinishAnEndThatWasDropped() throws Exception {
        open(1, 2 * LARGE);
        expire(1);
        while (state.ephemeralCount() == 2 * LARGE) {
            applySlot();
        }
        own.drop();
        expire(1);
        expire(1);
        applyAll();
        assertEquals(List.of(ErrorCode.OK, ErrorCode.SESSION_EXPIRED), results);
        assertEquals(0, state.ephemeralCount());
    }

    private void open(long session, int ephemerals) throws MalformedRecordException {
        assertEquals(ErrorCode.OK, call(OpCode.CREATE_SESSION, session, handshake()));
        for (int i = 0; i < ephemerals; i++) {
            assertEquals(ErrorCode.OK, call(OpCode.CREATE, session, ephemeral("/" + session + "-" + i)));
        }
    }

    private static JuteWriter handshake() {
        return new SessionOwner(1, 1).writeTo(new JuteWriter().writeInt(10_000));
    }

    private static JuteWriter ephemeral(String path) {
        return new JuteWriter()
                .writeString(path)
                .writeBuffer(null)
                .writeAcls(OPEN)
                .writeInt(EPHEMERAL);
    }

    private void expire(long session) {
        ends.add(reply -> results.add(reply.err), OpCode.EXPIRE_SESSION, session, 0, 0, IDS);
    }

    /** The request must be in the very next slot. */
    private int call(int opcode, long session, JuteWriter body) throws MalformedRecordException {
        List<Integer> errors = new ArrayList<>();
        own.add(reply -> errors.add(reply.err), opcode, session, 0, 0, IDS, body.array(), 0, body.length());
        applySlot();
        return errors.get(0);
    }

    private void applyAll() throws MalformedRecordException {
        while (own.hasNext()) {
            applySlot();
        }
    }

    private void applySlot() throws MalformedRecordException {
        byte[] payload = own.takeNext();
        SlotInFlight slot = own.delivered(new Slot(new Position(1, 0, 0), payload));
        BatchReader batch = new BatchReader().wrap(payload, 0, payload.length);
        Command command = new Command();
        Reply reply = new Reply();
        for (int i = 0; batch.next(command); i++) {
            state.apply(0, command, reply);
            slot.pending(i).onPlace(reply);
        }
        ends.resume();
    }

    private static final class EmptyBase implements StateBase {
        @Override
        public Node find(String path) {
            return null;
        }

        @Override
        public void forEachChild(String path, Consumer<String> visitor) {}

        @Override
        public void forEach(Table table, EntryVisitor visitor) {}
    }
}
