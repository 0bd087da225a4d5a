package org.lockstep.replica.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;

/** The only voter of view 5 has applied a slot of view 6, which its log has not installed. */
class MissingWritesTest {
    private static final MemberId SELF = new MemberId(1, new UUID(1, 1), 1);
    private static final ViewRecord INSTALLED = view(5);
    private static final Position APPLIED = new Position(6, 3, 0);
    private static final Ballot BALLOT = new Ballot(1, 1, 1);

    @TempDir
    private Path directory;

    @BeforeEach
    void applySlot() throws IOException {
        DeadlyRequests.open(directory.resolve(DeadlyRequests.FILE), "boot", null, null, List.of(), true)
                .slotBegins(APPLIED, false);
    }

    @Test
    void aLogWithoutAVoteForALaterViewIsAnOlderCopy() throws IOException {
        MissingWrites missing = new MissingWrites(APPLIED);
        assertEquals(missing, find(null));
        assertEquals(missing, find(AcceptorRecord.after(view(4)).accept(BALLOT, INSTALLED)));
        assertEquals(missing, find(AcceptorRecord.after(INSTALLED).promise(BALLOT, null)));
    }

    @Test
    void aServerMayHaveFollowedAViewThatItVotedFor() throws IOException {
        assertNull(find(AcceptorRecord.after(INSTALLED).accept(BALLOT, view(6))));
        assertNull(find(AcceptorRecord.after(view(6))));
    }

    private MissingWrites find(AcceptorRecord votes) throws IOException {
        Recovered log = new Recovered(INSTALLED, SELF, Trim.nothing(1), Kept.ALL, false, Order.NONE, votes, List.of());
        return MissingWrites.find(log, Position.START, directory);
    }

    private static ViewRecord view(long id) {
        List<Voter> voters = List.of(new Voter(1, SELF.diskId()));
        return new ViewRecord(
                id, new UUID(2, 2), List.of(SELF), voters, ViewRecord.Origin.SURVIVORS, SELF, Trim.nothing(1));
    }
}
