package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.StateOptions;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Paths;
import org.lockstep.wire.Perms;

/** Listings and counts that are made in turns, while nodes come and go and checkpoints are written. */
class PreparationTest {
    private static final int NAMES = 1500;
    private static final byte[] PARENT = Rig.body(out -> out.writeString("/p").writeBoolean(false));

    private final TreeSet<String> nodes = new TreeSet<>();
    private Rig rig;
    private Random random;
    private Checkpoint frozen;
    private boolean written;

    private void fill(long seed) {
        rig = new Rig(new StateOptions(false, true, true, 60_000));
        random = new Random(seed);
        frozen = null;
        nodes.clear();
        rig.made("/p", 0);
        rig.made("/pp", 0);
        for (int i = 0; i < 8 * NAMES; i++) {
            change(400);
        }
    }

    private void change(int checkpointOdds) {
        String path = "/p/\u00e4" + random.nextInt(NAMES) + "/x".repeat(random.nextInt(3));
        if (rig.create(path, "") == ErrorCode.OK) {
            nodes.add(path);
        } else if (rig.delete(path, -1) == ErrorCode.OK) {
            nodes.remove(path);
        }
        if (random.nextInt(checkpointOdds) == 0) {
            rig.made("/pp/", 2);
            goOnWithCheckpoint();
        }
    }

    private void goOnWithCheckpoint() {
        if (frozen == null) {
            frozen = rig.machine.freeze(Rig.bytes("mark"));
            written = false;
        } else if (!written) {
            frozen.writeTo(rig.base);
            written = true;
        } else {
            rig.machine.checkpointDone(frozen);
            frozen = null;
        }
    }

    private boolean isLong(int opcode, byte[] record) {
        return rig.machine.needsPreparation(opcode, Identities.NONE, record, 0, record.length);
    }

    private void prepare(int opcode, byte[] record) {
        assertTrue(isLong(opcode, record));
        Preparation preparation = rig.machine.prepare(opcode, Identities.NONE, record);
        int turns = 0;
        int checkpointOdds = 2 + random.nextInt(30);
        for (; !preparation.goOn(steps -> random.nextInt(10) == 0); turns++) {
            change(checkpointOdds);
            change(checkpointOdds);
        }
        assertTrue(turns > 30, "turns: " + turns);
        assertFalse(isLong(opcode, record));
    }

    private void assertFollowsWithoutTheBase(Runnable check) {
        long scans = rig.base.scans;
        for (int i = 0; i < 20; i++) {
            check.run();
            change(5);
        }
        assertEquals(scans, rig.base.scans, "the read did the work again");
    }

    private void assertListed() {
        assertEquals(nodes.stream().filter(path -> !path.endsWith("x")).map(Paths::nameOf).toList(), List.copyOf(rig.children("/p")));
    }

    @Tag("slow")
    @Test
    void aListing() {
        RandomCommands.forSeeds(10, seed -> {
            fill(seed);
            prepare(OpCode.GET_CHILDREN, PARENT);
            assertFollowsWithoutTheBase(this::assertListed);
        });
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aCount() {
        RandomCommands.forSeeds(10, seed -> {
            fill(seed);
            prepare(OpCode.GET_ALL_CHILDREN_NUMBER, PARENT);
            assertFollowsWithoutTheBase(() -> assertEquals(nodes.size(), rig.countBelow("/p")));
        });
    }

    @Test
    void aListingWithinAMultiRead() {
        fill(1);
        prepare(OpCode.MULTI_READ, Rig.body(out -> {
            for (String path : List.of("/missing", "/pp", "/p")) {
                MultiWrites.writeHeader(out, OpCode.GET_CHILDREN, false, -1);
                out.writeString(path).writeBoolean(false);
            }
            MultiWrites.writeHeader(out, -1, true, -1);
        }));
        assertFollowsWithoutTheBase(this::assertListed);
    }

    @Test
    void listingsThatPushEachOtherOutAreNotMadeOverAndOver() {
        rig = new Rig(new StateOptions(false, true, true, 60_000));
        for (String parent : List.of("/0", "/1")) {
            rig.made(parent, 0);
            for (int i = 0; i < 600; i++) {
                rig.made(parent + "/" + "n".repeat(20), 2);
            }
        }
        long before = rig.base.scans;
        assertTrue(rig.machine.prepare(OpCode.MULTI_READ, Identities.NONE, Rig.body(out -> {
            for (int i = 0; i < 200; i++) {
                MultiWrites.writeHeader(out, OpCode.GET_CHILDREN, false, -1);
                out.writeString("/" + i % 2).writeBoolean(false);
            }
            MultiWrites.writeHeader(out, -1, true, -1);
        })).goOn(Turn.ENDLESS));
        assertTrue(rig.base.scans - before < 10, "listings: " + (rig.base.scans - before));
    }

    @Test
    void aListingThatWasPushedOutWhileItWaitedBeginsAgain() {
        fill(1);
        Preparation preparation = rig.machine.prepare(OpCode.GET_CHILDREN, Identities.NONE, PARENT);
        assertFalse(preparation.goOn(steps -> true));
        for (String other : List.of("/q", "/r")) {
            rig.made(other, 0);
            for (int i = 0; i < NAMES; i++) {
                rig.made(other + "/", 2);
            }
            rig.children(other);
        }
        assertTrue(preparation.goOn(Turn.ENDLESS));
        assertFollowsWithoutTheBase(this::assertListed);
    }

    @Test
    void whoMayNotReadCannotTellTheSizeByTheTime() {
        fill(1);
        rig.setAcl("/p", List.of(new Acl(Perms.CREATE, new Id("world", "anyone"))), -1);
        assertFalse(isLong(OpCode.GET_CHILDREN, PARENT));
        assertFalse(isLong(OpCode.GET_ALL_CHILDREN_NUMBER, PARENT));
    }
}
