package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.state.requests.KeeperRequests.apply;
import static org.lockstep.state.requests.KeeperRequests.check;
import static org.lockstep.state.requests.KeeperRequests.everybody;
import static org.lockstep.state.requests.KeeperRequests.list;
import static org.lockstep.state.requests.KeeperRequests.multi;
import static org.lockstep.state.requests.KeeperRequests.read;
import static org.lockstep.state.requests.KeeperRequests.remove;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.HeapShare;
import org.lockstep.state.MultiReadLimits;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.requests.KeeperRequests.Part;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;
import org.lockstep.wire.RecordTooLargeException;

/** A read in time slices has the results and the events of the same read in one step. */
class SlicedReadTest {
    private static final long OTHER_SESSION = Rig.SESSION + 1;
    private static final int SMALL_CACHE_BYTES = 8000;

    private Rig rig = KeeperRequests.newRig(SMALL_CACHE_BYTES);
    private LargeReplies large = new LargeReplies(100, 1 << 20);
    private Random random = new Random(0);
    private final Recorder watcher = new Recorder();
    private Checkpoint frozen;

    /** Measures and writes a reply, one slice at a time. */
    private final class Sender {
        private final StreamedReply reply;
        private final JuteWriter sent = new JuteWriter();
        private boolean measured;
        private boolean done;

        Sender(StreamedReply reply) {
            this.reply = reply;
        }

        void sendSlice() {
            Turn turn = steps -> random.nextInt(4) == 0;
            if (!measured) {
                measured = reply.measure(turn);
            } else if (!done) {
                JuteWriter chunk = new JuteWriter();
                done = reply.write(chunk, 200, turn);
                assertTrue(chunk.length() < 400, "large data is split");
                sent.writeRaw(chunk.array(), 0, chunk.length());
            }
        }

        byte[] finish(Runnable betweenSlices) {
            while (!done) {
                betweenSlices.run();
                sendSlice();
            }
            assertEquals(reply.length(), sent.length());
            reply.close();
            return sent.toByteArray();
        }
    }

    private StreamedReply begin(int opcode, byte[] request) throws MalformedRecordException {
        return rig.machine.readInSlices(rig.machine.plan(opcode, request), Identities.NONE, watcher, large);
    }

    private StreamedReply begin(List<Part> parts) throws MalformedRecordException {
        return begin(OpCode.KEEPER_MULTI_READ, multi(parts).body());
    }

    @Tag("slow")
    @Test
    void resultsAndEventsAreThoseOfOneMoment() throws Exception {
        int events = 0;
        for (int seed = 0; seed < 150; seed++) {
            random = new Random(seed);
            rig = KeeperRequests.newRig(SMALL_CACHE_BYTES);
            frozen = null;
            rig.createSession(OTHER_SESSION, 10_000);
            IntStream.range(0, 200).forEach(i -> change());
            List<Part> parts =
                    IntStream.range(0, 30).mapToObj(i -> randomRead()).toList();
            Recorder reference = new Recorder();
            byte[] expected = rig.read(OpCode.KEEPER_MULTI_READ, multi(parts).body(), reference)
                    .body();

            Sender sender = new Sender(begin(parts));
            rig.turn = steps -> random.nextBoolean();
            rig.betweenTurns = sender::sendSlice;
            assertEquals(results(expected), results(sender.finish(this::change)), "seed " + seed);

            IntStream.range(0, 50).forEach(i -> change());
            List<String> expectedEvents = reference.take();
            assertEquals(expectedEvents, watcher.take(), "seed " + seed);
            events += expectedEvents.size();
        }
        assertTrue(events > 400, events + " events");
    }

    private String randomPath() {
        String parent = "/p" + random.nextInt(3);
        return random.nextInt(3) == 0 ? parent : parent + "/\u00e4" + random.nextInt(8);
    }

    private Part randomRead() {
        List<String> special = List.of("/", "/keeper", "/keeper/api_version", "/zookeeper/config", "//", "/\0");
        String path = random.nextInt(8) == 0 ? special.get(random.nextInt(special.size())) : randomPath();
        int[] opcodes = {OpCode.EXISTS, OpCode.GET_DATA, OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2};
        return random.nextInt(4) == 0
                ? list(path, random.nextInt(3))
                : read(opcodes[random.nextInt(opcodes.length)], path, random.nextBoolean());
    }

