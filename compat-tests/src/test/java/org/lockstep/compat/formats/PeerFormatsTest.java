package org.lockstep.compat.formats;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.compat.formats.Samples.BALLOT;
import static org.lockstep.compat.formats.Samples.FIRST;
import static org.lockstep.compat.formats.Samples.FIRST_VIEW;
import static org.lockstep.compat.formats.Samples.POSITION;
import static org.lockstep.compat.formats.Samples.SLOT;
import static org.lockstep.compat.formats.Samples.TRIM;
import static org.lockstep.compat.formats.Samples.VIEW;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.MessageCodec;
import org.lockstep.ensemble.codec.RecordCodec;
import org.lockstep.ensemble.codec.WireWriter;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Progress;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ServerSettings.Activation;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;

/** The messages that servers exchange, and the records that they store about their ensemble. */
class PeerFormatsTest {
    private static final Message COMMIT_LIMIT = new Message.CommitLimit(100_000_000);

    private static final Ballot EARLIER = new Ballot(299, 1, 0x1111);
    private static final Report REPORT = new Report(7, FIRST, TRIM, Kept.FLUSHED, 450);

    private static List<Message> messagesOfLevel1() {
        long[] appended = {10, -1};
        long[] fsynced = {9, -1};
        return List.of(
                new Message.Data(SLOT, 1),
                new Message.RowUpdate(new Row(8, 500, 12, 11, appended, fsynced, 640, 576, 2, 1, true, false)),
                new Message.Resume(8, 200, true),
                new Message.Status(7, 8, true, false, false),
                new Message.Status(7, 8, false, true, false),
                new Message.Status(7, 8, false, false, true),
                new Message.Prepare(1, BALLOT, null),
                new Message.Prepare(2, BALLOT, FIRST_VIEW),
                new Message.Promise(8, BALLOT, REPORT, EARLIER, VIEW),
                new Message.Promise(8, BALLOT, Report.withoutBase(7), Ballot.NONE, null),
                new Message.Refused(8, BALLOT),
                new Message.Accept(8, BALLOT, VIEW),
                new Message.Accepted(8, BALLOT),
                new Message.Decided(VIEW),
                new Message.Lease(1000, 900, 0x2222),
                new Message.JoinRequest(8, true),
                new Message.TransferRequest(BALLOT, 3, FIRST_VIEW, 2),
                new Message.Transfer(BALLOT, 3, FIRST_VIEW, null),
                new Message.JoinReady(BALLOT, 3, 8),
                new Message.Lacking(7, Trim.of(100, -1), TRIM),
                new Message.Follow(5, POSITION),
                new Message.Feed(5, POSITION, List.of(VIEW), List.of(SLOT), true, Position.START),
                new Message.Behind(5),
                new Message.FeedAck(5, POSITION),
                new Message.Forward(5, 6, SLOT.payload()),
                new Message.CloseForwards(8, FIRST, 5),
                new Message.ForwardsClosed(8, FIRST, 5, 200),
                new Message.Fenced(5));
    }

    /** What version 3 adds. Each flag is set in one sample of its own. */
    private static List<Message> messagesOfLevel2() {
        List<Message> messages = new ArrayList<>();
        messages.add(new Message.Lease(1000, 900, 0x2222, 250_000_000));
        messages.add(new Message.Ping(1000, true));
        for (StandbyReason reason : EnumSet.range(StandbyReason.STALLED, StandbyReason.STOPPING)) {
            messages.add(new Message.Lag(Map.of(3, reason)));
        }
        messages.add(new Message.Decided(Samples.VIEW_OF_LEVEL_2));
        for (int flag = 0; flag < 5; flag++) {
            FsyncPolicy policy = List.of(FsyncPolicy.DURABLE, FsyncPolicy.NO_SYNC, FsyncPolicy.WRITE_BARRIER)
                    .get(flag % 3);
            Activation activation = List.of(Activation.WAITING, Activation.READY, Activation.REQUESTED)
                    .get(flag % 3);
            SharedSettings wanted =
                    new SharedSettings(2, policy, List.of("/a"), flag == 0, flag == 1, flag == 2, flag == 3, flag == 4);
            messages.add(new Message.Settings(new ServerSettings(wanted, activation, Map.of("key", "value"))));
        }
        return messages;
    }

    private static List<Message> clockMessages() {
        return List.of(
                new Message.ClockQuery(1000),
                new Message.ClockReading(1000, 1_700_000_000_000L, 1_700_000_000_000_500L),
                new Message.ClockReading(1000, 1_700_000_000_000L, Message.ClockReading.NOT_AGREED));
    }

