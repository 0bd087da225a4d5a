package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.state.requests.KeeperRequests.apply;
import static org.lockstep.state.requests.KeeperRequests.check;
import static org.lockstep.state.requests.KeeperRequests.create;
import static org.lockstep.state.requests.KeeperRequests.failureOf;
import static org.lockstep.state.requests.KeeperRequests.list;
import static org.lockstep.state.requests.KeeperRequests.multi;
import static org.lockstep.state.requests.KeeperRequests.read;
import static org.lockstep.state.requests.KeeperRequests.remove;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.state.HeapShare;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AclDecisions;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.KeeperRequests.Failure;
import org.lockstep.state.requests.KeeperRequests.Part;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.state.watches.EventReplay;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.EventType;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;
import org.lockstep.wire.RecordTooLargeException;

/** What {@link KeeperModelTest} has no standard requests for: the setting, limits, formats and malformed records. */
class KeeperExtensionsTest {
    private static final long CACHE_BYTES = 1 << 20;
    private static final String FLAGS = "/keeper/feature_flags";

    private final Rig rig = KeeperRequests.newRig(CACHE_BYTES);

    private void setExtensions(boolean on) {
        rig.machine.useOptions(3, KeeperRequests.options(on, CACHE_BYTES));
    }

    private void createAll(String... paths) {
        List.of(paths).forEach(path -> rig.made(path, 0));
    }

    @Test
    void keeperZnodesAreReadOnlyAndNeverStored() {
        assertArrayEquals(
                new byte[] {(byte) 0xfc, 0},
                Rig.decode(rig.read(OpCode.GET_DATA, FLAGS, null).body(), JuteReader::readBuffer));
        assertEquals("2", rig.data("/keeper/api_version"));
        assertEquals(Set.of("api_version", "feature_flags"), rig.children("/keeper"));
        assertEquals(2, rig.countBelow("/keeper"));
        assertEquals(ErrorCode.NO_NODE, rig.exists("/keeper/availability_zone"));
        for (String path : List.of("/keeper", FLAGS, "/keeper/new")) {
            assertEquals(ErrorCode.BAD_ARGUMENTS, rig.create(path, ""));
            assertEquals(ErrorCode.BAD_ARGUMENTS, rig.set(path, "", -1));
            assertEquals(ErrorCode.BAD_ARGUMENTS, apply(rig, remove(path, 10)));
        }
        assertEquals(Set.of("zookeeper"), rig.children("/"));
        rig.checkpoint();
        assertNull(rig.base.find("/keeper"));

        createAll("/keepers");
        assertEquals("/keeper0000000001", rig.made("/keeper", CreateFlags.PERSISTENT_SEQUENTIAL));
    }

    @Test
    void aClientsKeeperZnodeKeepsTheExtensionsOff() {
        setExtensions(false);
        createAll("/keeper", FLAGS);
        setExtensions(true);
        rig.checkpoint();
        for (Rig blocked : List.of(new Rig(rig.base.copy(), KeeperRequests.options(false, CACHE_BYTES)), rig)) {
            assertTrue(blocked.machine.keeperExtensions().isBlocked());
            assertEquals("d", blocked.data(FLAGS));
            assertEquals(ErrorCode.OK, blocked.set(FLAGS, "mine", -1));
            assertEquals(ErrorCode.UNIMPLEMENTED, apply(blocked, remove("/keeper", 10)));
        }

        assertEquals(ErrorCode.OK, rig.delete(FLAGS, -1));
        Part delete = new Part(OpCode.DELETE, Rig.pathVersion("/keeper", -1));
        rig.turn = steps -> true;
        rig.betweenTurns = () -> assertFalse(rig.machine.keeperExtensions().isActive());
        apply(rig, multi(List.of(delete, create(OpCode.CREATE, "/keeper"))));
        assertNull(failureOf(rig));
        assertEquals(ErrorCode.OK, apply(rig, delete));
        assertTrue(rig.machine.keeperExtensions().isActive());
    }

