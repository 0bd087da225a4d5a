package org.lockstep.state.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.state.requests.Rig;
import org.lockstep.wire.ErrorCode;

/** A new quota cannot give up its count, so the walk must fit in the heap whatever shape the tree has. */
class SubtreeTest {
    private static final int DEPTH = 600;
    private static final int BATCH_BYTES = 256;

    private final Rig rig = new Rig();
    private final List<String> created = new ArrayList<>();

    /** At each level, two parents wait in the batch, and the listing stops before a long name. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void theNamesThatItKeepsDoNotGrowWithTheDepth(String deepChild) {
        String path = "/t";
        create(path);
        for (int depth = 0; depth < DEPTH; depth++) {
            for (String parent : List.of("/a", "/b", "/c")) {
                create(path + parent);
                create(path + parent + "/x");
            }
            create(path + "/d" + "n".repeat(1000));
            path += "/" + deepChild;
        }
        rig.checkpoint();

        List<String> visited = new ArrayList<>();
        Subtree walk =
                new Subtree(new Overlay(rig.base, 1 << 20), "/t", BATCH_BYTES, (each, node) -> visited.add(each));
        long mostBytes = 0;
        while (!walk.goOn(steps -> true)) {
            mostBytes = Math.max(mostBytes, walk.costBytes());
        }

        assertTrue(mostBytes < 270 * BATCH_BYTES, mostBytes + " bytes");
        assertEquals(0, walk.costBytes());
        assertEquals(
                created.stream().sorted().toList(), visited.stream().sorted().toList());
    }

    private void create(String path) {
        assertEquals(ErrorCode.OK, rig.create(path, ""));
        created.add(path);
    }
}