    private static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(PeerFormatsTest::kindsOf)
                : Stream.of(type);
    }

    static Message promise(Progress progress) {
        return new Message.Promise(8, BALLOT, Report.withoutBase(7), Ballot.NONE, null, progress);
    }

    @Test
    void messagesOfProtocolVersion4() throws Exception {
        List<Message> messages = new ArrayList<>(clockMessages());
        messages.add(promise(new Progress(513, OptionalLong.empty())));
        messages.add(promise(new Progress(-1, OptionalLong.of(256))));
        messages.add(new Message.JoinRequest(8, true, POSITION));
        verify(GoldenFile.of("peer-messages", 4), messages);
    }

    @Test
    void messagesOfProtocolVersion5() throws Exception {
        Message closed = promise(new Progress(513, OptionalLong.empty(), true));
        Message slow = new Message.Lag(Map.of(3, StandbyReason.SLOW_DISK));
        verify(GoldenFile.of("peer-messages", 5), List.of(closed, COMMIT_LIMIT, slow));
    }

    @Test
    void messagesOfProtocolVersion7() throws Exception {
        Message report = new Message.Lag(Map.of(2, StandbyReason.LOW_DISK, 3, StandbyReason.RELAPSED));
        verify(GoldenFile.of("peer-messages", 7), List.of(report));
    }

    @Test
    void everyKindOfMessageHasASample() {
        Set<Class<?>> missing = kindsOf(Message.class).collect(Collectors.toCollection(HashSet::new));
        messagesOfLevel1().forEach(message -> missing.remove(message.getClass()));
        messagesOfLevel2().forEach(message -> missing.remove(message.getClass()));
        clockMessages().forEach(message -> missing.remove(message.getClass()));
        missing.remove(COMMIT_LIMIT.getClass());
        missing.remove(Level5FormatsTest.OBSTACLE.getClass());
        assertEquals(Set.of(), missing);
    }

    @Test
    void messagesOfProtocolVersion3() throws Exception {
        verify(GoldenFile.of("peer-messages", 3), messagesOfLevel2());
    }

    @Test
    void recordsOfFormat2() throws Exception {
        GoldenFile golden = GoldenFile.of("ensemble-records", 2);
        add(golden, "view with settings", Samples.VIEW_OF_LEVEL_2);
        add(golden, "accepted view", new AcceptorRecord(8, FIRST_VIEW, BALLOT, EARLIER, Samples.VIEW_OF_LEVEL_2, null));
        golden.verify();
    }

    @Test
    void messagesOfProtocolVersion2() throws Exception {
        verify(GoldenFile.of("peer-messages", 2), messagesOfLevel1());
    }

    @Test
    void recordsOfFormat1() throws Exception {
        GoldenFile golden = GoldenFile.of("ensemble-records", 1);
        add(golden, "first view", FIRST_VIEW);
        add(golden, "view with a roster", VIEW);
        for (ViewRecord.Origin origin : List.of(ViewRecord.Origin.RESTART, ViewRecord.Origin.RESTART_CUT)) {
            ViewRecord view = new ViewRecord(8, Samples.ENSEMBLE, Samples.MEMBERS, Samples.VOTERS, origin, FIRST, TRIM);
            add(golden, "view after " + origin, view);
        }
        for (Kept kept : List.of(Kept.ALL, Kept.FLUSHED, Kept.STABLE)) {
            Report report = new Report(7, FIRST, TRIM, kept, 450);
            add(golden, "promise, kept " + kept, new AcceptorRecord(8, null, BALLOT, Ballot.NONE, null, report));
        }
        add(golden, "accepted view", new AcceptorRecord(8, FIRST_VIEW, BALLOT, EARLIER, VIEW, null));
        golden.add("member", RecordCodec.encode(FIRST)).add("trim", RecordCodec.encode(TRIM));
        golden.verify();
        assertEquals(FIRST, RecordCodec.decodeMember(ByteBuffer.wrap(golden.stored("member"))));
        assertEquals(TRIM, RecordCodec.decodeTrim(ByteBuffer.wrap(golden.stored("trim"))));
    }

    static void add(GoldenFile golden, String name, ViewRecord view) throws MalformedMessageException {
        byte[] bytes = RecordCodec.encode(view);
        golden.add(name, bytes);
        assertEquals(view, RecordCodec.decodeView(ByteBuffer.wrap(bytes)));
    }

    static void add(GoldenFile golden, String name, AcceptorRecord record) throws MalformedMessageException {
        byte[] bytes = RecordCodec.encode(record);
        golden.add(name, bytes);
        assertEquals(record, RecordCodec.decodeAcceptor(ByteBuffer.wrap(bytes)));
    }

    static void verify(GoldenFile golden, List<Message> messages) throws Exception {
        for (Message message : messages) {
            byte[] bytes = encode(message);
            golden.add(message.getClass().getSimpleName(), bytes);
            assertArrayEquals(bytes, encode(MessageCodec.decode(ByteBuffer.wrap(bytes))), message.toString());
        }
        golden.verify();
    }

    static byte[] encode(Message message) {
        WireWriter out = new WireWriter();
        MessageCodec.encode(message, out);
        byte[] payload = MessageCodec.payload(message);
        return payload == null
                ? out.toByteArray()
                : ByteBuffer.allocate(out.length() + payload.length)
                        .put(out.toByteArray())
                        .put(payload)
                        .array();
    }
}
