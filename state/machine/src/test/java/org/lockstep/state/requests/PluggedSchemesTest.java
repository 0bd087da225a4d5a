package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Command;
import org.lockstep.state.acl.AclDecisions;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.AclQuestion.Kind;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.watches.Watcher;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.EventType;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** ACLs of schemes that only the client's server can look into, and what becomes of requests that need more than it has said. */
class PluggedSchemesTest {
    private static final Id ANN = new Id("team", "ann");
    private static final Id RED = new Id("team", "red");
    private static final Id BLUE = new Id("team", "blue");
    private final Rig rig = new Rig();

    private static List<Acl> acl(int perms, Id id) {
        return List.of(new Acl(perms, id));
    }

    private static AclDecisions says(AclDecisions to, Kind kind, Id id, boolean answer) {
        to.add(new AclQuestion(kind, 0, id, null, 0, null), false, answer);
        return to;
    }

    private static AclDecisions matches(Id id, boolean answer) {
        return says(new AclDecisions(), Kind.MATCHES, id, answer);
    }

    private void iAm(AclDecisions decisions, Id... ids) {
        rig.identities = new Identities(List.of(ids)).with(decisions);
    }

    private void make(String path, Id id) {
        iAm(says(new AclDecisions(), Kind.IS_VALID, id, true), DigestAuth.SUPER);
        assertEquals(ErrorCode.OK, rig.create(path, "d", acl(Perms.ALL, id), 0));
        iAm(AclDecisions.NONE);
    }

    private static byte[] multi(Object... typesAndBodies) {
        return Rig.body(out -> {
            for (int i = 0; i < typesAndBodies.length; i += 2) {
                byte[] body = (byte[]) typesAndBodies[i + 1];
                MultiWrites.writeHeader(out, (Integer) typesAndBodies[i], false, -1);
                out.writeRaw(body, 0, body.length);
            }
            MultiWrites.writeHeader(out, -1, true, -1);
        });
    }

    @Test
    void anExpressionIsValidWhenTheSendersServerHasFoundItSo() {
        assertEquals(ErrorCode.INVALID_ACL, rig.create("/n", "d", acl(Perms.ALL, RED), 0));
        iAm(says(new AclDecisions(), Kind.IS_VALID, RED, false));
        assertEquals(ErrorCode.INVALID_ACL, rig.create("/n", "d", acl(Perms.ALL, RED), 0));
        iAm(says(new AclDecisions(), Kind.IS_VALID, RED, true));
        assertEquals(ErrorCode.OK, rig.create("/n", "d", acl(Perms.ALL, RED), 0));
        iAm(AclDecisions.NONE);
        assertEquals(ErrorCode.INVALID_ACL, rig.create("/m", "d", acl(Perms.ALL, RED), 0), "that held for one request");
    }

    @Test
    void authStandsForIdsThatProveSomebody() {
        List<Acl> auth = acl(Perms.ALL, new Id("auth", ""));
        iAm(AclDecisions.NONE, ANN);
        assertEquals(ErrorCode.INVALID_ACL, rig.create("/n", "d", auth, 0));
        iAm(says(new AclDecisions(), Kind.IS_AUTHENTICATED, new Id("team", ""), true), ANN);
        assertEquals(ErrorCode.OK, rig.create("/n", "d", auth, 0));
        assertEquals(acl(Perms.ALL, ANN), Rig.decode(readAcl("/n"), JuteReader::readAcls));
    }

    private byte[] readAcl(String path) {
        Identities before = rig.identities;
        rig.identities = new Identities(List.of(DigestAuth.SUPER));
        byte[] body = rig.read(OpCode.GET_ACL, Rig.body(out -> out.writeString(path)), null).body();
        rig.identities = before;
        return body;
    }

    @Test
    void whoHoldsNothingOfTheSchemeIsRefusedWithoutAQuestion() {
        make("/n", RED);
        iAm(AclDecisions.NONE, new Id("digest", "u:x"));
        assertEquals(ErrorCode.NO_AUTH, rig.set("/n", "x", -1));
        assertEquals(ErrorCode.NO_AUTH, rig.exists("/n"));
    }

    @Test
    void aWriteGoesByWhatWasDecidedAndDoesNothingWithoutIt() {
        make("/n", RED);
        iAm(AclDecisions.NONE, ANN);
        assertEquals(StateMachine.UNDECIDED, rig.set("/n", "x", -1));
        assertEquals(0, rig.reply.body.length());
        assertEquals(List.of(new AclQuestion(Kind.MATCHES, 0, RED, "/n", Perms.WRITE, null)), rig.reply.questions);
        iAm(matches(RED, false), ANN);
        assertEquals(ErrorCode.NO_AUTH, rig.set("/n", "x", -1));
        assertNull(rig.reply.questions);
        iAm(matches(RED, true), ANN);
        assertEquals(ErrorCode.OK, rig.set("/n", "x", -1));
        assertEquals("x", rig.data("/n"));
    }

