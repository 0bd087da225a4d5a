package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RecordTooLargeException;

/** {@code getAllChildrenNumber} of trees that are large, or change while they are counted. */
class SubtreeCountTest {
    private static final byte[] TOP = Rig.body(out -> out.writeString("/t"));
    private static final String LONG_NAME = "n".repeat(1_000_000);

    private final TreeSet<String> znodes = new TreeSet<>();
    private Rig rig = new Rig();
    private Random random;
    private Checkpoint frozen;
    private boolean isWritten;

    @Tag("slow")
    @Tag("release")
    @Test
    void thePathsOfAllParentsNeedNotFitInTheHeap() {
        rig.made("/t", 0);
        createParents(34);
        assertEquals(68, rig.countBelow("/t"));
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aCountThatIsOverrunByNewParentsFailsOnce() {
        rig.made("/t", 0);
        Preparation preparation = prepare();
        assertFalse(preparation.goOn(steps -> true));
        createParents(34);
        assertTrue(preparation.goOn(Turn.ENDLESS));
        assertThrows(RecordTooLargeException.class, () -> rig.countBelow("/t"));
        assertEquals(68, rig.countBelow("/t"));
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void itIsExactAmidWritesRollbacksAndCheckpoints() {
        for (int seed = 0; seed < 25; seed++) {
            rig = new Rig();
            random = new Random(seed);
            frozen = null;
            znodes.clear();
            rig.made("/t", 0);
            for (int i = 0; i < 400; i++) {
                change();
            }
            Preparation preparation = prepare();
            while (!preparation.goOn(steps -> random.nextInt(4) == 0)) {
                change();
                change();
            }
            long scans = rig.base.scans;
            assertEquals(znodes.size(), rig.countBelow("/t"), "seed " + seed);
            assertEquals(scans, rig.base.scans, "the read has counted again");
        }
    }

    private Preparation prepare() {
        return rig.machine.prepare(OpCode.GET_ALL_CHILDREN_NUMBER, Identities.NONE, TOP);
    }

    private void createParents(int count) {
        for (int i = 0; i < count; i++) {
            rig.made("/t/" + LONG_NAME + i, 0);
            rig.made("/t/" + LONG_NAME + i + "/leaf", 0);
        }
    }

    private void change() {
        String path = randomPath();
        switch (random.nextInt(12)) {
            case 0, 1 -> deleteAll(path);
            case 2 -> deleteAndRollBack(path);
            case 3 -> goOnWithCheckpoint();
            default -> createWithParents(path);
        }
    }

    /** Some names are long enough to fill a batch, and some are prefixes of others. */
    private String randomPath() {
        StringBuilder path = new StringBuilder("/t");
        for (int level = 0, depth = 1 + random.nextInt(4); level < depth; level++) {
            int number = random.nextInt(level == 0 ? 30 : 4);
            path.append('/').append("a".repeat(number % 3 == 0 ? 2000 + number : number));
        }
        return path.toString();
    }

    private void createWithParents(String path) {
        if (!path.equals("/t") && znodes.add(path)) {
            createWithParents(path.substring(0, path.lastIndexOf('/')));
            assertEquals(ErrorCode.OK, rig.create(path, ""));
        }
    }

    private List<String> childrenFirst(String top) {
        return znodes.descendingSet().stream()
                .filter(path -> path.equals(top) || path.startsWith(top + "/"))
                .toList();
    }

    private void deleteAll(String top) {
        for (String path : childrenFirst(top)) {
            assertEquals(ErrorCode.OK, rig.delete(path, -1));
            znodes.remove(path);
        }
    }

    private void deleteAndRollBack(String top) {
        rig.apply(OpCode.MULTI, Rig.body(out -> {
            childrenFirst(top).forEach(path -> writeDelete(out, path));
            writeDelete(out, "/missing");
            Rig.writeMultiHeader(out, -1, true, -1);
        }));
    }

    private static void writeDelete(JuteWriter out, String path) {
        Rig.writeMultiHeader(out, OpCode.DELETE, false, -1);
        out.writeString(path).writeInt(-1);
    }

    private void goOnWithCheckpoint() {
        if (frozen == null) {
            frozen = rig.machine.freeze(Rig.bytes("mark"));
            isWritten = false;
        } else if (!isWritten) {
            frozen.writeTo(rig.base);
            isWritten = true;
        } else {
            rig.machine.checkpointDone(frozen);
            frozen = null;
        }
    }
}
