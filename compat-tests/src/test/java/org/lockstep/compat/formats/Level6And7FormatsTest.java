package org.lockstep.compat.formats;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;

/** The views and the directory marks of feature levels 6 and 7, which add no other record. */
class Level6And7FormatsTest {
    private static ViewRecord viewAt(int level) {
        return new ViewRecord(
                8,
                Samples.ENSEMBLE,
                Samples.MEMBERS,
                Samples.VOTERS,
                ViewRecord.Origin.SURVIVORS,
                Samples.SECOND,
                Samples.TRIM,
                Samples.ROSTER,
                SharedSettings.of(level, FsyncPolicy.DURABLE));
    }

    @ParameterizedTest
    @CsvSource({"6, lockstep-8", "7, lockstep-9"})
    void records(int level, String mark, @TempDir Path dataDir) throws Exception {
        GoldenFile golden = GoldenFile.of("feature-level", level);
        PeerFormatsTest.add(golden, "view", viewAt(level));
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            directory.markFeatureLevel(level);
        }
        golden.add(mark);
        Files.readAllLines(dataDir.resolve(mark)).forEach(golden::add);
        golden.verify();
    }
}