    @Test
    void requestsThatAreAppliedAfterTheSettingWentOffChangeNothing() {
        createAll("/a");
        setExtensions(false);
        assertEquals(ErrorCode.UNIMPLEMENTED, apply(rig, remove("/a", 1)));
        assertEquals(ErrorCode.MARSHALLING_ERROR, apply(rig, multi(List.of(remove("/a", 1)))));
        assertEquals(
                ErrorCode.UNIMPLEMENTED,
                rig.read(OpCode.FILTERED_LIST, list("/a", 0).body(), null).err());
        assertEquals(ErrorCode.OK, rig.exists("/a"));
        assertEquals(ErrorCode.NO_NODE, rig.exists(FLAGS));
    }

    @Test
    void keepersMultiReadSetsWatchesAndGivesAFailedPartNoBody() {
        createAll("/a");
        Recorder watcher = new Recorder();
        byte[] request = multi(
                        List.of(read(OpCode.EXISTS, "/b", true), read(OpCode.GET_DATA, "/c", true), list("/a", 0)))
                .body();
        byte[] children = rig.read(OpCode.GET_CHILDREN2, "/a", null).body();
        byte[] expected = Rig.body(out -> {
            MultiWrites.writeHeader(out, OpCode.EXISTS, false, ErrorCode.NO_NODE);
            MultiWrites.writeHeader(out, OpCode.GET_DATA, false, ErrorCode.NO_NODE);
            MultiWrites.writeHeader(out, OpCode.GET_CHILDREN2, false, ErrorCode.OK);
            MultiWrites.writeHeader(out.writeRaw(children, 0, children.length), -1, true, -1);
        });
        assertArrayEquals(
                expected, rig.read(OpCode.KEEPER_MULTI_READ, request, watcher).body());
        assertEquals(
                ErrorCode.MARSHALLING_ERROR,
                rig.read(OpCode.MULTI_READ, request, watcher).err());

        createAll("/c", "/b");
        assertEquals(List.of("1 /b " + rig.reply.zxid), watcher.take());
    }

    @Test
    void malformedRecordsAreRefused() {
        createAll("/a", "/a/b");
        long content = rig.machine.contentDigest();
        List<Part> writes = List.of(
                new Part(OpCode.CHECK_NOT_EXISTS, Rig.pathVersion("/b", -1)),
                create(OpCode.CREATE_IF_NOT_EXISTS, "/b"),
                remove("/a", 5));
        for (Part write : List.of(writes.get(0), writes.get(1), writes.get(2), multi(writes))) {
            for (int length = 0; length < write.body().length; length++) {
                assertEquals(
                        ErrorCode.MARSHALLING_ERROR, rig.apply(write.opcode(), Arrays.copyOf(write.body(), length)));
            }
        }
        Part multiRead =
                new Part(OpCode.KEEPER_MULTI_READ, multi(List.of(list("/a", 1))).body());
        for (Part read : List.of(list("/a", 1), multiRead)) {
            for (int length = 0; length < read.body().length; length++) {
                assertMalformed(read.opcode(), Arrays.copyOf(read.body(), length));
            }
        }
        assertMalformed(OpCode.FILTERED_LIST, list("/a", 3).body());
        assertMalformed(OpCode.FILTERED_LIST, list(null, 0).body());
        assertMalformed(OpCode.KEEPER_MULTI_READ, multi(writes).body());
        assertEquals(ErrorCode.MARSHALLING_ERROR, apply(rig, multi(List.of(list("/a", 0)))));
        assertEquals(ErrorCode.MARSHALLING_ERROR, apply(rig, remove(null, 5)));
        for (String path : List.of("/", "", "a", "/a/", "//a", "/zookeeper", "/zookeeper/quota")) {
            assertEquals(ErrorCode.BAD_ARGUMENTS, apply(rig, remove(path, -1)), path);
        }
        byte[] sequential = Rig.createBody("/s", "", Rig.OPEN, CreateFlags.PERSISTENT_SEQUENTIAL);
        assertEquals(ErrorCode.BAD_ARGUMENTS, rig.apply(OpCode.CREATE_IF_NOT_EXISTS, sequential));
        assertEquals(content, rig.machine.contentDigest());
    }

