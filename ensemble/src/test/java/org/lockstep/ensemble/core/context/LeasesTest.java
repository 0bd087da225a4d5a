package org.lockstep.ensemble.core.context;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.Bench;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.fsync.FsyncPolicy;

/** Who may read, in ensembles of three with a failure timeout of a second. */
class LeasesTest {
    private final EnsembleOptions options = EnsembleOptions.of(Bench.ids(3), FsyncPolicy.DURABLE, new UUID(9, 9));
    private final Bench bench = new Bench(options, 3);

    @BeforeEach
    void aViewOfAll() {
        bench.run(1000);
        for (int i = 0; i < 3; i++) {
            assertTrue(mayRead(i), "member " + i);
        }
    }

    private boolean mayRead(int index) {
        return bench.reads(index);
    }

    private boolean isLeftOutOf(int index, int other) {
        ViewRecord view = bench.members.get(other).status().view();
        return view != null && view.rankOf(bench.members.get(index).self()) < 0;
    }

    @Test
    void whoSleepsMayNotReadAnyMoreWhenTheOthersGoOnWithoutHim() {
        bench.silence(0);
        int millis = 0;
        while (!isLeftOutOf(0, 1) && !isLeftOutOf(0, 2)) {
            bench.run(10);
            millis += 10;
        }
        assertFalse(mayRead(0));
        assertTrue(millis <= 1100, "it took " + millis + " ms: leases cost a fail-over nothing");
    }

    @Test
    void aMajorityOfGrantsIsEnoughAndNoneIsNot() {
        bench.lostFrom = (from, message) -> from.serverId() == 3 && message instanceof Message.Lease;
        bench.run(900);
        assertTrue(mayRead(0) && mayRead(1), "two of three");
        bench.lostFrom = (from, message) -> message instanceof Message.Lease;
        bench.run(900);
        assertFalse(mayRead(0) || mayRead(1) || mayRead(2));
        bench.lostFrom = (from, message) -> false;
        bench.run(200);
        assertTrue(mayRead(0) && mayRead(1) && mayRead(2));
    }

    /** Nobody hears the member 0 but of the leases that it asks for, and it hears nothing but that they are granted. */
    @Test
    void nobodyIsLeftOutWhileHeMayRead() {
        bench.lost = message -> false;
        bench.lostFrom = (from, message) -> from.serverId() == 1 && !(message instanceof Message.Lease);
        bench.isolated = 0;
        int waited = 0;
        while (!isLeftOutOf(0, 1) && !isLeftOutOf(0, 2)) {
            assertTrue(waited < 5000, "never left out");
            mayRead(0);
            bench.run(10);
            waited += 10;
        }
        assertFalse(mayRead(0), "a view without it is decided, and it may read");
    }

    @Test
    void whoHearsThatHeIsToBeLeftOutGivesItBackAtOnce() {
        bench.lostFrom = (from, message) -> from.serverId() == 1 && message instanceof Message.RowUpdate;
        int millis = 0;
        while (!isLeftOutOf(0, 1)) {
            bench.run(10);
            millis += 10;
        }
        assertFalse(mayRead(0));
        assertTrue(millis <= 1700, "it took " + millis + " ms");
    }

    /** Each process counts lease times from its own start, so its predecessor's last grant would last as long as that one ran. */
    @Test
    void aLateGrantToThePreviousProcessAllowsNoReads() {
        bench.run(20_000);
        Message lateGrant = new Message.Lease(0, bench.nowNanos(), bench.members.get(0).self().incarnation(), 0);
        bench.restart(0);
        bench.lost = message -> message instanceof Message.Lease;
        bench.run(10);
        bench.members.get(0).message(bench.members.get(1).self(), lateGrant);
        bench.run(8000);

        assertNotNull(bench.members.get(0).status().view(), "it has not rejoined");
        assertFalse(mayRead(0), "it reads although no voter has granted it a lease");
        bench.lost = message -> false;
        bench.run(200);
        assertTrue(mayRead(0));
    }

    @Test
    void anIdleMemberHoldsNoLeaseButKnowsThatItWasAMemberRecently() {
        bench.run(2000);
        EnsembleMember member = bench.members.get(0);
        assertFalse(member.mayRead(bench.nowNanos() + Bench.MILLI));
        assertTrue(member.uncertainNanos(bench.nowNanos()) <= 250 * Bench.MILLI);

        bench.deaf = 0;
        bench.run(600);
        assertTrue(member.uncertainNanos(bench.nowNanos()) >= 600 * Bench.MILLI);
    }

    @Test
    void aReadRenewsALeaseOnlyOnceHalfOfItIsUsed() {
        EnsembleMember member = bench.members.get(0);
        bench.run(100);
        assertFalse(member.wantLease(bench.nowNanos()));
        bench.run(50);
        assertTrue(member.wantLease(bench.nowNanos()));
        assertTrue(member.mayRead(bench.nowNanos()), "the read waits for the renewal");
    }

    @Test
    void aServerAloneReadsAlways() {
        Bench alone = new Bench(1);
        alone.run(1000);
        assertEquals(1, alone.members.get(0).status().view().members().size());
        assertTrue(alone.members.get(0).mayRead(alone.nowNanos()));
    }

    @Test
    void aPlannedChangeOfTheViewInterruptsNoReads() {
        bench.members.get(1).handle(new Input.PlanViewChange());
        for (int i = 0; i < 100; i++) {
            bench.run(10);
            assertTrue(mayRead(0) && mayRead(1) && mayRead(2));
        }
        assertEquals(2, bench.members.get(0).status().view().viewId());
    }
}
