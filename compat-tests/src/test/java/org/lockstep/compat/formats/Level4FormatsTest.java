package org.lockstep.compat.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.codec.RecordCodec;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.store.StateStore;
import org.lockstep.store.common.StateChunks;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.zkfiles.ZooKeeperFilesRecord;

/** The views, log entries and stored records of feature level 4, and which peers receive them. */
class Level4FormatsTest {
    private static final ViewRecord VIEW = new ViewRecord(
            8,
            Samples.ENSEMBLE,
            Samples.MEMBERS,
            Samples.VOTERS,
            ViewRecord.Origin.SURVIVORS,
            Samples.SECOND,
            Samples.TRIM,
            Samples.ROSTER,
            SharedSettings.of(4, FsyncPolicy.DURABLE));

    @TempDir
    Path dataDir;

    @Test
    void recordsAndLogEntries() throws Exception {
        GoldenFile golden = GoldenFile.of("feature-level", 4).add("view", RecordCodec.encode(VIEW));
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            directory.markFeatureLevel(4);
            Files.readAllLines(dataDir.resolve("lockstep-6")).forEach(golden::add);
            try (StateStore state = StateStore.open(directory, new MetricRegistry())) {
                StateMachine machine = new StateMachine(state, StateOptions.DEFAULTS);
                long sessionId = FixedLog.applyLevel4(machine, golden);
                state.writeWithoutMerging(machine.freeze(Positions.toMark(Samples.POSITION)));
                state.forEach(StateBase.Table.SESSIONS, (key, value) -> golden.add("session", value));
                assertEquals(2, new StateMachine(state, StateOptions.DEFAULTS).eventPosition(sessionId));
                FixedLog.applyRestoredStats(machine, golden);
            }
        }
        golden.verify();
    }

    @Test
    void theRecordOfZooKeepersFiles() throws Exception {
        Path version2 = Files.createDirectory(dataDir.resolve("version-2"));
        Files.writeString(version2.resolve("snapshot.500000010"), "content");
        Files.createFile(version2.resolve("log.500000011"));
        Files.writeString(version2.resolve("currentEpoch"), "5");
        Path file = Files.createDirectory(dataDir.resolve("lockstep-3")).resolve("ZOOKEEPER-FILES");
        ZooKeeperFilesRecord record = new ZooKeeperFilesRecord(dataDir, dataDir);
        record.update();
        GoldenFile golden = GoldenFile.of("zookeeper-files", 1);
        Files.readAllLines(file).forEach(golden::add);
        golden.verify();
        assertEquals(Optional.of(ZooKeeperFilesRecord.Change.NONE), record.change());

        Files.writeString(file, Files.readString(file).replace("format 1", "format 2"));
        assertEquals(Optional.empty(), record.change());
    }

    /** Older releases ignore these trailing fields, so they are sent at every level. */
    @Test
    void whatServersTellEachOtherAboutDiskSpace() throws Exception {
        GoldenFile golden = GoldenFile.of("disk-space", 5);
        for (DiskLevel level : DiskLevel.values()) {
            JuteWriter out = new JuteWriter();
            level.write(out);
            byte[] bytes = out.toByteArray();
            golden.add(level.name(), bytes);
            assertEquals(level, DiskLevel.read(new JuteReader().wrap(bytes, 0, bytes.length)));
        }
        var header = new StateChunks.Header("disk", 7, 3, Positions.toMark(Samples.POSITION));
        golden.add("state header with its size", header.encode(5_000_000_000L)).verify();
        assertEquals(5_000_000_000L, StateChunks.Header.sizeIn(golden.stored("state header with its size")));
        assertEquals(0, StateChunks.Header.sizeIn(header.encode()));
    }
}