    private void assertMalformed(int opcode, byte[] body) {
        assertEquals(ErrorCode.MARSHALLING_ERROR, rig.read(opcode, body, null).err());
    }

    @Test
    void tooManyChildrenAreRefusedWithoutListingThem() {
        createAll("/wide");
        rig.checkpoint();
        rig.base.node("/wide", rig.base.find("/wide").withChild(0, RemovalBudget.MAX_ZNODES, 1));
        Rig reopened = new Rig(rig.base, KeeperRequests.options(false, CACHE_BYTES));

        assertEquals(ErrorCode.NOT_EMPTY, apply(reopened, remove("/wide", -1)));
        assertEquals(0, rig.base.scans);
    }

    @Tag("slow")
    @Test
    void theRemovalsOfAMultiShareOneBudget() {
        String name = "/" + "n".repeat(RemovalBudget.MAX_PATH_BYTES / 2);
        createAll("/a", "/a" + name, "/b", "/b" + name);

        apply(rig, multi(List.of(remove("/a", -1), remove("/b", -1))));
        assertEquals(new Failure(1, ErrorCode.NOT_EMPTY), failureOf(rig));
        assertEquals(1, rig.stat("/a").numChildren());
        assertEquals(ErrorCode.OK, apply(rig, remove("/a", -1)));
        assertEquals(ErrorCode.OK, apply(rig, remove("/b", -1)));
    }

    /** Admission counts a removal by its limit, so many with a small limit can share a slot. */
    @Test
    void theLimitAlsoBoundsThePathsOfARemoval() {
        String top = "/" + "t".repeat(5000);
        createAll("/a", "/a/" + "n".repeat(5000), top);

        assertEquals(ErrorCode.NOT_EMPTY, apply(rig, remove("/a", 5)));
        assertEquals(ErrorCode.OK, apply(rig, remove("/a", 6)));
        assertEquals(ErrorCode.OK, apply(rig, remove(top, 1)));
    }

    @Test
    void pathsThatAreNotAsciiCountThreeTimesAndTheirCopiesCountAsChanges() {
        createAll("/a", "/a/" + "\u4e2d".repeat(1990));
        rig.checkpoint();

        assertEquals(ErrorCode.NOT_EMPTY, apply(rig, remove("/a", 5)));
        assertEquals(ErrorCode.OK, apply(rig, remove("/a", 6)));
        assertTrue(rig.machine.changedBytes() > (Character.BYTES + 3) * 1990);
    }

    @Test
    void theLargestLimitIsTheLastThatFits() {
        for (long heapBytes = 1 << 20; heapBytes < 80_000_000; heapBytes += 1 << 20) {
            int limit = RemovalBudget.largestLimit(heapBytes);
            assertTrue(RemovalBudget.maxHeapBytes(limit) <= heapBytes);
            assertTrue(RemovalBudget.maxHeapBytes(limit + 1) > heapBytes);
        }
        assertEquals(RemovalBudget.MAX_ZNODES, RemovalBudget.largestLimit(80_000_000));
    }

    @Test
    void theReplyTellsTheServersLimitFromTheRequests() {
        createAll("/a", "/a/" + "n".repeat(5000));
        assertEquals(ErrorCode.NOT_EMPTY, apply(rig, remove("/a", 2)));
        assertTrue(rig.reply.removalTooLarge);
        assertEquals(ErrorCode.NOT_EMPTY, apply(rig, remove("/a", 1)));
        assertFalse(rig.reply.removalTooLarge);
    }

