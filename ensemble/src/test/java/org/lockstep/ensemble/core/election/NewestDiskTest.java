package org.lockstep.ensemble.core.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Extent;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Progress;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.election.RestartReports.Candidate;

/** Server 1 has a log of view 4 with a slot that view 5 has dropped. Server 2 has followed view 5's base past it. */
class NewestDiskTest {
    private static final Trim LOG = Trim.of(10, 3);
    private static final Trim WITHOUT_SLOT = Trim.of(10, -1);
    private static final List<Candidate> VOTERS = List.of(
            voter(1, new Report(4, member(1), LOG, Kept.ALL, Order.NONE), AppliedSlots.NONE),
            voter(2, Report.withoutBase(5), new AppliedSlots(4, Trim.of(8), false, true)));

    @Test
    void theSlotStaysDroppedAfterAnOrdinaryRestart() {
        ViewRecord last = viewFive(Lineage.Loss.NONE);
        Base base = NewestDisk.among(VOTERS, last);

        assertEquals(WITHOUT_SLOT, base.trim());
        assertEquals(List.of(), NewestDisk.inDoubtAbout(base, VOTERS, last));
    }

    /** The operator has repeated a restore with a newer copy. */
    @Test
    void theFollowerIsInDoubtIfARestoreHasDroppedTheSlot() {
        ViewRecord last = viewFive(Lineage.Loss.RESTORE);
        Base base = NewestDisk.among(VOTERS, last);

        assertEquals(LOG, base.trim());
        assertEquals(List.of(2), NewestDisk.inDoubtAbout(base, VOTERS, last));
    }

    private static ViewRecord viewFive(Lineage.Loss loss) {
        Lineage lineage = Lineage.NONE.with(new Lineage.History(5, 7, new Position(4, 10, 0), loss, WITHOUT_SLOT));
        return new ViewRecord(
                5,
                new UUID(0, 0),
                List.of(member(1)),
                List.of(),
                ViewRecord.Origin.RESTART,
                member(1),
                WITHOUT_SLOT,
                null,
                null,
                lineage);
    }

    private static Candidate voter(int serverId, Report report, AppliedSlots stable) {
        Progress progress = new Progress(Order.NONE, OptionalLong.empty(), false, new Extent(4, stable));
        return new Candidate(member(serverId), report, progress);
    }

    private static MemberId member(int serverId) {
        return new MemberId(serverId, new UUID(1, serverId), 1);
    }
}
