package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.state.CpuTime;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.collections.PathPrefixes;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.OpCode;

/**
 * Requests that a client has made up so that they take long: the time must not grow with the square of their size. The limits are
 * hundreds of times what is needed, and a fraction of what the square would take.
 */
@Tag("slow")
class CostTest {
    private static final int SECONDS_MAX = 20;
    private static final int DEPTH = 5_000;

    private final Rig rig = new Rig();

    private static byte[] multi(int count, int type, byte[] record) {
        return Rig.body(out -> {
            for (int i = 0; i < count; i++) {
                MultiWrites.writeHeader(out, type, false, -1);
                out.writeRaw(record, 0, record.length);
            }
            MultiWrites.writeHeader(out, -1, true, -1);
        });
    }

    /** Different texts of 2 * bits characters with one hash. */
    private static String colliding(int number, int bits) {
        StringBuilder text = new StringBuilder();
        for (int bit = 0; bit < bits; bit++) {
            text.append((number >> bit & 1) == 0 ? "Aa" : "BB");
        }
        return text.toString();
    }

    @Test
    void writesDeepDown() throws Exception {
        StringBuilder path = new StringBuilder();
        for (int i = 0; i < DEPTH; i++) {
            assertEquals(ErrorCode.OK, rig.create(path.append("/x").toString(), ""));
        }
        rig.create("/zookeeper/quota/y", "");
        rig.create("/zookeeper/quota/y/zookeeper_limits", "count=1,bytes=-1");
        Recorder recorder = new Recorder();
        assertEquals(0, rig.read(OpCode.ADD_WATCH, Rig.body(out -> out.writeString("/").writeInt(1)), recorder).err());
        byte[] set = Rig.setBody(path.toString(), "new", -1);
        byte[] multi = multi(2_000, OpCode.SET_DATA, set);
        CpuTime.assertWithin(SECONDS_MAX, () -> assertEquals(ErrorCode.OK, rig.apply(OpCode.MULTI, multi)));
    }

    /** Each level is watched, and has a quota's path whose String.hashCode is that of the level. */
    @Tag("release")
    @Test
    void writesDeepDownBelowAsManyWatches() throws Exception {
        Recorder recorder = new Recorder();
        StringBuilder path = new StringBuilder();
        StringBuilder quota = new StringBuilder("/zookeeper/quota");
        for (int i = 0; i < DEPTH; i++) {
            assertEquals(ErrorCode.OK, rig.create(path.append("/Aa").toString(), ""));
            assertEquals(ErrorCode.OK, rig.create(quota.append("/BB").toString(), ""));
            assertEquals(ErrorCode.OK, rig.create(quota + NodeStore.LIMITS_NAME, "count=1,bytes=-1"));
            String level = path.toString();
            assertEquals(0, rig.read(OpCode.ADD_WATCH, Rig.body(out -> out.writeString(level).writeInt(1)), recorder).err());
        }
        recorder.take();
        byte[] multi = multi(1_000, OpCode.SET_DATA, Rig.setBody(path.toString(), "new", -1));
        CpuTime.assertWithin(SECONDS_MAX, () -> assertEquals(ErrorCode.OK, rig.apply(OpCode.MULTI, multi)));
        assertEquals(1_000, recorder.take().size(), "one for each change, whatever the number of watches");
    }

    @Test
    void manyChildrenOfALargeNode() throws Exception {
        rig.create("/large", "x".repeat(8 << 20));
        byte[] child = Rig.createBody("/large/s-", "", Rig.OPEN, CreateFlags.PERSISTENT_SEQUENTIAL);
        byte[] multi = multi(20_000, OpCode.CREATE, child);
        CpuTime.assertWithin(SECONDS_MAX, () -> assertEquals(ErrorCode.OK, rig.apply(OpCode.MULTI, multi)));
        assertEquals(20_000, rig.stat("/large").numChildren());
    }

    @Test
    void aclWithCollidingEntries() throws Exception {
        List<Acl> acl = new ArrayList<>();
        for (int i = 0; i < 1 << 15; i++) {
            acl.add(new Acl(1, new Id("digest", colliding(i, 15) + ":x")));
        }
        CpuTime.assertWithin(SECONDS_MAX, () -> assertEquals(ErrorCode.OK, rig.create("/n", "d", acl, 0)));
    }

    @Test
    void oneLongAclAskedForAgainAndAgain() throws Exception {
        List<Acl> acl = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            acl.add(new Acl(1, new Id("ip", "10.0." + i / 250 + "." + i % 250)));
        }
        acl.add(new Acl(1, new Id("digest", "me:x")));
        rig.create("/n", "d", acl, 0);
        List<Id> ids = new ArrayList<>();
        for (int i = 0; i < 63; i++) {
            ids.add(new Id("digest", i + ":x"));
        }
        ids.add(new Id("digest", "me:x"));
        rig.identities = new Identities(ids);
        byte[] multi = multi(50_000, OpCode.CHECK, Rig.pathVersion("/n", -1));
        CpuTime.assertWithin(SECONDS_MAX, () -> assertEquals(ErrorCode.OK, rig.apply(OpCode.MULTI, multi)));
    }

    @Test
    void writesBelowAQuotaWhoseTextIsLong() throws Exception {
        rig.create("/q", "");
        rig.create("/zookeeper/quota/q", "");
        rig.create("/zookeeper/quota/q/zookeeper_limits", "count=1,bytes=1=" + ";a=1".repeat(200_000));
        rig.create("/zookeeper/quota/q/zookeeper_stats", "");
        byte[] multi = multi(20_000, OpCode.SET_DATA, Rig.setBody("/q", "new", -1));
        CpuTime.assertWithin(SECONDS_MAX, () -> assertEquals(ErrorCode.OK, rig.apply(OpCode.MULTI, multi)));
        assertNull(rig.reply.quotaExcess, "a text that long is no quota");
    }

    @Test
    void prefixesAreFoundAsTheyAre() {
        PathPrefixes<String> prefixes = new PathPrefixes<>();
        for (String path : new String[] {"/a", "/a/b/c", "/a/b/c", "/ax", "/BB/c"}) {
            prefixes.add(path, path);
        }
        assertEquals(List.of("/a/b/c", "/a"), above(prefixes, "/a/b/c/d"));
        assertEquals(List.of("/a"), above(prefixes, "/a/b/c"));
        assertEquals(List.of(), above(prefixes, "/Aa/c/d"), "String.hashCode takes it for /BB/c");
        Set<String> there = new HashSet<>(Set.of("/a", "/BB/c"));
        assertEquals("/a", prefixes.nearestAbove("/a/b/c/d", there::contains));
        assertNull(prefixes.nearestAbove("/Aa/c/d", there::contains));
        prefixes.remove("/a/b/c");
        assertEquals(List.of("/a/b/c", "/a"), above(prefixes, "/a/b/c/d"), "it was added twice");
        prefixes.remove("/a/b/c");
        assertEquals(List.of("/a"), above(prefixes, "/a/b/c/d"));
    }

    private static List<String> above(PathPrefixes<String> prefixes, String path) {
        List<String> found = new ArrayList<>();
        prefixes.above(path, found::add);
        return found;
    }
}
