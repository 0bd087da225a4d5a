package org.lockstep.compat.formats;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Extent;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Progress;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.disk.Positions;

/** The records of feature level 8 and the messages of protocol version 9, which list an index for each sender. */
class Level8FormatsTest {
    private static final AppliedSlots SLOTS = new AppliedSlots(7, Trim.of(300, -1, 17), false);
    private static final Lineage LINEAGE = new Lineage(List.of(
            new Lineage.History(4, -0xa2, new Position(3, 17, 1), Lineage.Loss.UNSYNCED),
            new Lineage.History(8, 0xa3, SLOTS.position(), Lineage.Loss.NONE, SLOTS.last())));
    private static final ViewRecord VIEW = new ViewRecord(
            8,
            Samples.ENSEMBLE,
            Samples.MEMBERS,
            Samples.VOTERS,
            ViewRecord.Origin.RESTART,
            Samples.SECOND,
            SLOTS.last(),
            Samples.ROSTER,
            SharedSettings.of(8, FsyncPolicy.DURABLE),
            LINEAGE);
    private static final Message STATUS = new Message.Status(7, 8, false, true, false, LINEAGE);

    private static Message promise(AppliedSlots slots) {
        Progress progress = new Progress(-1, OptionalLong.empty(), false, new Extent(5, slots));
        return new Message.Promise(8, Samples.BALLOT, Report.withoutBase(7), Ballot.NONE, null, progress);
    }

    @Test
    void records(@TempDir Path dataDir) throws Exception {
        GoldenFile golden = GoldenFile.of("feature-level", 8);
        PeerFormatsTest.add(golden, "view", VIEW);
        golden.add("mark of a checkpoint", Positions.toMark(SLOTS));
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            directory.markFeatureLevel(8);
        }
        golden.add("lockstep-10");
        Files.readAllLines(dataDir.resolve("lockstep-10")).forEach(golden::add);
        golden.verify();
    }

    @Test
    void aMarkListsTheSendersOnlyIfThereAreSeveral() {
        assertEquals(SLOTS, Positions.slotsOf(Positions.toMark(SLOTS)));
        AppliedSlots late = SLOTS.withMayHaveSkipped(true);
        assertEquals(late, Positions.slotsOf(Positions.toMark(late)));
        assertEquals(SLOTS.position(), Positions.ofMark(Positions.toMark(SLOTS)));
        assertArrayEquals(Positions.toMark(SLOTS.position()), Positions.toMark(SLOTS.lastSlotOnly()));
        assertEquals(SLOTS.lastSlotOnly(), Positions.slotsOf(Positions.toMark(SLOTS.position())));
    }

    @Test
    void messages() throws Exception {
        PeerFormatsTest.verify(
                GoldenFile.of("peer-messages", 9),
                List.of(STATUS, promise(SLOTS), promise(SLOTS.withEndsView(true)), new Message.Decided(VIEW)));
    }
}