    @Test
    void anAclThatChangesOnTheWayMakesTheRequestComeBack() {
        make("/n", RED);
        iAm(matches(RED, true), ANN);
        Identities decidedBefore = rig.identities;
        iAm(says(new AclDecisions(), Kind.IS_VALID, BLUE, true), DigestAuth.SUPER);
        assertEquals(ErrorCode.OK, rig.setAcl("/n", acl(Perms.ALL, BLUE), -1));
        rig.identities = decidedBefore;
        assertEquals(StateMachine.UNDECIDED, rig.create("/n/c", "d"));
        assertEquals(BLUE, rig.reply.questions.get(0).id());
        iAm(says(matches(RED, true), Kind.MATCHES, BLUE, false), ANN);
        assertEquals(ErrorCode.NO_AUTH, rig.create("/n/c", "d"), "it is the ACL of now that counts");
    }

    @Test
    void nothingOfAMultiIsDoneWhenOnePartIsUndecided() {
        make("/red", RED);
        make("/blue", BLUE);
        iAm(matches(RED, true), ANN);
        byte[] both = multi(OpCode.SET_DATA, Rig.setBody("/red", "x", -1), OpCode.SET_DATA, Rig.setBody("/blue", "x", -1));
        assertEquals(StateMachine.UNDECIDED, rig.apply(OpCode.MULTI, both));
        assertEquals(List.of(new AclQuestion(Kind.MATCHES, 1, BLUE, "/blue", Perms.WRITE, null)), rig.reply.questions);
        assertEquals("d", rig.data("/red"));
        iAm(says(matches(RED, true), Kind.MATCHES, BLUE, true), ANN);
        assertEquals(ErrorCode.OK, rig.apply(OpCode.MULTI, both));
        assertEquals("x", rig.data("/red"));
        assertEquals("x", rig.data("/blue"));
    }

    /** What a client has sent at once is in one batch, and must not change places. */
    @Test
    void whatComesBehindAnUndecidedWriteInItsBatchIsHeldUp() throws Exception {
        make("/n", RED);
        make("/open", BLUE);
        long another = Rig.SESSION + 1;
        rig.createSession(another, 10_000);
        byte[] ann = new Identities(List.of(ANN)).encoded();
        byte[] root = new Identities(List.of(DigestAuth.SUPER)).encoded();
        BatchWriter batches = new BatchWriter();
        batches.begin(1);
        byte[] set = Rig.setBody("/n", "x", -1);
        byte[] create = Rig.createBody("/free", "d", Rig.OPEN, 0);
        batches.add(OpCode.SET_DATA, Rig.SESSION, 0, 1, ann, set, 0, set.length);
        batches.add(OpCode.CREATE, Rig.SESSION, 0, 2, ann, create, 0, create.length);
        batches.add(OpCode.SET_DATA, another, 0, 1, root, set, 0, set.length);
        assertEquals(List.of(StateMachine.UNDECIDED, StateMachine.UNDECIDED, ErrorCode.OK), apply(batches.toByteArray()));
        batches.begin(2);
        batches.add(OpCode.CREATE, Rig.SESSION, 0, 2, ann, create, 0, create.length);
        assertEquals(List.of(ErrorCode.OK), apply(batches.toByteArray()), "only as far as the batch goes");
    }

    private List<Integer> apply(byte[] batch) throws Exception {
        List<Integer> codes = new ArrayList<>();
        BatchReader reader = new BatchReader().wrap(batch, 0, batch.length);
        Command command = new Command();
        while (reader.next(command)) {
            rig.machine.apply(reader.timeMillis(), command, rig.reply);
            codes.add(rig.reply.err);
        }
        return codes;
    }

    @Test
    void anAnswerMayHoldForOnePartOnly() {
        make("/n", RED);
        AclDecisions first = new AclDecisions();
        first.add(new AclQuestion(Kind.MATCHES, 0, RED, "/n", Perms.WRITE, null), true, true);
        iAm(first, ANN);
        byte[] set = Rig.setBody("/n", "x", -1);
        assertEquals(StateMachine.UNDECIDED, rig.apply(OpCode.MULTI, multi(OpCode.SET_DATA, set, OpCode.SET_DATA, set)));
        assertEquals(1, rig.reply.questions.get(0).part());
    }

