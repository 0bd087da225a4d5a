package org.lockstep.state.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.migration.RestoredStat.Scope;
import org.lockstep.state.requests.Recorder;
import org.lockstep.state.requests.Rig;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.EventType;
import org.lockstep.wire.OpCode;

class RestoredStatTest {
    private static final int SEQUENTIAL = 2;
    private static final long ZXID = 70L << 32 | 5;

    private final Rig rig = new Rig();

    @BeforeEach
    void createZnode() {
        rig.machine.useOptions(4, StateOptions.DEFAULTS);
        rig.machine.beginView(3, 0);
        rig.identities = new Identities(List.of(DigestAuth.SUPER));
        rig.create("/a", "data");
    }

    private static Node backedUp(String data, int counter, long owner) {
        return new Node(ZXID, ZXID + 1, ZXID + 2, 10, 20, 7, counter, 3, 0, owner, AclList.OPEN, Rig.bytes(data));
    }

    private int restore(String path, Scope scope, Node node) {
        return rig.apply(
                OpCode.MIGRATE, new MigrationRequest().restoreStats(List.of(RestoredStat.of(path, scope, node))));
    }

    @Test
    void needsTheSuperUserAndLevel4() {
        String before = rig.stat("/a").toString();
        rig.machine.useOptions(3, StateOptions.DEFAULTS);
        assertEquals(ErrorCode.UNIMPLEMENTED, restore("/a", Scope.ZXIDS, backedUp("data", 5, 0)));
        rig.machine.useOptions(4, StateOptions.DEFAULTS);
        rig.identities = Identities.NONE;
        assertEquals(ErrorCode.NO_AUTH, restore("/a", Scope.ZXIDS, backedUp("data", 5, 0)));
        assertEquals(before, rig.stat("/a").toString());
    }

    @Test
    void laterZxidsStayAboveRestoredOnesAfterARestart() {
        assertEquals(ErrorCode.OK, restore("/a", Scope.ZXIDS, backedUp("data", 5, 0)));
        assertEquals(new Rig.Stat(ZXID, ZXID + 1, 10, 20, 7, 10, 3, 0, 4, 0, ZXID + 2), rig.stat("/a"));
        long last = rig.machine.lastZxid();
        assertTrue(last > ZXID + 2);
        rig.checkpoint();
        Rig restarted = new Rig(rig.base, StateOptions.DEFAULTS);
        assertEquals(rig.machine.contentDigest(), restarted.machine.contentDigest());
        assertTrue(restarted.machine.baseOf(4) > last);
    }

    @Test
    void anotherVersionIsAChangeThatWatchersSee() {
        Recorder watcher = new Recorder();
        rig.read(OpCode.GET_DATA, "/a", watcher);
        restore("/a", Scope.VERSIONS, backedUp("data", 5, 0));
        long zxid = rig.machine.lastZxid();
        assertEquals(List.of(EventType.NODE_DATA_CHANGED + " /a " + zxid), watcher.take());
        assertEquals(zxid, rig.stat("/a").mzxid());
        assertEquals(7, rig.stat("/a").version());
    }

    @Test
    void anEqualStatIsNotWrittenAgain() {
        restore("/a", Scope.VERSIONS, backedUp("data", 5, 0));
        rig.checkpoint();
        long changedBytes = rig.machine.changedBytes();
        assertEquals(ErrorCode.OK, restore("/a", Scope.VERSIONS, backedUp("data", 5, 0)));
        assertEquals(changedBytes, rig.machine.changedBytes());
    }

    @Test
    void aCounterIsNeverLoweredAndAConcurrentWriteKeepsItsVersion() {
        restore("/a", Scope.VERSIONS, backedUp("other data", 5, 0));
        assertEquals(0, rig.stat("/a").version());
        assertEquals("/a/0000000005", rig.made("/a/", SEQUENTIAL));
        restore("/a", Scope.VERSIONS, backedUp("data", 2, 0));
        assertEquals("/a/0000000006", rig.made("/a/", SEQUENTIAL));
    }

    @Test
    void theKindIsRestoredExceptForEphemerals() {
        rig.made("/lock", Rig.EPHEMERAL);
        Rig.Stat lock = rig.stat("/lock");
        for (String path : List.of("/a", "/lock", "/missing")) {
            assertEquals(ErrorCode.OK, restore(path, Scope.VERSIONS, backedUp("data", 1, Node.CONTAINER_OWNER)));
        }
        assertEquals(lock, rig.stat("/lock"));
        List<String> due = new ArrayList<>();
        rig.machine.reapCandidates(rig.timeMillis, 0, 10, (path, guard) -> due.add(path));
        assertEquals(List.of("/a"), due);
    }
}