    private void change() {
        String path = randomPath();
        String data = random.nextInt(10) == 0 ? null : "x".repeat(random.nextInt(1500));
        switch (random.nextInt(20)) {
            case 0, 1 -> rig.delete(path, -1);
            case 2, 3, 4 -> rig.set(path, data, -1);
            case 5 -> rig.setAcl(path, everybody(Perms.ALL - (random.nextInt(3) == 0 ? Perms.READ : 0)), -1);
            case 6 -> apply(rig, multi(List.of(remove(path, 100), check(randomPath()))));
            case 7, 8, 9 -> {
                rig.sessionId = OTHER_SESSION;
                rig.create(path + (path.length() == 3 ? "/e" : ""), data, Rig.OPEN, Rig.EPHEMERAL);
                rig.sessionId = Rig.SESSION;
            }
            case 10 -> {
                rig.closeSession(OTHER_SESSION);
                rig.createSession(OTHER_SESSION, 10_000);
            }
            case 11, 12 -> continueCheckpoint();
            default -> rig.create(path, data);
        }
    }

    private void continueCheckpoint() {
        if (frozen == null) {
            frozen = rig.machine.freeze(Rig.bytes("mark"));
        } else {
            frozen.writeTo(rig.base);
            rig.machine.checkpointDone(frozen);
            frozen = null;
        }
    }

    /** Each result as text. The names of children have no order, so they are sorted. */
    private static List<String> results(byte[] reply) throws MalformedRecordException {
        JuteReader in = new JuteReader(reply);
        List<String> results = new ArrayList<>();
        for (int type = in.readInt(); !in.readBoolean(); type = in.readInt()) {
            int error = in.readInt();
            String result = type + " " + error;
            if (error == ErrorCode.OK && type == OpCode.GET_DATA) {
                result += " " + in.readString();
            } else if (error == ErrorCode.OK && type != OpCode.EXISTS) {
                result += " " + in.readStrings().stream().sorted().toList();
            }
            results.add(error == ErrorCode.OK && type != OpCode.GET_CHILDREN ? result + Rig.Stat.read(in) : result);
        }
        assertEquals(Integer.BYTES, in.remaining());
        return results;
    }

    @Test
    void aFilteredListAloneReportsItsErrorInTheHeader() throws Exception {
        rig.made("/a", 0);
        rig.made("/a/ephemeral", Rig.EPHEMERAL);
        rig.made("/a/persistent", 0);
        byte[] request = list("/a", ReadRequest.PERSISTENT_ONLY).body();
        StreamedReply before = begin(OpCode.FILTERED_LIST, request);
        rig.setAcl("/a/ephemeral", everybody(Perms.ADMIN), -1);
        StreamedReply after = begin(OpCode.FILTERED_LIST, request);

        assertTrue(after.measure(Turn.ENDLESS));
        assertEquals(ErrorCode.NO_AUTH, after.error());
        assertEquals(List.of("persistent"), new JuteReader(new Sender(before).finish(() -> {})).readStrings());
    }

    @Test
    void onlyChangesToItsOwnZnodesTakeMemory() throws Exception {
        large = new LargeReplies(100, 20_000);
        for (int i = 0; i < 20; i++) {
            rig.create("/read" + i, "x".repeat(5000));
            rig.create("/other" + i, "x".repeat(5000));
        }
        StreamedReply reply = begin(IntStream.range(0, 20)
                .mapToObj(i -> read(OpCode.GET_DATA, "/read" + i, false))
                .toList());
        for (int i = 0; i < 20; i++) {
            rig.set("/other" + i, "", -1);
            rig.set("/read0", "y".repeat(5000), -1);
        }
        assertFalse(reply.isClosed());

        for (int i = 0; i < 20; i++) {
            assertEquals(ErrorCode.OK, rig.set("/read" + i, "", -1));
        }
        assertTrue(reply.isClosed());
    }

    @Test
    void aWatchWithoutMemoryFailsItsPartInBothPasses() throws Exception {
        rig.machine.limitWatches(new HeapShare(0, 0));
        StreamedReply reply = begin(List.of(read(OpCode.EXISTS, "/a", true), read(OpCode.EXISTS, "/a", false)));
        Sender sender = new Sender(reply);
        while (!sender.measured) {
            sender.sendSlice();
        }
        assertTrue(reply.hasRefusedWatch());
        rig.machine.limitWatches(HeapShare.UNLIMITED);
        assertEquals(List.of("3 -8", "3 -101"), results(sender.finish(() -> {})));
    }

