package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.state.StateOptions;
import org.lockstep.state.membership.Membership;
import org.lockstep.state.membership.MembershipChange;
import org.lockstep.state.membership.MembershipChange.Kind;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** What {@code /zookeeper/config} shows on a server of an ensemble. */
class MembershipTest {
    private static final String CONFIG = "/zookeeper/config";
    private static final String TEXT = "server.1=a:1:2:participant\nversion=1000";

    private static Rig rigShowing(String text) {
        Rig rig = new Rig(new StateOptions(true, false, false, 1 << 20));
        rig.machine.showMembership(text.getBytes(StandardCharsets.UTF_8), 0x1000, false);
        return rig;
    }

    @Test
    void clientsReadTheServersOwnWord() {
        Rig rig = rigShowing(TEXT);
        assertEquals(TEXT, rig.data(CONFIG));
        assertEquals(new Rig.Stat(0, 0x1000, 0, 0, -1, 0, -1, 0, TEXT.length(), 0, 0), rig.stat(CONFIG));
        assertEquals("", rig.data("/zookeeper/quota"));
    }

    @Test
    void itIsNoPartOfTheReplicatedState() {
        Rig one = rigShowing(TEXT);
        Rig other = rigShowing("server.1=b:1:2:participant\nversion=0");
        one.made("/a", 0);
        other.made("/a", 0);
        assertEquals(other.machine.digest(), one.machine.digest());
        assertEquals(other.machine.approximateDataSize(), one.machine.approximateDataSize());
    }

    private static int change(Rig rig, String before, String text) {
        byte[] body = new MembershipChange(ErrorCode.OK, rig.machine.membership().version(), before.getBytes(StandardCharsets.UTF_8),
                text.getBytes(StandardCharsets.UTF_8)).encode();
        return rig.apply(OpCode.CHANGE_MEMBERSHIP, body);
    }

    /** The way back was ordered before the view began that it was to prevent: then it is a change like any other. */
    @Test
    void aChangeThatIsTakenBackTooLateIsInForceUntilTheNextView() {
        Rig rig = new Rig(new StateOptions(true, false, false, true, false, 1 << 20));
        assertEquals(ErrorCode.OK, change(rig, "old", "new"));
        long made = rig.machine.membership().version();
        assertEquals(ErrorCode.RECONFIG_IN_PROGRESS, change(rig, "new", "other"));
        assertEquals(ErrorCode.OK, change(rig, "new", "old"));
        assertEquals("old", new String(rig.machine.membership().inForce(), StandardCharsets.UTF_8));
        rig.machine.beginView(2, made);
        assertEquals("old", new String(rig.machine.membership().text(), StandardCharsets.UTF_8));
        assertEquals("new", new String(rig.machine.membership().inForce(), StandardCharsets.UTF_8));
        assertEquals(ErrorCode.OK, change(rig, "old", "new")); // and may be taken back itself
        rig.machine.beginView(3, rig.machine.membership().version());
        assertFalse(rig.machine.membership().isPending());
    }

    private static int order(Rig rig, long sessionId, Kind kind, String before, String text) {
        return send(rig, sessionId, new MembershipChange(ErrorCode.OK, rig.machine.membership().version(), Rig.bytes(before),
                Rig.bytes(text), kind));
    }

    private static int send(Rig rig, long sessionId, MembershipChange change) {
        rig.sessionId = sessionId;
        return rig.apply(OpCode.CHANGE_MEMBERSHIP, change.encode());
    }

    private static void publish(Rig rig) {
        assertEquals(ErrorCode.OK, send(rig, 0, MembershipChange.publish(rig.machine.membership().version())));
    }

    @Test
    void clientsSeeAChangeOnlyOnceItIsInForce() {
        Rig rig = rigShowing(TEXT);
        Recorder watcher = new Recorder();
        rig.read(OpCode.GET_DATA, CONFIG, watcher);
        assertEquals(ErrorCode.OK, order(rig, Rig.SESSION, Kind.RECONFIG, "old", "new"));
        Rig.Stat promised = rig.replyReader(in -> {
            in.readBuffer();
            return Rig.Stat.read(in);
        });
        long version = rig.machine.membership().version();
        publish(rig);
        rig.machine.beginView(2, version);
        long seen = rig.machine.lastZxid();
        assertEquals(TEXT, rig.data(CONFIG));
        assertEquals(List.of(), watcher.take());
        assertEquals(ErrorCode.RECONFIG_IN_PROGRESS, order(rig, Rig.SESSION, Kind.RECONFIG, "new", "other"));

        rig.timeMillis++;
        publish(rig);
        assertEquals("newversion=" + Long.toHexString(version), rig.data(CONFIG));
        assertEquals(promised, rig.stat(CONFIG));
        assertEquals(1, watcher.take().size());
        rig.read(OpCode.SET_WATCHES, Rig.body(out -> out.writeLong(seen).writeStrings(List.of(CONFIG)).writeInt(0).writeInt(0)), watcher);
        assertEquals(1, watcher.take().size(), "a client that reconnects has missed the change, although it has seen a later zxid");
    }

    @Test
    void clientsNeverSeeAChangeThatIsRolledBack() {
        Rig rig = rigShowing(TEXT);
        Recorder watcher = new Recorder();
        rig.read(OpCode.GET_DATA, CONFIG, watcher);
        assertEquals(ErrorCode.OK, order(rig, Rig.SESSION, Kind.RECONFIG, "old", "new"));
        long lateVersion = rig.machine.membership().version();
        assertEquals(ErrorCode.OK, order(rig, 0, Kind.RECONFIG, "new", "old"));
        rig.machine.beginView(2, lateVersion);
        publish(rig);
        rig.machine.beginView(3, rig.machine.membership().version());
        publish(rig);
        assertTrue(rig.machine.membership().isSettled());
        assertEquals(TEXT, rig.data(CONFIG));
        assertEquals(List.of(), watcher.take());
        assertEquals(0, rig.machine.membership().reconfigVersion());
    }

    @Test
    void anAdoptionIsNoReconfigAndOutlastsARestart() {
        Rig rig = rigShowing(TEXT);
        long zxid = rig.machine.lastZxid();
        assertEquals(ErrorCode.OK, send(rig, 0, MembershipChange.recordLists(new byte[0], Rig.bytes("lists"))));
        assertEquals(ErrorCode.BAD_VERSION, send(rig, 0, MembershipChange.recordLists(new byte[0], Rig.bytes("outdated"))));
        assertEquals(zxid, rig.machine.lastZxid());
        rig.checkpoint();
        rig = new Rig(rig.base, StateOptions.DEFAULTS);
        assertEquals(ErrorCode.RECONFIG_IN_PROGRESS, order(rig, 0, Kind.RECONFIG, "old", "new"));
        assertEquals(ErrorCode.OK, order(rig, 0, Kind.ADOPTION, "old", "new"));
        rig.checkpoint();
        rig = new Rig(rig.base, StateOptions.DEFAULTS);
        rig.machine.beginView(2, rig.machine.membership().version());
        publish(rig);
        Membership now = rig.machine.membership();
        assertEquals(List.of(now.version(), 0L), List.of(now.publishedVersion(), now.reconfigVersion()));
        assertEquals("lists", new String(now.configuredLists(), StandardCharsets.UTF_8));
    }

    @Test
    void aRequestThatGivesTheNodeDataIsBelieved() {
        Rig rig = rigShowing(TEXT);
        assertEquals(ErrorCode.OK, rig.set(CONFIG, "written", -1));
        assertEquals("written", rig.data(CONFIG));
        assertEquals(1, rig.stat(CONFIG).version());
    }
}