    @Test
    void aLowDiskAdmitsSmallRemovalsAndExistingZnodes() {
        createAll("/a");
        RequestLimits limits = rig.machine.requestLimits(10, HeapShare.UNLIMITED);
        assertEquals(ErrorCode.OK, admit(limits, multi(List.of(remove("/a", -1), remove("/b", -1)))));
        assertEquals(RemovalBudget.MAX_ZNODES, limits.removableZnodes());
        assertEquals(RemovalBudget.MAX_ZNODES, limits.affordableZnodes());

        limits.setDiskLevel(DiskLevel.LOW, 0);
        assertEquals(ErrorCode.OK, admit(limits, remove("/a", 1000)));
        assertEquals(ErrorCode.OK, admit(limits, multi(List.of(check("/a"), remove("/a", 1000)))));
        assertEquals(ErrorCode.OK, admit(limits, multi(List.of(remove("/a", 1000), remove("/b", 1)))));
        assertEquals(List.of(1001, 1000), List.of(limits.removableZnodes(), limits.affordableZnodes()));
        assertEquals(ErrorCode.OK, admit(limits, create(OpCode.CREATE_IF_NOT_EXISTS, "/a")));
        assertEquals(ErrorCode.SYSTEM_ERROR, admit(limits, create(OpCode.CREATE_IF_NOT_EXISTS, "/b")));
    }

    private static int admit(RequestLimits limits, Part request) {
        return limits.check(request.opcode(), Rig.SESSION, Identities.NONE, request.body(), 0, request.body().length);
    }

    @Test
    void aRemovalIsReplayedButNotOneThatWasRolledBack() throws Exception {
        createAll("/a", "/a/b", "/a/b/c", "/a/d");
        long seenZxid = rig.reply.zxid;
        rig.turn = steps -> true;
        apply(rig, multi(List.of(remove("/a", 4), KeeperRequests.check("/missing"))));
        assertEquals(ErrorCode.OK, apply(rig, remove("/a", 4)));

        byte[] setWatches2 = Rig.body(out -> out.writeLong(seenZxid)
                .writeStrings(List.of())
                .writeStrings(List.of())
                .writeStrings(List.of())
                .writeStrings(List.of())
                .writeStrings(List.of("/a")));
        Recorder watcher = new Recorder();
        assertTrue(rig.machine
                .replay(setWatches2, watcher, EventReplay.Scope.WHOLE)
                .advance(steps -> false));
        assertEquals(
                Stream.of("/a/d", "/a/b/c", "/a/b", "/a")
                        .map(path -> EventType.NODE_DELETED + " " + path + " " + rig.reply.zxid)
                        .toList(),
                watcher.take());
    }

    @Test
    void aRemovalAboveABarrierPathNeedsABarrier() {
        createAll("/a", "/a/locks", "/b");
        rig.machine.barrierPaths().set(List.of("/a/locks"));
        apply(rig, remove("/b", 5));
        assertFalse(rig.reply.needsBarrier);
        apply(rig, remove("/a", 5));
        assertTrue(rig.reply.needsBarrier);
        apply(rig, remove("/a", 5));
        assertTrue(rig.reply.needsBarrier, "a retry also reports that the barrier path is gone");
        apply(rig, remove("/a/lock", 5));
        assertFalse(rig.reply.needsBarrier);
    }

