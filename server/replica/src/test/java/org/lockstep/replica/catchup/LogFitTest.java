package org.lockstep.replica.catchup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/** Whether a log and a state go together, where the log ends in view 5 at index 10 and is known to be whole up to 7. */
class LogFitTest {
    private static final long VIEW = 5;
    private static final MemberId SELF = new MemberId(1, new UUID(1, 1), 1);
    private static final ViewRecord INSTALLED = new ViewRecord(VIEW, new UUID(2, 2), List.of(SELF), List.of(),
            ViewRecord.Origin.SURVIVORS, SELF, Trim.nothing(1));

    private Position flushed;

    /** @param copyFrom where a copied state stood, or null */
    private MemberLog log(boolean reachesBack, Position copyFrom, ViewRecord... staged) {
        return log(new Recovered(INSTALLED, SELF, Trim.of(10), Kept.STABLE, false, Order.of(7, 0), null, List.of(staged)),
                reachesBack, copyFrom);
    }

    private MemberLog log(Recovered found, boolean reachesBack, Position copyFrom) {
        return (MemberLog) Proxy.newProxyInstance(MemberLog.class.getClassLoader(), new Class<?>[] {MemberLog.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "recovered" -> found;
                    case "reachesBackTo" -> reachesBack;
                    case "copyFrom" -> copyFrom;
                    case "flush" -> {
                        flushed = Position.of((long) arguments[0], (long) arguments[1]);
                        yield null;
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private static Position at(long index) {
        return new Position(VIEW, index, 0);
    }

    @Test
    void aStateWithinWhatIsKnownToBeWholeFits() {
        Recovered fitted = LogFit.of(log(true, null), AppliedSlots.at(at(7)), true);
        assertFalse(fitted.damaged());
        assertNull(flushed);
    }

    /** Else the order could end before a state that this server has, and servers would copy each other's for ever. */
    @Test
    void theMarkMovesOnToACopiedStateThatTheLogReaches() {
        Recovered fitted = LogFit.of(log(true, null), AppliedSlots.at(at(9)), true);
        assertFalse(fitted.damaged());
        assertEquals(Order.of(9, 0), fitted.flushedMark());
        assertEquals(at(9), flushed);
    }

    @Test
    void aLogThatEndsBeforeACopiedStateIsNoBaseUnderTheLazyPolicies() {
        assertTrue(LogFit.of(log(true, null), AppliedSlots.at(at(12)), true).damaged());
        assertTrue(LogFit.of(log(false, at(11)), AppliedSlots.at(at(12)), true).damaged());
    }

    /** Two servers could not go on without a third. */
    @Test
    void underDurableItStillVouchesForWhatItHas() {
        Recovered fitted = LogFit.of(log(false, at(11)), AppliedSlots.at(at(12)), false);
        assertFalse(fitted.damaged());
        assertEquals(Kept.FLUSHED, fitted.kept());
    }

    /** A restart may need this log. */
    @Test
    void aStateFromBeforeTheCopyLosesTheStagedBaseButKeepsTheLog() {
        ViewRecord next = new ViewRecord(VIEW + 1, INSTALLED.ensembleId(), List.of(SELF), List.of(),
                ViewRecord.Origin.SURVIVORS, SELF, Trim.of(10));
        assertEquals(List.of(next), LogFit.of(log(true, at(7), next), AppliedSlots.at(at(7)), false).staged());

        Recovered fitted = LogFit.of(log(true, at(7), next), AppliedSlots.at(at(6)), false);
        assertEquals(List.of(), fitted.staged());
        assertFalse(fitted.damaged());
    }

    /** A blank disk could found a new ensemble. */
    @Test
    void aDiskThatHadOnlyAStagedBaseDoesNotBecomeBlank() {
        Recovered found = new Recovered(null, null, null, Kept.ALL, false, Order.NONE, null, List.of(INSTALLED));
        Recovered fitted = LogFit.of(log(found, true, at(7)), AppliedSlots.NONE, false);
        assertEquals(List.of(), fitted.staged());
        assertTrue(fitted.damaged());
    }

    @Test
    void aLogOlderThanItsStateIsNotUsed() {
        assertNull(LogFit.of(log(false, null), AppliedSlots.at(new Position(VIEW + 1, 3, 0)), true));
    }
}