    @Test
    void whatAWriteWillNeedIsKnownBefore() {
        make("/n", RED);
        Identities ann = new Identities(List.of(ANN));
        byte[] create = Rig.createBody("/n/c", "d", acl(Perms.ALL, BLUE), 0);
        List<AclQuestion> asked = rig.machine.questions(OpCode.CREATE, ann, new JuteReader(create));
        assertEquals(List.of(new AclQuestion(Kind.IS_VALID, 0, BLUE, null, 0, null),
                new AclQuestion(Kind.MATCHES, 0, RED, "/n/c", Perms.CREATE, acl(Perms.ALL, BLUE))), asked);
        AclDecisions decisions = new AclDecisions();
        asked.forEach(question -> decisions.add(question, true, true));
        rig.identities = ann.with(decisions);
        assertTrue(asked.stream().allMatch(decisions::has));
        assertEquals(List.of(), rig.machine.questions(OpCode.CREATE, rig.identities, new JuteReader(create)));
        assertEquals(ErrorCode.OK, rig.apply(OpCode.CREATE, create));
        assertEquals(List.of(), rig.machine.questions(OpCode.SYNC, ann, new JuteReader(Rig.body(out -> out.writeString("/n")))));
        assertEquals(List.of(), rig.machine.questions(OpCode.CREATE, ann, new JuteReader(new byte[3])));
    }

    @Test
    void readsComeBackToo() {
        make("/n", RED);
        iAm(AclDecisions.NONE, ANN);
        assertEquals(StateMachine.UNDECIDED, rig.exists("/n"));
        assertEquals(List.of(new AclQuestion(Kind.MATCHES, 0, RED, "/n", Perms.READ, null)), rig.machine.openQuestions());
        iAm(matches(RED, true), ANN);
        assertEquals("d", rig.data("/n"));
    }

    /** A provider may let somebody read an ACL and not change it: then the digests in it are not for his eyes. */
    @Test
    void digestsAreShownToThoseWhoMayAdministerOnly() {
        iAm(says(new AclDecisions(), Kind.IS_VALID, RED, true), DigestAuth.SUPER);
        List<Acl> both = List.of(new Acl(Perms.ALL, RED), new Acl(Perms.ALL, new Id("digest", "admin:hash")));
        assertEquals(ErrorCode.OK, rig.create("/n", "d", both, 0));
        byte[] getAcl = Rig.body(out -> out.writeString("/n"));
        AclDecisions reads = new AclDecisions();
        reads.add(new AclQuestion(Kind.MATCHES, 0, RED, "/n", Perms.READ | Perms.ADMIN, null), true, true);
        iAm(reads, ANN);
        assertEquals(StateMachine.UNDECIDED, rig.read(OpCode.GET_ACL, getAcl, null).err());
        List<AclQuestion> asked = rig.machine.openQuestions();
        assertEquals(List.of(new AclQuestion(Kind.MATCHES, 1, RED, "/n", Perms.ADMIN, null)), asked);
        AclDecisions readsOnly = new AclDecisions();
        readsOnly.add(new AclQuestion(Kind.MATCHES, 0, RED, "/n", Perms.READ | Perms.ADMIN, null), true, true);
        readsOnly.add(asked.get(0), true, false);
        iAm(readsOnly, ANN);
        List<Acl> shown = Rig.decode(rig.read(OpCode.GET_ACL, getAcl, null).body(), JuteReader::readAcls);
        assertEquals("admin:x", shown.get(1).id().id());
    }

    @Test
    void aWatchAsksBeforeItTells() {
        iAm(AclDecisions.NONE, ANN);
        List<String> told = new ArrayList<>();
        Watcher watcher = new Watcher() {
            @Override
            public void onEvent(int type, String path, long zxid) {
                told.add("told");
            }

            @Override
            public void onEventInDoubt(int type, String path, long zxid, List<AclQuestion> questions) {
                told.add(type + path + questions.get(0).id().id());
            }

            @Override
            public long sessionId() {
                return Rig.SESSION;
            }

            @Override
            public Identities identities() {
                return new Identities(List.of(ANN));
            }
        };
        rig.read(OpCode.EXISTS, "/n", watcher);
        make("/n", RED);
        assertEquals(List.of(EventType.NODE_CREATED + "/nred"), told);
        assertNull(rig.reply.questions, "it is not the request that has to wait");

        told.clear();
        byte[] setAgain = Rig.body(out -> out.writeLong(0).writeStrings(List.of("/n")).writeInt(0).writeInt(0));
        assertEquals(ErrorCode.OK, rig.read(OpCode.SET_WATCHES, setAgain, watcher).err());
        assertEquals(List.of(EventType.NODE_DATA_CHANGED + "/nred"), told);
    }

    @Test
    void requestsWithoutDecisionsLookAsTheyAlwaysDid() {
        JuteWriter out = new JuteWriter();
        out.writeInt(1).writeId(ANN);
        org.junit.jupiter.api.Assertions.assertArrayEquals(out.toByteArray(), new Identities(List.of(ANN)).encoded());
        assertThrows(UnsupportedOperationException.class, () -> new Recorder().onEventInDoubt(1, "/", 1, List.of()));
    }
}
