package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.state.InconsistentStateException;
import org.lockstep.state.MapBase;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** No request keeps the stored data or ACLs of all the znodes that it touches on the heap. */
class TouchedDataTest {
    private static final int ZNODES = 200;
    private static final int VALUE_BYTES = 10_000;
    private static final int CACHED_VALUES = 24;
    private static final StateOptions SMALL_CACHE = new StateOptions(false, true, true, CACHED_VALUES * VALUE_BYTES);
    private static final StateOptions LARGE_CACHE = new StateOptions(false, true, true, 1L << 30);
    private static final Identities ALICE = new Identities(List.of(new Id("digest", RandomCommands.ALICE)));
    private static final int EPHEMERAL = 1;

    /** Each has a fixture of {@link #ZNODES} znodes with large data and a large ACL. */
    enum Scenario {
        MULTI_DELETE(rig -> multi(rig, OpCode.DELETE, TouchedDataTest::anyVersion)),
        MULTI_CHECK(rig -> multi(rig, OpCode.CHECK, TouchedDataTest::anyVersion)),
        MULTI_SET(rig -> multi(
                rig,
                OpCode.SET_DATA,
                (path, out) -> out.writeString(path).writeString("new").writeInt(-1))),
        MULTI_CREATE_BELOW(rig -> multi(
                rig,
                OpCode.CREATE,
                (path, out) -> out.writeString(path + "/child")
                        .writeString("")
                        .writeAcls(Rig.OPEN)
                        .writeInt(0))),
        ROLLBACK(TouchedDataTest::failingMulti),
        DELETE(rig -> each(path -> assertEquals(ErrorCode.OK, rig.delete(path, -1)))),
        SET_ACL(rig -> each(path -> assertEquals(ErrorCode.OK, rig.setAcl(path, Rig.OPEN, -1)))),
        READ_THEN_CREATE_BELOW(rig -> each(path -> {
            rig.data(path);
            rig.made(path + "/child", 0);
        })),
        MULTI_READ_CHILDREN(rig -> {
            byte[] body = parts(
                    OpCode.GET_CHILDREN, (path, out) -> out.writeString(path).writeBoolean(false));
            assertEquals(ErrorCode.OK, rig.read(OpCode.MULTI_READ, body, null).err());
        }),
        CLOSE_WITH_LARGE_EPHEMERALS(EPHEMERAL, rig -> {}, TouchedDataTest::close),
        CLOSE_BELOW_LARGE_PARENTS(0, TouchedDataTest::addEphemeralChildren, TouchedDataTest::close),
        REAP(CreateFlags.CONTAINER, rig -> {}, TouchedDataTest::reap),
        NEW_QUOTA(rig -> {
            rig.made("/zookeeper/quota/top", 0);
            rig.made("/zookeeper/quota/top/zookeeper_stats", 0);
        });

        private final int flags;
        private final Consumer<Rig> setUp;
        private final Consumer<Rig> action;

        Scenario(Consumer<Rig> action) {
            this(0, rig -> {}, action);
        }

        Scenario(int flags, Consumer<Rig> setUp, Consumer<Rig> action) {
            this.flags = flags;
            this.setUp = setUp;
            this.action = action;
        }
    }

    /** Counts how many of the large values that it has handed out are still reachable. */
    private static final class WatchedBase implements StateBase {
        private final MapBase base;
        private final List<WeakReference<Object>> values = new ArrayList<>();
        private int finds;
        private long maxReachable;

        WatchedBase(MapBase base) {
            this.base = base;
        }

        @Override
        public Node find(String path) {
            Node node = base.find(path);
            if (node != null && node.data.length >= VALUE_BYTES) {
                values.add(new WeakReference<>(node.data));
                values.add(new WeakReference<>(node.acl));
                if (++finds % ZNODES == 0) {
                    measure();
                }
            }
            return node;
        }

        void measure() {
            System.gc();
            values.removeIf(value -> value.get() == null);
            maxReachable = Math.max(maxReachable, values.size());
        }

        @Override
        public void forEachChild(String path, Consumer<String> visitor) {
            base.forEachChild(path, visitor);
        }

        @Override
        public void forEach(Table table, EntryVisitor visitor) {
            base.forEach(table, visitor);
        }

        @Override
        public byte[] contentDigest() {
            return base.contentDigest();
        }
    }

    @Tag("slow")
    @Tag("release")
    @ParameterizedTest
    @EnumSource
    void theHeapStaysWithinTheCacheAndResultsAreTheSame(Scenario scenario) {
        MapBase stored = fixture(scenario);
        Rig roomy = asAlice(new Rig(stored.copy(), LARGE_CACHE));
        WatchedBase watched = new WatchedBase(stored);
        Rig tight = asAlice(new Rig(stored, new StateMachine(watched, SMALL_CACHE)));
        tight.turn = steps -> true;

        assertEquals(run(scenario, roomy), run(scenario, tight));
        watched.measure();
        tight.checkpoint();
        assertTrue(watched.maxReachable <= CACHED_VALUES, watched.maxReachable + " values were on the heap");

        String expected = roomy.dump();
        assertEquals(expected, new Rig(stored, SMALL_CACHE).dump());
        assertEquals(0, stored.checkContent().correction());
    }

