package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.lockstep.state.HeapShare;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** What is refused before it is ordered. */
class RequestLimitsTest {
    private static final int ENTRIES_MAX = 100;
    private static final Acl AUTH = new Acl(1, new Id("auth", ""));

    private final Rig rig = new Rig();
    private final RequestLimits limits = rig.machine.requestLimits(ENTRIES_MAX, new HeapShare(100_000, 150_000));

    private static Identities holding(int count, int bytesEach) {
        List<Id> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(new Id("digest", i + "u".repeat(bytesEach)));
        }
        return new Identities(ids);
    }

    private int check(int opcode, Identities sender, byte[] body) {
        return limits.check(opcode, rig.sessionId, sender, body, 0, body.length);
    }

    private int create(Identities sender, List<Acl> acl) {
        return check(OpCode.CREATE, sender, Rig.createBody("/n", "d", acl, 0));
    }

    private static byte[] multi(int count, int type, Consumer<JuteWriter> record) {
        return Rig.body(out -> {
            for (int i = 0; i < count; i++) {
                MultiWrites.writeHeader(out, type, false, -1);
                record.accept(out);
            }
            MultiWrites.writeHeader(out, -1, true, -1);
        });
    }

    @Test
    void entriesAreCountedAsWhatTheyStandFor() {
        Acl other = Rig.OPEN.get(0);
        assertEquals(ErrorCode.OK, create(Identities.NONE, Collections.nCopies(ENTRIES_MAX, other)));
        assertEquals(ErrorCode.INVALID_ACL, create(Identities.NONE, Collections.nCopies(ENTRIES_MAX + 1, other)));
        assertEquals(ErrorCode.OK, create(holding(50, 1), List.of(AUTH, AUTH)));
        assertEquals(ErrorCode.INVALID_ACL, create(holding(50, 1), List.of(AUTH, AUTH, other)));
        assertTrue(limits.reason().contains("raise maxAclEntries"), limits.reason());
        byte[] set = Rig.body(out -> out.writeString("/n").writeAcls(Collections.nCopies(3, AUTH)).writeInt(-1));
        assertEquals(ErrorCode.INVALID_ACL, check(OpCode.SET_ACL, holding(50, 1), set));
        assertEquals(ErrorCode.OK, check(OpCode.SET_ACL, holding(30, 1), set));
    }

    @Test
    void aMultiIsCheckedAsAWhole() {
        byte[] entries = multi(1000, OpCode.CREATE, out -> out.writeRaw(Rig.createBody("/n", "d", List.of(AUTH), 0), 0,
                Rig.createBody("/n", "d", List.of(AUTH), 0).length));
        assertEquals(ErrorCode.OK, check(OpCode.MULTI, holding(1, 50), entries));
        assertEquals(ErrorCode.INVALID_ACL, check(OpCode.MULTI, holding(1, 5_000), entries), "5 MB out of 40 kB");
        byte[] createTtl = Rig.createBody("/n", "d", Collections.nCopies(ENTRIES_MAX + 1, AUTH), 0);
        assertEquals(ErrorCode.INVALID_ACL, check(OpCode.MULTI, holding(1, 1),
                multi(2, OpCode.CREATE_TTL, out -> out.writeRaw(createTtl, 0, createTtl.length).writeLong(1))));
        assertEquals(ErrorCode.OK, check(OpCode.MULTI, holding(1, 1),
                multi(1000, OpCode.SET_DATA, out -> out.writeString("/n").writeBuffer(new byte[10]).writeInt(-1))));
    }

    @Test
    void aMultiMakesOneQuota() {
        byte[] stats = Rig.createBody("/zookeeper/quota/a/zookeeper_stats", "", Rig.OPEN, 0);
        assertEquals(ErrorCode.OK, check(OpCode.MULTI, Identities.NONE,
                multi(1, OpCode.CREATE, out -> out.writeRaw(stats, 0, stats.length))));
        assertEquals(ErrorCode.BAD_ARGUMENTS, check(OpCode.MULTI, Identities.NONE,
                multi(2, OpCode.CREATE, out -> out.writeRaw(stats, 0, stats.length))));
        byte[] other = Rig.createBody("/a/zookeeper_stats", "", Rig.OPEN, 0);
        assertEquals(ErrorCode.OK, check(OpCode.MULTI, Identities.NONE,
                multi(2, OpCode.CREATE, out -> out.writeRaw(other, 0, other.length))));
    }

    /** Their paths are in memory for good, also after a restart, when nothing else of the tree is. */
    @Test
    void pathsThatAreAlwaysInMemoryHaveABound() {
        String large = "/" + "x".repeat(9_000);
        int made = 0;
        while (kept(OpCode.CREATE, large + made, CreateFlags.EPHEMERAL) == ErrorCode.OK) {
            made++;
        }
        assertEquals(10, made);
        assertEquals(ErrorCode.OK, kept(OpCode.CREATE, large, CreateFlags.PERSISTENT));
        for (int i = 0; i < 5; i++) {
            assertEquals(ErrorCode.OK, kept(OpCode.CREATE_CONTAINER, large + "c" + i, CreateFlags.CONTAINER), "container " + i);
        }
        assertEquals(ErrorCode.BAD_ARGUMENTS, kept(OpCode.CREATE_CONTAINER, large + "more", CreateFlags.CONTAINER));
        rig.createSession(Rig.SESSION + 1, 10_000);
        rig.sessionId++;
        assertEquals(ErrorCode.OK, kept(OpCode.CREATE, "/lock", CreateFlags.EPHEMERAL), "others always have room for a few");
        byte[] many = multi(100, OpCode.CREATE, out -> out.writeString("/x".repeat(1_000)).writeBuffer(null).writeAcls(Rig.OPEN)
                .writeInt(CreateFlags.EPHEMERAL));
        assertEquals(ErrorCode.BAD_ARGUMENTS, check(OpCode.MULTI, Identities.NONE, many));
        rig.checkpoint();
        Rig restarted = new Rig(rig.base, StateOptions.DEFAULTS);
        byte[] next = Rig.createBody(large + "next", "", Rig.OPEN, CreateFlags.EPHEMERAL);
        assertEquals(ErrorCode.BAD_ARGUMENTS, restarted.machine.requestLimits(ENTRIES_MAX, new HeapShare(100_000, 150_000))
                .check(OpCode.CREATE, Rig.SESSION, Identities.NONE, next, 0, next.length));
        rig.closeSession(Rig.SESSION);
        rig.closeSession(Rig.SESSION + 1);
        rig.createSession(Rig.SESSION + 2, 10_000);
        rig.sessionId = Rig.SESSION + 2;
        assertEquals(ErrorCode.OK, kept(OpCode.CREATE, large, CreateFlags.EPHEMERAL_SEQUENTIAL), "everything was given back");
    }

    /** However many clients there are: each has little, and that is the less, the less is left. */
    @Test
    void manyWhoHaveLittleDoNotExceedTheBound() {
        HeapShare share = new HeapShare(2_000_000, 2_000_000);
        long all = 0;
        int clients = 0;
        for (long one = Long.MAX_VALUE; one > 1_000; clients++) {
            one = 0;
            while (share.haveRoom(500, one, all, 0)) {
                one += 500;
                all += 500;
            }
        }
        assertTrue(all <= 2_000_000, all + " bytes");
        assertTrue(clients > 10, "the reserve is shared by " + clients);
    }

    /** A batch holds very many small requests: what each may come to must not be out of proportion. */
    @Test
    void whatAuthStandsForIsBoundedByTheSizeOfTheRequest() {
        assertEquals(ErrorCode.OK, create(holding(1, 15_000), List.of(AUTH)));
        assertEquals(ErrorCode.INVALID_ACL, create(holding(1, 15_000), List.of(AUTH, AUTH)), "30 kB out of 60 bytes");
        assertTrue(limits.reason().contains("use fewer auth entries"), limits.reason());
        byte[] large = Rig.createBody("/n", "d".repeat(10_000), List.of(AUTH, AUTH), 0);
        assertEquals(ErrorCode.OK, check(OpCode.CREATE, holding(1, 15_000), large));
    }

    /** Creates the node unless the limits forbid it; returns what they say. */
    private int kept(int opcode, String path, int flags) {
        byte[] body = Rig.createBody(path, "", Rig.OPEN, flags);
        int err = check(opcode, Identities.NONE, body);
        if (err == ErrorCode.OK) {
            assertEquals(ErrorCode.OK, rig.apply(opcode, body));
        }
        return err;
    }

    /** It has an error of its own, from whoever decodes it. */
    @Test
    void whatCannotBeDecodedPasses() {
        byte[] whole = multi(3, OpCode.CREATE, out -> out.writeString("/n").writeBuffer(null).writeAcls(Rig.OPEN).writeInt(0));
        for (int length = 0; length < whole.length; length++) {
            byte[] part = Arrays.copyOf(whole, length);
            for (int opcode : new int[] {OpCode.CREATE, OpCode.SET_ACL, OpCode.MULTI, OpCode.CREATE_TTL, OpCode.DELETE}) {
                assertEquals(ErrorCode.OK, check(opcode, Identities.NONE, part));
            }
        }
        byte[] boast = Rig.body(out -> out.writeString("/n").writeBuffer(null).writeInt(Integer.MAX_VALUE));
        assertEquals(ErrorCode.OK, check(OpCode.CREATE, Identities.NONE, boast));
    }

    private static byte[] setData(String path, int bytes) {
        return Rig.body(out -> out.writeString(path).writeBuffer(new byte[bytes]).writeInt(-1));
    }

    /** The root is there, and has no data. */
    @Test
    void whileTheDiskIsLowNothingGrows() {
        limits.setDiskLevel(DiskLevel.LOW, 0);
        assertEquals(ErrorCode.SYSTEM_ERROR, create(Identities.NONE, Rig.OPEN));
        assertEquals(ErrorCode.SYSTEM_ERROR, check(OpCode.SET_DATA, Identities.NONE, setData("/", 1)));
        assertEquals(ErrorCode.SYSTEM_ERROR, check(OpCode.MULTI, Identities.NONE, multi(1, OpCode.SET_DATA,
                out -> out.writeString("/").writeBuffer(new byte[1]).writeInt(-1))));
        assertEquals(ErrorCode.OK, check(OpCode.SET_DATA, Identities.NONE, setData("/", 0)));
        assertEquals(ErrorCode.OK, check(OpCode.SET_DATA, Identities.NONE, setData("/none", 1)));
        assertEquals(ErrorCode.OK, check(OpCode.DELETE, Identities.NONE, Rig.body(out -> out.writeString("/n").writeInt(-1))));
        limits.setDiskLevel(DiskLevel.NORMAL, 0);
        assertEquals(ErrorCode.OK, create(Identities.NONE, Rig.OPEN));
        assertEquals(ErrorCode.OK, check(OpCode.SET_DATA, Identities.NONE, setData("/", 1)));
    }

    @Test
    void whileAnyDiskIsLowMultisAreShort() {
        Consumer<JuteWriter> delete = out -> out.writeString("/n").writeInt(-1);
        assertEquals(ErrorCode.OK, check(OpCode.MULTI, Identities.NONE, multi(1001, OpCode.DELETE, delete)));
        limits.setDiskLevel(DiskLevel.LOW, 0);
        assertEquals(ErrorCode.OK, check(OpCode.MULTI, Identities.NONE, multi(1000, OpCode.DELETE, delete)));
        assertEquals(ErrorCode.SYSTEM_ERROR, check(OpCode.MULTI, Identities.NONE, multi(1001, OpCode.DELETE, delete)));
    }

    @Test
    void whileTheDiskIsLowOnlyALittleIsWrittenOver() {
        limits.setDiskLevel(DiskLevel.LOW, 0);
        assertEquals(ErrorCode.OK, check(OpCode.MULTI, Identities.NONE, multi(4, OpCode.SET_DATA,
                out -> out.writeString("/none").writeBuffer(new byte[100_000]).writeInt(-1))));
        limits.setDiskLevel(DiskLevel.LOW, 500_000_000);
        assertEquals(ErrorCode.SYSTEM_ERROR, check(OpCode.SET_DATA, Identities.NONE, setData("/", 0)));
        limits.setDiskLevel(DiskLevel.LOW, 700_000_000);
        assertEquals(ErrorCode.OK, check(OpCode.SET_DATA, Identities.NONE, setData("/", 0)));
    }

    @Test
    void whileTheDiskIsLowACopyOfZooKeeperCanOnlyBeCalledOff() {
        MigrationRequest requests = new MigrationRequest();
        requests.startLoad(1, 0, Map.of());
        assertEquals(ErrorCode.OK, check(OpCode.MIGRATE, Identities.NONE, requests.load()));
        limits.setDiskLevel(DiskLevel.LOW, 0);
        assertEquals(ErrorCode.SYSTEM_ERROR, check(OpCode.MIGRATE, Identities.NONE, requests.load()));
        assertEquals(ErrorCode.OK, check(OpCode.MIGRATE, Identities.NONE, requests.cancel()));
    }
}
