package org.lockstep.compat.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.lockstep.ensemble.codec.ProtocolVersions.translate;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;

/** The views and the directory mark of feature level 7. */
class Level7FormatsTest {
    private static final ViewRecord VIEW = new ViewRecord(
            8,
            Samples.ENSEMBLE,
            Samples.MEMBERS,
            Samples.VOTERS,
            ViewRecord.Origin.SURVIVORS,
            Samples.SECOND,
            Samples.TRIM,
            Samples.ROSTER,
            SharedSettings.of(7, FsyncPolicy.DURABLE));

    @Test
    void records(@TempDir Path dataDir) throws Exception {
        GoldenFile golden = GoldenFile.of("feature-level", 7);
        PeerFormatsTest.add(golden, "view", VIEW);
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            directory.markFeatureLevel(7);
        }
        golden.add("lockstep-9");
        Files.readAllLines(dataDir.resolve("lockstep-9")).forEach(golden::add);
        golden.verify();
    }

    @Test
    void anOlderPeerReceivesNoViewOfThisLevel() {
        Message decided = new Message.Decided(VIEW);
        assertEquals(decided, translate(decided, 8));
        assertNull(translate(decided, 7));
    }
}
