package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.server.admin.EnsembleStatus;
import org.lockstep.server.http.RestartAdvice.Answer;

class RestartAdviceTest {
    private static RestartAdvice member(int minView, List<Integer> members, List<Integer> suspected, List<Integer> learners) {
        return RestartAdvice.of(new EnsembleStatus(1, Role.MEMBER, 7, members, suspected, learners, List.of(), -1), 3, minView);
    }

    private static Answer outside(Role role) {
        return RestartAdvice.of(new EnsembleStatus(4, role, 7, List.of(1, 2, 3), List.of(), List.of(), List.of(), 1), 3, 2).answer();
    }

    private static Answer beforeStop(int voters, int minView, Integer... members) {
        EnsembleStatus status = new EnsembleStatus(1, Role.MEMBER, 7, List.of(members), List.of(), List.of(), List.of(), -1);
        return RestartAdvice.beforeStop(status, voters, minView).answer();
    }

    @Test
    void aStopIsDelayedOnlyIfAReturningVoterWouldHelp() {
        assertEquals(Answer.NO, beforeStop(3, 2, 1, 2));
        assertEquals(Answer.NO, beforeStop(5, 3, 1, 2, 3));
        assertEquals(Answer.YES, beforeStop(3, 2, 1, 2, 3));
        assertEquals(Answer.YES, beforeStop(5, 3, 1, 2, 3, 4));
        assertEquals(Answer.PAUSE, beforeStop(1, 1, 1));
        assertEquals(Answer.PAUSE, beforeStop(2, 2, 1, 2));
        assertEquals(Answer.PAUSE, beforeStop(3, 3, 1, 2, 3));
    }

    @Test
    void aMemberMayGoWhenEnoughAreLeft() {
        assertEquals(Answer.YES, member(2, List.of(1, 2, 3), List.of(), List.of()).answer());
        assertEquals(Answer.NO, member(3, List.of(1, 2, 3), List.of(), List.of()).answer());
        assertEquals(Answer.NO, member(1, List.of(1, 2), List.of(), List.of()).answer());
    }

    @Test
    void nobodyGoesWhileAnotherOneIsInDoubt() {
        RestartAdvice suspected = member(2, List.of(1, 2, 3), List.of(3), List.of());
        assertEquals(Answer.NO, suspected.answer());
        assertTrue(suspected.why().startsWith("Server 3 is"), suspected.why());
        assertEquals(Answer.NO, member(1, List.of(1, 2, 3), List.of(), List.of(4)).answer());
    }

    @Test
    void aStandbyCanTakeAMembersPlace() {
        RestartAdvice member = withStandby(Role.MEMBER, List.of(1, 2), StandbyReason.PINNED);
        assertEquals(Answer.YES, member.answer());
        assertTrue(member.why().endsWith("which may slow writes down."), member.why());
        assertEquals(Answer.NO, withStandby(Role.MEMBER, List.of(1, 2), StandbyReason.STOPPING).answer());
        assertEquals(Answer.YES, withStandby(new Role.Standby(StandbyReason.STALLED), List.of(1, 2), StandbyReason.STALLED).answer());
        assertEquals(Answer.NO, withStandby(new Role.Standby(StandbyReason.STALLED), List.of(1), StandbyReason.STALLED).answer());
    }

    @Test
    void aStandbyWithABrokenLinkIsNoSpare() {
        RestartAdvice member = withStandby(Role.MEMBER, List.of(1, 2), StandbyReason.UNREACHABLE);
        assertEquals(Answer.NO, member.answer());
        assertTrue(member.why().startsWith("Server 3 is on standby and may be unable to replace a member"), member.why());
        assertEquals(Answer.YES, withStandby(new Role.Standby(StandbyReason.UNREACHABLE), List.of(1, 2), StandbyReason.UNREACHABLE).answer());
        assertEquals(Answer.YES, RestartAdvice.forVoter(5, List.of(5), List.of(), List.of(), 5, 3).answer());
        assertEquals(Answer.NO, RestartAdvice.forVoter(5, List.of(4, 5), List.of(), List.of(), 5, 3).answer());
    }

    @Test
    void aStandbyWithALowDiskIsNoSpare() {
        assertEquals(Answer.NO, withStandby(Role.MEMBER, List.of(1, 2), StandbyReason.LOW_DISK).answer());
    }

    @Test
    void aStandbyThatIsCatchingUpIsNoSpare() {
        EnsembleStatus status = new EnsembleStatus(1, Role.MEMBER, 7, List.of(1, 2), List.of(), List.of(3), List.of(), -1,
                List.of(), List.of(), Map.of(3, StandbyReason.PINNED), List.of());

        assertEquals(Answer.NO, RestartAdvice.of(status, 3, 2).answer());
        assertEquals(0, status.learnersNotServing());
    }

    private static RestartAdvice withStandby(Role role, List<Integer> members, StandbyReason reason) {
        return RestartAdvice.of(new EnsembleStatus(role == Role.MEMBER ? 1 : 3, role, 7, members, List.of(), List.of(), List.of(), -1,
                List.of(), List.of(), Map.of(3, reason), List.of()), 3, 2);
    }

    @Test
    void whoIsOutsideTheView() {
        assertEquals(Answer.YES, outside(Role.OBSERVER));
        assertEquals(Answer.NO, outside(Role.CUT_OFF));
        assertEquals(Answer.PAUSE, RestartAdvice.of(null, 1, 1).answer());
    }
}
