package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Fetches;
import org.lockstep.state.MapBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.KeeperRequests.Part;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Paths;

/** A plan names all that its request then reads from the base. */
class FetchPlanTest {
    /** Notes what is fetched, and what is read without that. */
    private static final class Cache implements Fetches {
        final Set<String> znodes = new HashSet<>();
        final Set<String> listings = new HashSet<>();
        final Set<String> subtrees = new HashSet<>();
        final List<String> misses = new ArrayList<>();

        Cache(MapBase base) {
            base.fetches = this;
            base.onFind = path -> read(path, znodes.contains(path) || znodes.contains(lastInSequence(path)));
            base.onScan = path -> read(path, listings.contains(path));
        }

        private static String lastInSequence(String path) {
            return path.replaceFirst("\\d{10}$", "9999999999");
        }

        private void read(String path, boolean wasFetched) {
            if (!wasFetched && subtrees.stream().noneMatch(top -> (path + "/").startsWith(top + "/"))) {
                misses.add(path);
            }
        }

        void fetch(FetchPlan plan) {
            while (!plan.isDone()) {
                plan.step(Runnable::run);
            }
        }

        @Override
        public Runnable ofZnode(String path) {
            return () -> znodes.add(path);
        }

        @Override
        public Runnable ofChildren(String path) {
            return () -> {
                znodes.add(path);
                listings.add(path);
            };
        }

        @Override
        public Runnable ofSubtree(String path, int maxDescendants) {
            return () -> subtrees.add(path);
        }
    }

    /** The same state in a process that has only the system's znodes on its heap. */
    private static Rig restart(Rig rig, StateOptions options) {
        rig.checkpoint();
        MapBase base = rig.base.copy();
        StateMachine machine = new StateMachine(base, options);
        machine.useOptions(rig.machine.featureLevel(), options);
        return new Rig(base, machine);
    }

    private static byte[] slotOf(int opcode, long sessionId, byte[] body) {
        BatchWriter batch = new BatchWriter();
        batch.begin(0);
        batch.add(opcode, sessionId, 0, 0, Identities.NONE.encoded(), body, 0, body.length);
        return batch.toByteArray();
    }

    @Test
    void randomWritesReadOnlyWhatWasFetched() {
        StateOptions options = new StateOptions(false, true, true, 1 << 20);
        RandomCommands.forSeeds(5, seed -> {
            Rig rig = new Rig(options);
            long finds = 0;
            for (RandomCommands.Cmd command : new RandomCommands(seed).program(300)) {
                rig = restart(rig, options);
                Cache cache = new Cache(rig.base);
                cache.fetch(rig.machine
                        .newFetchPlan()
                        .ofSlot(slotOf(command.opcode(), command.sessionId(), command.body())));
                long before = rig.base.finds;
                RandomCommands.apply(rig, command);
                finds += rig.base.finds - before;
                assertEquals(List.of(), cache.misses, "seed " + seed + ", opcode " + command.opcode());
            }
            assertTrue(finds > 100, finds + " znodes were read");
        });
    }

    private static Rig smallTree() {
        Rig rig = KeeperRequests.newRig(1 << 20);
        for (String path : List.of("/a", "/a/b", "/a/b/c", "/d", "/e")) {
            assertEquals(ErrorCode.OK, rig.create(path, "data"));
        }
        return restart(rig, KeeperRequests.options(true, 1 << 20));
    }

    @Test
    void soDoesARecursiveRemoval() {
        Rig rig = smallTree();
        rig.set("/e", "the first write also looks for /keeper", -1);
        Cache cache = new Cache(rig.base);
        Part removal = KeeperRequests.remove("/a/b", 10);

        cache.fetch(rig.machine.newFetchPlan().ofSlot(slotOf(removal.opcode(), Rig.SESSION, removal.body())));

        assertEquals(ErrorCode.OK, KeeperRequests.apply(rig, removal));
        assertEquals(List.of(), cache.misses);
    }

