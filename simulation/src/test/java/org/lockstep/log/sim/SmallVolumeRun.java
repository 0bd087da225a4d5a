package org.lockstep.log.sim;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import org.lockstep.files.VolumeSizes;
import org.lockstep.store.lsm.TableLimits;

/** One seed of {@link DiskSpaceTest} with the default reserve and full-size tables, on a volume of 100 MiB. */
public final class SmallVolumeRun implements LongUnaryOperator {
    private static final VolumeSizes VOLUME = new VolumeSizes(100 << 20, 100 << 20);

    /** What the file system, the log, the event journal and the reserve file leave for znodes. */
    private static final long FREE_BYTES = 58 << 20;

    private static final int ZNODES = 20_000;
    private static final int DATA_BYTES = 200;
    private static final int BATCH = 2000;
    private static final int ALERT_PERCENT = 80;

    private Random random;

    /** Runs the seed, and returns how many znodes have fitted. */
    @Override
    public long applyAsLong(long seed) {
        random = new Random(seed * 0x9e3779b97f4a7c15L);
        return CrashRun.inScratchDirectory(this::run);
    }

    private long run(Path scratch) throws IOException {
        long reserveBytes = VOLUME.scaleReserve(64 << 20);
        TableLimits limits = TableLimits.forHeap(1 << 30);
        try (SmallServer server =
                new SmallServer(random, scratch.resolve("data"), FREE_BYTES, reserveBytes, limits, 5)) {
            for (int written = 0; written < 11 * ZNODES; written += BATCH) {
                Violation.require(!server.measure().isLow(), "a small tree is refused: %s", server.measure());
                writeBatch(server, written % ZNODES, DATA_BYTES);
            }

            int count = ZNODES;
            int lastPercent = 0;
            for (; !server.settle().isLow(); count += BATCH) {
                lastPercent = VOLUME.usedPercent(server.measure());
                writeBatch(server, count, DATA_BYTES);
            }
            Violation.require(lastPercent > ALERT_PERCENT, "no alert precedes the refusal: %d%%", lastPercent);

            for (int first = count / 2; first + BATCH <= count; first += BATCH) {
                writeBatch(server, first, null);
            }
            Violation.require(!server.settle().isLow(), "deleting does not let creates resume: %s", server.measure());
            return count;
        }
    }

    /** @param dataBytes null deletes the znodes */
    private void writeBatch(SmallServer server, int first, Integer dataBytes) {
        Map<String, Integer> changes = new HashMap<>();
        for (int i = first; i < first + BATCH; i++) {
            changes.put("/n" + i, dataBytes);
        }
        server.write(changes);
        server.merge(4 + random.nextInt(8));
    }
}
