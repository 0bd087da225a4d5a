package org.lockstep.ensemble.sim;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.ensemble.tcp.DamagedLink;

/** {@link DamagedLink} finds bugs in the reader of frames. */
@Tag("slow")
@Tag("planted")
class PlantedLinkBugTest {
    private static final int SEEDS = 40;
    private static final int PATIENCE_BEATS = 600;

    @ParameterizedTest
    @CsvSource({
        "return found;, return false;, the link stays stuck",
        "silentNanos > limitNanos, false, a stream stays stuck",
        "(int) crc.getValue() != expected, false, a wrong frame is accepted"
    })
    void isFound(String original, String replacement, String violation) {
        SourceEdit bug =
                new SourceEdit(SourceEdit.sourcesOf("ensemble").resolve("tcp/FrameReader.java"), original, replacement);
        new PlantedCore(List.of(bug)).assertFinds(violation, SEEDS, seed -> DamagedLink.run(seed, PATIENCE_BEATS));
    }
}
