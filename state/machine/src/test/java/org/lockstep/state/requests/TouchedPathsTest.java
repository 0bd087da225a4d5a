package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.state.MapBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.requests.RandomCommands.Cmd;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

class TouchedPathsTest {
    private final TouchedPaths paths = new TouchedPaths();

    /** What was told. */
    private static final class Told implements TouchedPaths.Visitor {
        final Set<Integer> hashes = new HashSet<>();
        boolean everything;

        @Override
        public void path(int hash) {
            hashes.add(hash);
        }

        @Override
        public void everything() {
            everything = true;
        }

        boolean meets(Told other) {
            return everything || other.everything || hashes.stream().anyMatch(other.hashes::contains);
        }
    }

    private Told written(byte[] batch) {
        Told told = new Told();
        paths.ofBatch(batch, told);
        return told;
    }

    private Told read(int opcode, byte[] body) {
        Told told = new Told();
        paths.ofRead(opcode, body, 0, body.length, told);
        return told;
    }

    private Told read(String path) {
        return read(OpCode.GET_DATA, Rig.body(out -> out.writeString(path).writeBoolean(false)));
    }

    /** All that clients can read, by path. */
    private static void collect(Rig rig, String path, Map<String, String> into) {
        StringBuilder shown = new StringBuilder();
        for (int opcode : new int[] {OpCode.GET_DATA, OpCode.GET_ACL, OpCode.GET_CHILDREN2}) {
            shown.append(java.util.Arrays.toString(rig.read(opcode, path, null).body()));
        }
        into.put(path, shown.toString());
        for (String name : rig.children(path)) {
            collect(rig, path.equals("/") ? "/" + name : path + "/" + name, into);
        }
    }

    private static Map<String, String> all(Rig rig) {
        Identities before = rig.identities;
        rig.identities = new Identities(java.util.List.of(DigestAuth.SUPER));
        Map<String, String> found = new HashMap<>();
        collect(rig, "/", found);
        rig.identities = before;
        return found;
    }

    @Tag("slow")
    @Test
    void whateverACommandChangesMeetsTheReadsThatShowIt() {
        int[] changes = new int[2];
        RandomCommands.forSeeds(60, seed -> {
            Rig rig = new Rig(new MapBase(), new StateOptions(false, true, true, false, true, 1 << 20));
            Map<String, String> before = all(rig);
            for (Cmd cmd : new RandomCommands(seed).program(300)) {
                RandomCommands.apply(rig, cmd);
                Told written = written(rig.batches.toByteArray());
                Map<String, String> after = all(rig);
                Set<String> shown = new HashSet<>(before.keySet());
                shown.addAll(after.keySet());
                for (String path : shown) {
                    if (!java.util.Objects.equals(before.get(path), after.get(path))) {
                        assertTrue(written.meets(read(path)), () -> "opcode " + cmd.opcode() + " changes " + path);
                        changes[written.everything ? 1 : 0]++;
                    }
                }
                before = after;
            }
        });
        assertTrue(changes[0] > 1000 && changes[1] > 10, changes[0] + " changes by path, " + changes[1] + " by everything");
    }

    @Test
    void otherNodesAreNotTouched() {
        Rig rig = new Rig();
        rig.create("/a", "");
        Told create = written(rig.batches.toByteArray());
        assertTrue(create.meets(read("/a")));
        assertTrue(create.meets(read("/")), "the parent counts its children");
        assertFalse(create.meets(read("/b")));
        assertFalse(create.meets(read("/a/b")));
        rig.made("/a/s-", 2);
        Told sequential = written(rig.batches.toByteArray());
        assertTrue(sequential.meets(read("/a/s-0000000000")));
        assertTrue(sequential.meets(read("/a/s--000000001")), "a counter that has run over");
        assertTrue(sequential.meets(read("/a/s--2147483648")), "and has eleven letters");
        assertFalse(sequential.meets(read("/a/s-")));
        assertFalse(sequential.meets(read("/a/t-0000000000")));
        rig.set("/a", "x", -1);
        assertFalse(written(rig.batches.toByteArray()).meets(read("/")), "data is no matter of the parent");
        rig.createSession(Rig.SESSION + 1, 5000);
        assertEquals(new HashSet<>(), written(rig.batches.toByteArray()).hashes);
        assertFalse(written(rig.batches.toByteArray()).everything, "a new session has nothing");
        rig.closeSession(Rig.SESSION + 1);
        assertTrue(written(rig.batches.toByteArray()).everything, "it may have had ephemerals");
        assertTrue(written(new byte[] {1, 2, 3}).everything, "nobody knows what that is");
    }

    @Test
    void aReadOfSeveralLooksAtEach() {
        byte[] body = Rig.body(out -> {
            for (String path : new String[] {"/a", "/b"}) {
                MultiWrites.writeHeader(out, OpCode.GET_DATA, false, -1);
                out.writeString(path).writeBoolean(false);
            }
            MultiWrites.writeHeader(out, -1, true, -1);
        });
        Told told = read(OpCode.MULTI_READ, body);
        assertTrue(told.meets(read("/a")) && told.meets(read("/b")));
        assertFalse(told.meets(read("/c")));
        assertTrue(read(OpCode.GET_ALL_CHILDREN_NUMBER, new JuteWriter().writeString("/a").toByteArray()).everything);
        assertTrue(read("/zookeeper/quota/a/zookeeper_stats").everything, "changes with what it counts");
    }
}
