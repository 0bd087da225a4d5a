package org.lockstep.compat.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.compat.formats.PeerFormatsTest.promise;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Extent;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Progress;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.apply.StateViews;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateStore;

/** The records of feature level 5, the messages of protocol version 6, and what older peers receive instead. */
class Level5FormatsTest {
    static final Message OBSTACLE = new Message.Obstacle(8, "server 3 is missing");

    private static final Lineage LINEAGE = new Lineage(List.of(
            new Lineage.History(2, 0xa1, Position.beginOf(1), Lineage.Loss.NONE),
            new Lineage.History(4, -0xa2, new Position(3, 17, 1), Lineage.Loss.UNSYNCED),
            new Lineage.History(8, 0xa3, new Position(5, 200, 0), Lineage.Loss.RESTORE)));
    private static final ViewRecord VIEW = view(8, ViewRecord.Origin.RESTART, LINEAGE);
    private static final Message STATUS = new Message.Status(7, 8, false, true, false, LINEAGE);
    private static final Message CLOSED =
            promise(new Progress(513, OptionalLong.of(256), true, new Extent(5, Samples.POSITION, false)));
    private static final Message ONLY_EXTENT =
            promise(new Progress(-1, OptionalLong.empty(), false, new Extent(0, Samples.POSITION, true)));

    private static ViewRecord view(long viewId, ViewRecord.Origin origin, Lineage lineage) {
        return new ViewRecord(
                viewId,
                Samples.ENSEMBLE,
                Samples.MEMBERS,
                Samples.VOTERS,
                origin,
                Samples.SECOND,
                Samples.TRIM,
                Samples.ROSTER,
                SharedSettings.of(5, FsyncPolicy.DURABLE),
                lineage);
    }

    @Test
    void records(@TempDir Path dataDir) throws Exception {
        GoldenFile golden = GoldenFile.of("feature-level", 5);
        ViewRecord previous = view(7, ViewRecord.Origin.SURVIVORS, Lineage.NONE);
        PeerFormatsTest.add(golden, "view without a history", previous);
        PeerFormatsTest.add(golden, "view with a lineage", VIEW);
        PeerFormatsTest.add(
                golden, "accepted view", AcceptorRecord.after(previous).accept(Samples.BALLOT, VIEW));
        PeerFormatsTest.add(golden, "followed view", AcceptorRecord.after(VIEW));
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            directory.markFeatureLevel(5);
            addDisconnectedSession(golden, directory);
        }
        golden.add("lockstep-7");
        Files.readAllLines(dataDir.resolve("lockstep-7")).forEach(golden::add);
        golden.verify();
    }

    private static void addDisconnectedSession(GoldenFile golden, DataDirectory directory) throws Exception {
        try (StateStore state = StateStore.open(directory, new MetricRegistry())) {
            StateMachine machine = new StateMachine(state, StateOptions.DEFAULTS);
            long sessionId = FixedLog.applyLevel4(machine, golden);
            StateViews.begin(machine, VIEW);
            machine.noteDisconnected(owner -> true);
            state.writeWithoutMerging(machine.freeze(Positions.toMark(Samples.POSITION)));
            state.forEach(
                    StateBase.Table.SESSIONS,
                    (key, value) -> golden.add("session with its highest visible zxid", value));

            StateMachine reopened = new StateMachine(state, StateOptions.DEFAULTS);
            assertEquals(2, reopened.eventPosition(sessionId));
            assertEquals(0x8_0000_0000L, reopened.highestVisibleZxid(sessionId));
        }
    }

    @Test
    void messages() throws Exception {
        GoldenFile golden = GoldenFile.of("peer-messages", 6);
        PeerFormatsTest.verify(golden, List.of(STATUS, CLOSED, ONLY_EXTENT, OBSTACLE, new Message.Decided(VIEW)));
    }
}
