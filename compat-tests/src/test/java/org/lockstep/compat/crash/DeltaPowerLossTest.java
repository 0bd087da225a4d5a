package org.lockstep.compat.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.StorageOptions;
import org.lockstep.state.AclList;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.store.common.Store;
import org.lockstep.store.legacy.SmallDeltas;

/**
 * Power fails while checkpoints append and merge deltas, and write large values ahead. Every image holds exactly
 * the last checkpoint or the next.
 */
@Tag("slow")
class DeltaPowerLossTest {
    private static final int IMAGES = Integer.getInteger("lockstep.crash.images", 60);
    private static final long SEED = Long.getLong("lockstep.crash.seed", 1);
    private static final int ZNODES = 1000;
    private static final int CHECKPOINTS = 40;
    private static final StorageOptions OPTIONS = new StorageOptions(64 << 20, 64 << 10, 64 << 20, 0);

    /** The data by path after each checkpoint. */
    private static final List<Map<String, String>> TREES = trees();

    @TempDir
    Path scratch;

    @Test
    void everyImageHoldsOneWholeCheckpoint() throws Exception {
        RecordedSteps.record(scratch, 0, Writer.class).checkImages(SEED, IMAGES, DeltaPowerLossTest::check);
    }

    @Test
    void aSkippedFsyncIsDetected() throws Exception {
        RecordedSteps steps = RecordedSteps.record(scratch, 2, Writer.class);
        assertThrows(Throwable.class, () -> steps.checkImages(SEED, IMAGES, DeltaPowerLossTest::check));
    }

    private static void check(Path image, int done, String description) {
        try (DataDirectory directory = DataDirectory.open(image, OPTIONS);
                Store state = SmallDeltas.open(directory, OPTIONS)) {
            int number = state.mark()[0];
            assertTrue(number == done || number == done + 1, description + ": checkpoint " + number);
            assertEquals(TREES.get(number), contents(state), description);
            if (number < CHECKPOINTS) { // resumes an interrupted merge
                state.write(new Changes(number + 1));
                assertEquals(TREES.get(number + 1), contents(state), description);
            }
            state.check();
        }
    }

    private static Map<String, String> contents(Store state) {
        Map<String, String> tree = new TreeMap<>();
        for (int i = 0; i < ZNODES; i++) {
            Node node = state.find(path(i));
            if (node != null) {
                tree.put(path(i), new String(node.data, UTF_8));
            }
        }
        return tree;
    }

    private static String path(int znode) {
        return "/znode-" + znode;
    }

    /** Small updates, and a few deletions, creations and values too large for a delta. */
    private static List<Map<String, String>> trees() {
        Random random = new Random(1);
        Map<String, String> tree = new TreeMap<>();
        List<Map<String, String>> trees = new ArrayList<>();
        for (int number = 0; number <= CHECKPOINTS; number++) {
            for (int i = 0; i < (number == 0 ? 3 * ZNODES : 100); i++) {
                String path = path(random.nextInt(ZNODES));
                int kind = random.nextInt(20);
                if (kind == 0) {
                    tree.remove(path);
                } else {
                    tree.put(path, number + "/" + i + ".".repeat(kind == 1 ? 3000 : 100));
                }
            }
            for (int i = 0; i < (number % 10 == 5 ? 12 : 0); i++) { // enough for two commits
                tree.put(path(random.nextInt(20)), number + "/" + i + ".".repeat(400_000));
            }
            trees.add(Map.copyOf(tree));
        }
        return trees;
    }

    private record Changes(int number) implements Checkpoint {
        @Override
        public byte[] mark() {
            return new byte[] {(byte) number};
        }

        @Override
        public int nodeCount() {
            return ZNODES;
        }

        @Override
        public void writeTo(Sink sink) {
            for (int i = 0; i < ZNODES; i++) {
                String before = number == 0 ? null : TREES.get(number - 1).get(path(i));
                String after = TREES.get(number).get(path(i));
                if (Objects.equals(before, after)) {
                    continue;
                }
                Node node = after == null
                        ? null
                        : new Node(1, 2, 3, 4, 5, number, 0, 0, 0, 0, AclList.OPEN, after.getBytes(UTF_8));
                if (before != null && before.length() < Node.LARGE_DATA_BYTES && after != null) {
                    sink.update(path(i), node);
                } else {
                    sink.node(path(i), node);
                }
            }
        }
    }

    static final class Writer {
        private Writer() {}

        public static void main(String[] args) {
            try (DataDirectory directory = DataDirectory.open(Path.of(args[0]), OPTIONS)) {
                directory.markFeatureLevel(SharedSettings.LEVEL_REPLICATED);
                try (Store state = SmallDeltas.open(directory, OPTIONS)) {
                    int merges = 0;
                    long deltas = 0;
                    for (int number = 0; number <= CHECKPOINTS; number++) {
                        state.write(new Changes(number));
                        RecordedSteps.reportDone();
                        long now = state.unmergedEntries();
                        merges += now < deltas ? 1 : 0;
                        deltas = now;
                    }
                    assertTrue(merges >= 3, merges + " merges");
                }
            }
        }
    }
}
