package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.state.StateOptions;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.watches.Watches;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Holds what the memory limits charge against the heap that is really in use. */
@Tag("slow")
@Isolated
class HeapEstimatesTest {
    private static final int ZNODES = 30_000;
    private static final double TOLERANCE = 0.12;

    private final Watches watches = new Watches(new AccessControl());

    @Tag("release")
    @ParameterizedTest
    @CsvSource({
        "data, 1, 100000, /a",
        "data, 1, 100000, /服务/实例/服务/实例",
        "data, 2, 50000, /services/payments/instances",
        "data, 500, 1000, /services/payments/instances",
        "child, 380, 1000, /a",
        "persistent, 1, 50000, /services/payments/instances",
        "recursive, 1, 50000, /services/payments/instances",
        "recursive, 100, 3000, /a"
    })
    void watches(String kind, int clientCount, int paths, String parent) {
        List<Recorder> clients =
                Stream.generate(Recorder::new).limit(clientCount).toList();
        long before = liveBytes();
        for (Recorder client : clients) {
            for (int i = 0; i < paths; i++) {
                assertTrue(watch(kind, parent + "/" + i, client));
            }
        }
        long charged = watches.bytes();
        assertEquals(liveBytes() - before, charged, charged * TOLERANCE);

        clients.forEach(watches::removeAll);
        watches.dropLeft(Turn.ENDLESS);
        assertEquals(0, liveBytes() - before, charged * TOLERANCE);
        assertEquals(0, watches.bytes());
    }

    private boolean watch(String kind, String path, Recorder client) {
        return switch (kind) {
            case "data" -> watches.addData(path, client);
            case "child" -> watches.addChild(path, client);
            case "persistent" -> watches.addPersistent(path, client);
            default -> watches.addRecursive(path, client);
        };
    }

    /** After a restart, these paths are all that the heap holds of the tree. */
    @Tag("release")
    @ParameterizedTest
    @ValueSource(strings = {"ephemeral", "container", "quota"})
    void keptPaths(String kind) {
        Rig rig = new Rig();
        for (int i = 0; i < ZNODES; i++) {
            String path = "/an-instance-of-a-service-" + i;
            switch (kind) {
                case "ephemeral" -> rig.made(path, Rig.EPHEMERAL);
                case "container" ->
                    rig.apply(OpCode.CREATE_CONTAINER, Rig.createBody(path, "", Rig.OPEN, CreateFlags.CONTAINER));
                default -> rig.made(rig.made(NodeStore.QUOTA_ROOT + path, 0) + NodeStore.LIMITS_NAME, 0);
            }
        }
        rig.checkpoint();
        long before = liveBytes();
        StateMachine restarted = new StateMachine(rig.base, StateOptions.DEFAULTS);
        long used = liveBytes() - before;
        assertEquals(used, restarted.ephemeralBytes(), used * TOLERANCE);
        assertEquals(rig.machine.ephemeralBytes(), restarted.ephemeralBytes());
    }

    @Test
    void changesAndTheCacheWhichGivesWayToWatches() {
        Rig writer = new Rig();
        String data = "x".repeat(200);
        long before = liveBytes();
        IntStream.range(0, ZNODES).forEach(i -> writer.create("/n" + i, data));
        long changed = liveBytes() - before;
        long checkpointBytes = 80L * ZNODES; // an allowance for the copies that writing them will need
        assertEquals(changed + checkpointBytes, writer.machine.changedBytes(), changed * TOLERANCE);
        writer.checkpoint();

        before = liveBytes();
        Rig rig = new Rig(writer.base, new StateMachine(writer.base, new StateOptions(false, false, false, 8 << 20)));
        IntStream.range(0, ZNODES).forEach(i -> rig.data("/n" + i));
        long cached = liveBytes() - before;
        assertEquals(cached, rig.machine.cacheBytes(), cached * TOLERANCE);

        rig.machine.lendCacheAbove(0);
        Recorder client = new Recorder();
        for (int i = 0; rig.machine.watchBytes() < cached / 2; i++) {
            rig.read(OpCode.EXISTS, "/missing" + i, client);
        }
        IntStream.range(0, ZNODES).forEach(i -> assertEquals(data, rig.data("/n" + i)));
        assertEquals(cached, liveBytes() - before, cached * TOLERANCE);
        Reference.reachabilityFence(List.of(writer, rig));
    }

    @Test
    void aStreamedListingWhoseChildrenChange() throws Exception {
        Rig rig = new Rig();
        rig.made("/p", 0);
        IntStream.range(0, ZNODES).forEach(i -> rig.made("/p/" + i, 0));
        LargeReplies large = new LargeReplies(0, Integer.MAX_VALUE);
        JuteReader request =
                new JuteReader(Rig.body(body -> body.writeString("/p").writeBoolean(false)));
        JuteWriter out = new JuteWriter();
        rig.machine.read(OpCode.GET_CHILDREN, Rig.SESSION, Identities.NONE, request, null, out, large);
        List<StreamedReply> open = new ArrayList<>(List.of(large.take(out)));
        IntStream.range(0, ZNODES).forEach(i -> rig.made("/p/an-instance-of-a-service-" + i, 0));

        long charged = large.heapBytes();
        long before = liveBytes();
        open.remove(0).close();
        // A name is charged as in a cached listing, which also holds its encoded form.
        assertEquals(before - liveBytes(), charged, charged * 0.25);
        Reference.reachabilityFence(rig);
    }

    /** The serial collector leaves some garbage in place, except in every fourth collection. */
    private static long liveBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryPoolMXBeans().stream()
                            .filter(pool -> pool.getType() == MemoryType.HEAP)
                            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                            .sum());
        }
        return least;
    }
}