    @Test
    void soDoReadsAndRestoredWatches() {
        byte[] watches = Rig.body(out -> out.writeLong(0)
                .writeStrings(List.of("/a", "/d"))
                .writeStrings(List.of())
                .writeStrings(List.of("/e")));
        List<Part> reads = List.of(
                KeeperRequests.read(OpCode.GET_DATA, "/a/b", true),
                KeeperRequests.read(OpCode.EXISTS, "/missing", true),
                KeeperRequests.read(OpCode.GET_CHILDREN2, "/a", false),
                new Part(OpCode.GET_ACL, Rig.body(out -> out.writeString("/d"))),
                new Part(OpCode.GET_ALL_CHILDREN_NUMBER, Rig.body(out -> out.writeString("/a"))),
                new Part(OpCode.SET_WATCHES, watches),
                new Part(
                        OpCode.MULTI_READ,
                        KeeperRequests.multi(List.of(
                                        KeeperRequests.read(OpCode.GET_DATA, "/d", false),
                                        KeeperRequests.read(OpCode.GET_CHILDREN, "/a/b", false)))
                                .body()));
        for (Part read : reads) {
            Rig rig = smallTree();
            Cache cache = new Cache(rig.base);
            cache.fetch(rig.machine.newFetchPlan().ofRead(read.opcode(), read.body(), 0, read.body().length));
            long before = rig.base.finds;
            if (read.opcode() == OpCode.GET_ALL_CHILDREN_NUMBER) {
                rig.machine
                        .prepare(read.opcode(), Identities.NONE, read.body())
                        .fetchForCount()
                        .run();
            }

            rig.read(read.opcode(), read.body(), new Recorder());

            assertTrue(rig.base.finds > before, "opcode " + read.opcode());
            assertEquals(List.of(), cache.misses, "opcode " + read.opcode());
        }
    }

    @Test
    void soDoesTheSearchForExpiredContainers() {
        Rig writer = smallTree();
        writer.apply(OpCode.CREATE_CONTAINER, Rig.createBody("/box", "", Rig.OPEN, CreateFlags.CONTAINER));
        Rig rig = restart(writer, StateOptions.DEFAULTS);
        Cache cache = new Cache(rig.base);

        cache.fetch(rig.machine.planReaping());
        rig.machine.reapCandidates(0, 0, 10, (path, guard) -> {});

        assertEquals(Set.of("/box"), cache.znodes);
        assertEquals(List.of(), cache.misses);
    }

    @Test
    void whatIsOnTheHeapIsNotFetched() {
        Rig rig = smallTree();
        rig.children("/a");
        Cache cache = new Cache(rig.base);
        byte[] body = KeeperRequests.read(OpCode.GET_CHILDREN, "/a", false).body();

        cache.fetch(rig.machine.newFetchPlan().ofRead(OpCode.GET_CHILDREN, body, 0, body.length));

        assertEquals(Set.of(), cache.znodes);
    }

    @Test
    void watchesOnCachedZnodesNeedNoDisk() {
        StateOptions options = KeeperRequests.options(true, 64 << 10);
        Rig writer = new Rig(options);
        List<String> paths = IntStream.range(0, 200).mapToObj(i -> "/n" + i).toList();
        paths.forEach(path -> writer.create(path, "data"));
        Rig rig = restart(writer, options);
        for (String path : paths) {
            rig.read(
                    OpCode.GET_DATA,
                    KeeperRequests.read(OpCode.GET_DATA, path, false).body(),
                    new Recorder());
        }
        assertTrue(rig.machine.wantsPrefetch(), "some are cached in encoded form");

        Cache cache = new Cache(rig.base);
        byte[] watches =
                Rig.body(out -> out.writeLong(0).writeStrings(paths).writeInt(0).writeInt(0));
        cache.fetch(rig.machine.newFetchPlan().ofRead(OpCode.SET_WATCHES, watches, 0, watches.length));
        rig.read(OpCode.SET_WATCHES, watches, new Recorder());
        assertEquals(List.of(), cache.misses);
    }

    @Test
    void aPlanOfDamagedRecordsEndsAndNamesOnlyValidPaths() {
        Rig rig = smallTree();
        Cache cache = new Cache(rig.base);
        Random random = new Random(1);
        List<Integer> reads = List.of(OpCode.GET_DATA, OpCode.FILTERED_LIST, OpCode.MULTI_READ, OpCode.SET_WATCHES2);
        for (RandomCommands.Cmd command : new RandomCommands(1).program(5000)) {
            byte[] slot = slotOf(command.opcode(), command.sessionId(), command.body());
            slot[random.nextInt(slot.length)] = (byte) random.nextInt();
            cache.fetch(rig.machine.newFetchPlan().ofSlot(slot));
            int start = random.nextInt(slot.length);
            int opcode = reads.get(random.nextInt(reads.size()));
            cache.fetch(rig.machine.newFetchPlan().ofRead(opcode, slot, start, slot.length - start));
        }
        assertFalse(cache.znodes.isEmpty());
        cache.znodes.forEach(path -> assertTrue(Paths.isValid(path), path));
    }
}