    @Test
    void aLongFilteredListIsPreparedInSlicesAndFollowsChanges() {
        createAll("/a");
        for (int i = 0; i < 600; i++) {
            rig.made("/a/n" + i, i % 200 == 0 ? Rig.EPHEMERAL : 0);
        }
        rig.checkpoint();
        byte[] request = list("/a", ReadRequest.EPHEMERAL_ONLY).body();
        assertTrue(rig.machine.needsPreparation(OpCode.FILTERED_LIST, Identities.NONE, request, 0, request.length));
        Preparation preparation = rig.machine.prepare(OpCode.FILTERED_LIST, Identities.NONE, request);
        int[] steps = {0};
        int slices = 0;
        while (!preparation.goOn(taken -> (steps[0] += taken) > 100)) {
            steps[0] = 0;
            rig.delete("/a/n" + 200 * slices++, -1);
        }
        rig.made("/a/late", Rig.EPHEMERAL);

        long finds = rig.base.finds;
        Rig.Answer answer = rig.read(OpCode.FILTERED_LIST, request, null);
        assertEquals(List.of("late"), Rig.decode(answer.body(), JuteReader::readStrings));
        assertEquals(finds, rig.base.finds);
    }

    @Test
    void aFilteredListThatDoesNotFitTheCacheIsTooLargeForOneStepUnlessItIsShort() {
        Rig small = KeeperRequests.newRig(4000);
        small.made("/a", 0);
        for (int i = 0; i < FilteredLists.MAX_UNCACHED_CHILDREN; i++) {
            small.made("/a/n" + i, 0);
        }
        byte[] request = list("/a", ReadRequest.EPHEMERAL_ONLY).body();
        assertEquals(
                ErrorCode.OK, small.read(OpCode.FILTERED_LIST, request, null).err());

        small.made("/a/last", 0);
        assertThrows(RecordTooLargeException.class, () -> small.read(OpCode.FILTERED_LIST, request, null));
    }

    @Test
    void aFilteredListTakesOneStepAgainOnceEnoughChildrenAreGone() {
        createAll("/a");
        String stem = "/a/" + "n".repeat(100);
        for (int i = 0; i < 6000; i++) {
            rig.made(stem + i, 0);
        }
        byte[] request = list("/a", ReadRequest.EPHEMERAL_ONLY).body();
        assertThrows(RecordTooLargeException.class, () -> rig.read(OpCode.FILTERED_LIST, request, null));

        for (int i = FilteredLists.MAX_UNCACHED_CHILDREN + 1; i < 6000; i++) {
            rig.delete(stem + i, -1);
        }
        assertThrows(
                RecordTooLargeException.class,
                () -> rig.read(OpCode.FILTERED_LIST, request, null),
                "only a preparation, which runs in slices, tries again");
        assertTrue(rig.machine.needsPreparation(OpCode.FILTERED_LIST, Identities.NONE, request, 0, request.length));
        assertTrue(rig.machine
                .prepare(OpCode.FILTERED_LIST, Identities.NONE, request)
                .goOn(Turn.ENDLESS));
        assertEquals(ErrorCode.OK, rig.read(OpCode.FILTERED_LIST, request, null).err());
    }

    @Test
    void providersAreAskedOnceAboutAWholeSubtree() {
        createAll("/a");
        for (String team : List.of("red", "blue")) {
            Id id = new Id("team", team);
            AclDecisions valid = new AclDecisions();
            valid.add(new AclQuestion(AclQuestion.Kind.IS_VALID, 0, id, null, 0, null), false, true);
            rig.identities = new Identities(List.of(DigestAuth.SUPER)).with(valid);
            assertEquals(ErrorCode.OK, rig.create("/a/" + team, "", List.of(new Acl(Perms.ALL, id)), 0));
        }
        Identities member = new Identities(List.of(new Id("team", "ann")));
        rig.identities = member;
        rig.turn = steps -> true;
        assertEquals(StateMachine.UNDECIDED, apply(rig, remove("/a", 5)));
        List<AclQuestion> questions = rig.reply.questions;
        assertEquals(2, questions.size());

        for (boolean dependsOnPath : new boolean[] {true, false}) {
            AclDecisions decisions = new AclDecisions();
            questions.forEach(question -> decisions.add(question, dependsOnPath, true));
            rig.identities = member.with(decisions);
            assertEquals(dependsOnPath ? ErrorCode.NO_AUTH : ErrorCode.OK, apply(rig, remove("/a", 5)));
        }
    }
}
