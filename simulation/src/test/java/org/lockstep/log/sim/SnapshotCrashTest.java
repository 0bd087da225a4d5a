package org.lockstep.log.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.sim.SourceEdit;

/** After a crash during a snapshot, {@code version-2} has a whole one, and both ZooKeeper and Lockstep start. */
@Tag("slow")
class SnapshotCrashTest {
    private static LongConsumer load(List<SourceEdit> plantedBug) throws Exception {
        Class<?> run = new InstrumentedStorage(plantedBug).loadClass(SnapshotCrashRun.class.getName());
        return (LongConsumer) run.getConstructor().newInstance();
    }

    /** A later snapshot, and one of an earlier history. */
    @ParameterizedTest
    @ValueSource(longs = {5, 2})
    void noCrashLeavesAnUnusableDirectory(long epoch) throws Exception {
        LongConsumer run = load(List.of());
        assertDoesNotThrow(() -> run.accept(epoch));
    }

    @Tag("planted")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            channel.force(true);                                                   | the newest snapshot is not whole
            writeEpochs(abandoned.isEmpty() ? zxid : abandoned.getFirst().zxid()); | ZooKeeper refuses the epochs
            record.beginChange();                                                  | refuses its own snapshot
            """)
    void aStepThatIsLeftOutIsMissed(String step, String symptom) throws Exception {
        LongConsumer run = load(List.of(PlantedStorageFault.edit("zkfiles/SnapshotDirectory", step, "")));
        RuntimeException failure = assertThrows(RuntimeException.class, () -> run.accept(5));
        assertTrue(failure.toString().contains(symptom), failure::toString);
    }
}
