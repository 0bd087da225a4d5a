package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Effects;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.WaitReason;
import org.lockstep.ensemble.core.following.CurrentRole;

/** The core's role, and what it tells operators. A server's index on the bench is its id minus one. */
class RoleTest {
    private static final long THREE_FAILURE_TIMEOUTS_MILLIS = 3_000;

    private final Bench bench = new Bench(3);

    @BeforeEach
    void formView() {
        bench.run(2_000);
        bench.effects.clear();
    }

    private EnsembleMember server(int index) {
        return bench.members.get(index);
    }

    @Test
    void bothServersNameABlankDiskAsTheReasonForALostMajority() {
        bench.silence(1);
        bench.silence(2);
        bench.run(THREE_FAILURE_TIMEOUTS_MILLIS);
        assertEquals(
                "writes need 2 of the voters [1, 2, 3], but servers [2, 3] cannot be reached",
                server(0).cause());

        bench.replace(2);
        bench.run(THREE_FAILURE_TIMEOUTS_MILLIS);

        String cause = "writes need 2 of the voters [1, 2, 3], but server 2 cannot be reached,"
                + " and server 3 came back with an empty disk, which has no vote";
        assertEquals(Role.CUT_OFF, server(0).status().role());
        assertEquals(cause, server(0).cause());
        assertEquals(
                new Role.Waiting(WaitReason.NO_MAJORITY), server(2).status().role());
        assertEquals(cause, server(2).cause());
    }

    @Test
    void anIdleMajorityThatFormsNoViewReportsAStall() {
        bench.lost = message -> message instanceof Message.Promise;
        bench.silence(2);
        bench.run(THREE_FAILURE_TIMEOUTS_MILLIS);

        for (int index = 0; index < 2; index++) {
            assertEquals(Role.MEMBER, server(index).status().role());
            assertEquals(
                    "view 1 gets no response from server 3, and no other view has formed, because the coordinator has no promise from servers [1, 2, 3]",
                    server(index).stall());
        }

        bench.lost = message -> false;
        bench.run(20_000);
        assertNull(server(0).stall());
    }

    @Test
    void aWriteThatReachesTooFewDisksIsAStall() {
        bench.silence(2);
        bench.run(THREE_FAILURE_TIMEOUTS_MILLIS);
        bench.stuck = 1;
        bench.submit(0, 1);
        bench.run(THREE_FAILURE_TIMEOUTS_MILLIS);

        assertEquals(
                "the next write has not reached the disk of server 2", server(0).stall());
    }

    @Test
    void replacingASilentMemberIsNoStallAndEachSurvivorSaysWhy() {
        bench.silence(2);
        for (int millis = 0; millis < 10_000; millis += 10) {
            bench.run(10);
            assertNull(server(0).stall());
        }

        assertEquals(List.of("server 3 stopped responding", "server 3 stopped responding"), viewChangeCauses());

        bench.wake(2);
        bench.run(1_000);
        assertTrue(
                bench.notes().stream().anyMatch(note -> note.startsWith("is outside view 2 of servers [1, 2], which")),
                bench.notes().toString());
    }

    @Test
    void aServerThatIsKilledAfterASlowSpellHasExited() {
        MemberId victim = server(2).self();
        bench.silence(2);
        for (int index = 0; index < 2; index++) {
            server(index).message(victim, new Message.Lag(Map.of(3, StandbyReason.BUSY)));
            server(index).handle(new Input.ProcessGone(victim));
        }
        bench.run(THREE_FAILURE_TIMEOUTS_MILLIS);

        assertEquals(List.of("server 3 exited", "server 3 exited"), viewChangeCauses());
    }

    private List<String> viewChangeCauses() {
        return bench.effects.stream()
                .filter(effect ->
                        effect instanceof Effect.RoleChanged change && change.role() instanceof Role.Installing)
                .map(effect -> ((Effect.RoleChanged) effect).cause())
                .toList();
    }

    @Test
    void transitionsThatTheProtocolLacksAreRefused() {
        ViewRecord view = server(0).status().view();
        CurrentRole voter = new CurrentRole(new Effects(), false);
        assertRefused(voter, Role.MEMBER, view);
        assertRefused(voter, Role.OBSERVER, view);
        assertRefused(voter, Role.GUEST, null);

        voter.become(new Role.Installing(1, Role.STARTING), "", view);
        assertRefused(voter, new Role.Installing(2, Role.STARTING), view);
        voter.become(Role.MEMBER, "", view);
        assertRefused(voter, Role.GUEST, view);
        voter.become(Role.CUT_OFF, "", view);
        assertRefused(voter, Role.GUEST, view);
        voter.become(new Role.Excluded(), "", view);
        assertRefused(voter, Role.STARTING, view);

        CurrentRole observer = new CurrentRole(new Effects(), true);
        observer.become(new Role.Installing(1, Role.STARTING), "", view);
        assertRefused(observer, Role.MEMBER, view);
    }

    private static void assertRefused(CurrentRole role, Role next, ViewRecord decided) {
        assertThrows(IllegalStateException.class, () -> role.become(next, "", decided));
    }

    @Test
    void aSlotIsNeverDeliveredTwice() {
        Effects effects = new Effects();
        Effect deliver = new Effect.Deliver(new Slot(new Position(1, 0, 0), new byte[0]), false);
        effects.add(deliver);
        assertThrows(IllegalStateException.class, () -> effects.add(deliver));
    }
}