    @Test
    void aRollbackLeavesUnloadedZnodesOutOfTheCheckpoint() {
        Rig rig = asAlice(new Rig(fixture(Scenario.ROLLBACK), SMALL_CACHE));
        failingMulti(rig);
        MapBase written = new MapBase();
        rig.machine.freeze(new byte[1]).writeTo(written);
        assertTrue(written.nodeCount() <= CACHED_VALUES, written.nodeCount() + " znodes were written");
    }

    @Test
    void anUnloadedZnodeReturnsToTheHeapWhenItIsRead() {
        Rig rig = asAlice(new Rig(fixture(Scenario.MULTI_CREATE_BELOW), SMALL_CACHE));
        Scenario.MULTI_CREATE_BELOW.action.accept(rig);
        rig.machine.freeze(new byte[1]);
        rig.data(path(ZNODES - 1));
        long finds = rig.base.finds;
        rig.data(path(ZNODES - 1));
        assertEquals(finds, rig.base.finds);
    }

    @Test
    void aCheckpointFailsIfUnloadedDataHasGone() {
        Rig rig = asAlice(new Rig(fixture(Scenario.SET_ACL), SMALL_CACHE));
        Scenario.SET_ACL.action.accept(rig);
        rig.base.node(path(ZNODES - 1), null);
        assertThrows(InconsistentStateException.class, rig::checkpoint);
        assertEquals(1, rig.base.suspicions);
    }

    /** Returns the last reply, and the events of a watcher that may read the znodes and of one that may not. */
    private static List<Object> run(Scenario scenario, Rig rig) {
        List<Recorder> watchers = List.of(new Recorder(Rig.SESSION, ALICE), new Recorder());
        byte[] recursive = Rig.body(out -> out.writeString("/top").writeInt(1));
        watchers.forEach(watcher -> rig.read(OpCode.ADD_WATCH, recursive, watcher));
        scenario.action.accept(rig);
        return List.of(
                Arrays.toString(rig.reply.body.toByteArray()),
                watchers.stream().map(Recorder::take).toList());
    }

    private static MapBase fixture(Scenario scenario) {
        Rig rig = asAlice(new Rig(LARGE_CACHE));
        rig.made("/top", 0);
        int opcode = scenario.flags == CreateFlags.CONTAINER ? OpCode.CREATE_CONTAINER : OpCode.CREATE;
        each(path -> {
            String text = path.replace('/', '.') + "x".repeat(VALUE_BYTES);
            List<Acl> acl = List.of(
                    new Acl(Perms.ALL, ALICE.ids().get(0)),
                    new Acl(Perms.READ, new Id("digest", text.substring(0, VALUE_BYTES / 3) + ":hash")));
            assertEquals(ErrorCode.OK, rig.apply(opcode, Rig.createBody(path, text, acl, scenario.flags)));
        });
        scenario.setUp.accept(rig);
        rig.checkpoint();
        return rig.base;
    }

    private static Rig asAlice(Rig rig) {
        rig.identities = ALICE;
        return rig;
    }

    private static String path(int index) {
        return "/top/" + index;
    }

    private static void each(Consumer<String> action) {
        IntStream.range(0, ZNODES).mapToObj(TouchedDataTest::path).forEach(action);
    }

    private static void anyVersion(String path, JuteWriter out) {
        out.writeString(path).writeInt(-1);
    }

    private static byte[] parts(int opcode, BiConsumer<String, JuteWriter> part) {
        return Rig.body(out -> {
            each(path -> {
                MultiWrites.writeHeader(out, opcode, false, -1);
                part.accept(path, out);
            });
            MultiWrites.writeHeader(out, -1, true, -1);
        });
    }

    /** Returns the type of the first result. */
    private static int tryMulti(Rig rig, int opcode, BiConsumer<String, JuteWriter> part) {
        assertEquals(ErrorCode.OK, rig.apply(OpCode.MULTI, parts(opcode, part)));
        return rig.replyReader(in -> in.readInt());
    }

    private static void multi(Rig rig, int opcode, BiConsumer<String, JuteWriter> part) {
        assertEquals(opcode, tryMulti(rig, opcode, part));
    }

    private static void failingMulti(Rig rig) {
        String last = path(ZNODES - 1);
        assertEquals(
                -1, tryMulti(rig, OpCode.DELETE, (path, out) -> anyVersion(path.equals(last) ? "/none" : path, out)));
    }

    private static void addEphemeralChildren(Rig rig) {
        each(path -> {
            rig.made(path + "/a", EPHEMERAL);
            rig.made(path + "/b", EPHEMERAL);
        });
    }

    private static void close(Rig rig) {
        assertEquals(ErrorCode.OK, rig.closeSession(Rig.SESSION));
    }

    private static void reap(Rig rig) {
        each(path -> {
            long pzxid = rig.stat(path).pzxid();
            assertEquals(
                    ErrorCode.OK,
                    rig.apply(
                            OpCode.REAP_NODE,
                            Rig.body(out -> out.writeString(path).writeLong(pzxid))));
        });
    }
}
