package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.formats.GoldenFile;
import org.lockstep.compat.formats.Samples;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateOptions;
import org.lockstep.store.StateStore;

/** The files of a continuous backup. In this package because their writers are not public. */
class BackupFormatsTest {
    private static final long TIME_MILLIS = 1_700_000_000_000L;
    private static final StateOptions OPTIONS =
            new StateOptions(true, false, true, false, true, StateOptions.DEFAULTS.cacheBytesMax());

    @Test
    void version2AddsAHeaderToTheLogFile() throws IOException {
        OrderHeader header = new OrderHeader(0xc5, 4096, 0x9_0000_0001L);
        GoldenFile golden = GoldenFile.of("backup", 2).add("log header", header.encode());
        golden.verify();
        assertEquals(header, OrderHeader.decode(golden.stored("log header")));
    }

    @Test
    void version1(@TempDir Path dataDir) throws IOException {
        GoldenFile golden = GoldenFile.of("backup", 1);
        ByteArrayOutputStream stateFile = new ByteArrayOutputStream();
        try (DataDirectory directory = Samples.newDirectory(dataDir);
                StateStore state = Samples.smallState(directory);
                OutgoingState export = Samples.export(state)) {
            KeptState.write(stateFile, new KeptState.Head(TIME_MILLIS, Samples.POSITION, OPTIONS), export);
        }
        golden.add("state", stateFile.toByteArray());
        LogRange range = new LogRange(Samples.POSITION, List.of(Samples.VIEW), List.of(Samples.SLOT));
        golden.add("log segment", new KeptOrder(TIME_MILLIS, 0x8_0000_0004L, 0xd16e57, true, range).encode());
        golden.verify();

        KeptState.Head head = KeptState.read(new ByteArrayInputStream(golden.stored("state")), chunk -> {});
        assertEquals(new KeptState.Head(TIME_MILLIS, Samples.POSITION, OPTIONS), head);
        KeptOrder segment = KeptOrder.read(new DataInputStream(new ByteArrayInputStream(golden.stored("log segment"))));
        assertEquals(0x8_0000_0004L, segment.zxid());
        assertEquals(range.views(), segment.range().views());
        assertArrayEquals(Samples.SLOT.payload(), segment.range().slots().get(0).payload());
    }
}