    @Test
    void badRequestsAreRefusedBeforeTheySetAWatch() {
        Part watched = read(OpCode.EXISTS, "/a", true);
        assertThrows(MalformedRecordException.class, () -> begin(List.of(watched, check("/a"))));
        List<Part> tooMany = IntStream.rangeClosed(0, ReadPlan.MAX_WATCHED_PATHS)
                .mapToObj(i -> read(OpCode.EXISTS, "/" + i, true))
                .toList();
        assertThrows(RecordTooLargeException.class, () -> begin(tooMany));
        assertEquals(0, rig.machine.watchCount());
    }

    /** The response counts 100 bytes of data and 7 for the child's name, whose three characters take six bytes. */
    private byte[] zooKeeperRequest() {
        rig.create("/a", "x".repeat(100));
        rig.create("/a/\u00f6n\u4e2d", null);
        rig.create("/closed", "secret", everybody(Perms.ADMIN), 0);
        return multi(List.of(
                        read(OpCode.GET_DATA, "/a", true),
                        read(OpCode.GET_CHILDREN, "/a", true),
                        read(OpCode.GET_DATA, "/a/\u00f6n\u4e2d", false),
                        read(OpCode.GET_CHILDREN, "/a/\u00f6n\u4e2d", false),
                        read(OpCode.GET_DATA, "/closed", false),
                        read(OpCode.GET_CHILDREN, "/missing", false)))
                .body();
    }

    @Test
    void zooKeepersFormIsTheSameInSlicesAndSetsNoWatches() throws Exception {
        byte[] request = zooKeeperRequest();
        rig.machine.limitMultiReads(new MultiReadLimits(6, 107));
        byte[] expected = rig.read(OpCode.MULTI_READ, request, watcher).body();

        Sender sender = new Sender(begin(OpCode.MULTI_READ, request));

        assertArrayEquals(expected, sender.finish(() -> rig.set("/a", "later", -1)));
        assertEquals(0, rig.machine.watchCount());
        byte[] keeperOnly = multi(List.of(read(OpCode.EXISTS, "/a", false))).body();
        assertThrows(MalformedRecordException.class, () -> begin(OpCode.MULTI_READ, keeperOnly));
    }

    @Test
    void limitsAreTheSameInOneStepAndInSlices() throws Exception {
        byte[] request = zooKeeperRequest();
        for (MultiReadLimits limits : List.of(new MultiReadLimits(5, 0), new MultiReadLimits(0, 106))) {
            rig.machine.limitMultiReads(limits);
            Exception refusal =
                    assertThrows(MultiReadLimitException.class, () -> rig.read(OpCode.MULTI_READ, request, watcher));

            StreamedReply reply = begin(OpCode.MULTI_READ, request);

            assertTrue(reply.measure(Turn.ENDLESS));
            assertEquals(ErrorCode.BAD_ARGUMENTS, reply.error());
            assertEquals(refusal.getMessage(), reply.refusal());
        }
    }

    @Test
    void repliesThatWaitForTheirClientsNeedNotHoldTheirData() throws Exception {
        large = new LargeReplies(100, 200_000);
        String data = IntStream.range(0, 10_000).mapToObj(Integer::toString).collect(Collectors.joining());
        rig.create("/a", data);
        rig.checkpoint();
        byte[] request = multi(List.of(read(OpCode.GET_DATA, "/a", false))).body();
        byte[] expected = rig.read(OpCode.MULTI_READ, request, watcher).body();
        List<Sender> senders = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            Sender sender = new Sender(begin(OpCode.MULTI_READ, request));
            while (sender.sent.length() == 0 && !sender.done) {
                sender.sendSlice();
            }
            senders.add(sender);
        }

        for (Sender sender : senders.subList(0, 19)) {
            assertArrayEquals(expected, sender.finish(() -> {}));
        }
        rig.delete("/a", -1);
        rig.checkpoint();
        assertArrayEquals(expected, senders.get(19).finish(() -> {}));
    }

    @Test
    void measuringStopsAtTheLimitOfTheProtocol() throws Exception {
        rig = KeeperRequests.newRig(100 << 20);
        rig.create("/a", "x".repeat(1 << 20));
        StreamedReply reply = begin(Collections.nCopies(10_000, read(OpCode.GET_DATA, "/a", false)));
        assertTrue(reply.measure(Turn.ENDLESS));
        assertEquals(2048, reply.length() >> 20);
    }
}
