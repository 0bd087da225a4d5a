package org.lockstep.zkfiles.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.StoppedDirectory;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.apply.OfflineReplay;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.store.StateFiles;
import org.lockstep.store.StateStore;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.common.StateSnapshot;
import org.lockstep.store.table.Parity;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Findings.Coverage;

/** Replays logs in the states that are hard to catch a real server in. Each slot creates one znode. */
class SurvivorTest {
    private static final StorageOptions SMALL = new StorageOptions(1 << 24, 1 << 16, 0);
    private static final long SESSION = 7;
    private static final long TIME_MILLIS = 1_700_000_000_000L;
    private static final UUID ENSEMBLE = UUID.randomUUID();
    private static final List<MemberId> MEMBERS = IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new MemberId(id, UUID.randomUUID(), id))
            .toList();
    private static final SharedSettings DEFAULTS = SharedSettings.of(2, FsyncPolicy.DURABLE);
    private static final ViewRecord FIRST = view(1, Trim.nothing(0), null);

    @TempDir
    private Path temp;

    private List<String> skipped = List.of();
    private String bootId;

    /** The result of a replay. */
    private record Replayed(Findings findings, List<String> znodes, SharedSettings settings, LostWrites lost) {}

    private static ViewRecord view(long id, Trim trim, SharedSettings settings) {
        List<Voter> voters = MEMBERS.stream()
                .map(member -> new Voter(member.serverId(), member.diskId()))
                .toList();
        ViewRecord.Origin origin = id == 1 ? ViewRecord.Origin.BOOTSTRAP : ViewRecord.Origin.SURVIVORS;
        return new ViewRecord(
                id, ENSEMBLE, MEMBERS, voters, origin, id == 1 ? null : MEMBERS.get(0), trim, null, settings);
    }

    private static Slot slot(Position position, int opcode, JuteWriter body) {
        BatchWriter batch = new BatchWriter();
        batch.begin(TIME_MILLIS + position.index());
        batch.add(opcode, SESSION, 0, 1, Identities.NONE.encoded(), body.array(), 0, body.length());
        return new Slot(position, batch.toByteArray());
    }

    private static Slot session() {
        return slot(
                new Position(1, 0, 0),
                OpCode.CREATE_SESSION,
                new SessionOwner(1, 1).writeTo(new JuteWriter().writeInt(9000)));
    }

    /** Creates a znode that nobody may create children of. */
    private static Slot create(long viewId, long index, int rank, String path) {
        JuteWriter body = new JuteWriter()
                .writeString(path)
                .writeBuffer(("data of " + path).getBytes(StandardCharsets.UTF_8))
                .writeInt(1)
                .writeInt(Perms.READ)
                .writeString("world")
                .writeString("anyone")
                .writeInt(0);
        return slot(new Position(viewId, index, rank), OpCode.CREATE, body);
    }

    private static long zxid(long viewId, long counter) {
        return viewId << 32 | counter;
    }

    private Path data() {
        return temp.resolve("data");
    }

    private Path file(String name) {
        return data().resolve("lockstep-3").resolve(name);
    }

    private DataDirectory directory() {
        return bootId == null ? DataDirectory.open(data(), SMALL) : DataDirectory.open(data(), SMALL, bootId);
    }

    private void write(Consumer<LmdbLog> steps) {
        try (DataDirectory directory = directory();
                LmdbLog log = LmdbLog.openMember(directory, FsyncPolicy.DURABLE, SMALL, new MetricRegistry())) {
            steps.accept(log);
            log.sync();
        }
    }

    private void writeFirstView(Slot... slots) {
        write(log -> {
            log.install(FIRST, MEMBERS.get(0), Effect.Base.EMPTY, Trim.nothing(0));
            log.secure(List.of(session()));
            log.secure(List.of(slots));
        });
    }

    private void install(ViewRecord view, Slot... slots) {
        write(log -> {
            log.install(view, MEMBERS.get(0), Effect.Base.LOG, view.trim());
            log.secure(List.of(slots));
        });
    }

    private void checkpoint(Slot... slots) throws IOException {
        try (DataDirectory directory = directory();
                StateStore store = StateStore.open(directory, new MetricRegistry())) {
            StateMachine state = new StateMachine(store, StateOptions.DEFAULTS);
            DeadlyRequests none = DeadlyRequests.open(temp.resolve("applying"), "", null, null, List.of(), false);
            OfflineReplay replay = new OfflineReplay(state, new LostWrites(), none, store::write);
            replay.beginView(FIRST);
            replay.apply(session());
            List.of(slots).forEach(replay::apply);
            OfflineReplay.checkpoint(state, replay.applied(), store::write);
        }
    }

    private Replayed replay() throws IOException {
        try (StoppedDirectory source = StoppedDirectory.lock(data(), data());
                Survivor survivor = Survivor.replay(
                        source, Files.createTempDirectory(temp, "scratch"), new Survivor.Settings(DEFAULTS, skipped));
                StateSnapshot tree = survivor.snapshot()) {
            List<String> znodes = new ArrayList<>();
            for (String path : List.of("/a", "/a/x", "/a/y", "/b", "/c", "/d")) {
                if (tree.find(path) != null) {
                    znodes.add(path);
                }
            }
            return new Replayed(survivor.findings(), znodes, survivor.sharedSettings(), survivor.lostWrites());
        }
    }

    private static void corrupt(Path file, String text) throws IOException {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertTrue(content.contains(text), file + " lacks " + text);
        Files.writeString(file, content.replace(text, "#" + text.substring(1)), StandardCharsets.ISO_8859_1);
    }

    @Test
    void aMemberHasItsWriteAheadFilesAndLaterViewsReplayed() throws IOException {
        writeFirstView(create(1, 0, 1, "/a"), create(1, 1, 2, "/b"), create(1, 2, 0, "/c"));
        checkpoint(create(1, 0, 1, "/a"));
        install(view(2, Trim.of(0, 0, 1), null), create(2, 5, 1, "/d"));
        LostWrites earlier = new LostWrites();
        earlier.add(10, 20);
        write(log -> log.putRecord(LostWrites.RECORD, earlier.encode()));

        Replayed result = replay();

        assertEquals(List.of("/a", "/b", "/d"), result.znodes());
        assertEquals(Coverage.COMPLETE, result.findings().coverage());
        assertEquals(zxid(2, 1), result.findings().lastZxid());
        assertEquals(zxid(2, 1), result.findings().safeZxid());
        assertEquals(Instant.ofEpochMilli(TIME_MILLIS + 5), result.findings().lastTime());
        assertEquals(false, result.findings().rebooted());
        assertTrue(result.lost().includes(15));
    }

    @Test
    void afterARebootZxidsAreTrustedOnlyUpToTheFirstSlotThatMayBeMissing() throws IOException {
        bootId = "an earlier boot";
        writeFirstView(create(1, 0, 1, "/a"), create(1, 0, 2, "/b"), create(1, 1, 1, "/c"));

        Replayed result = replay();

        assertEquals(List.of("/a", "/b", "/c"), result.znodes());
        assertEquals(Coverage.FSYNCED, result.findings().coverage());
        assertEquals(true, result.findings().rebooted());
        assertEquals(zxid(1, 4), result.findings().lastZxid());
        assertEquals(zxid(1, 3), result.findings().safeZxid(), "slot 1/1.0 may have taken the fourth zxid");
    }

    @Test
    void theTrimOfAnAcceptedOrDecidedViewEndsTheLog() throws IOException {
        writeFirstView(create(1, 0, 1, "/a"), create(1, 0, 2, "/b"), create(1, 1, 1, "/c"));
        ViewRecord withoutB = view(2, Trim.of(0, 1, -1), null);
        write(log -> log.store(AcceptorRecord.after(FIRST).accept(new Ballot(1, 1, 1), withoutB)));
        assertEquals(List.of("/a", "/c"), replay().znodes());

        write(log -> log.store(AcceptorRecord.after(view(2, Trim.of(1, 1, 0), null))));
        Replayed behind = replay();
        assertEquals(List.of("/a", "/b", "/c"), behind.znodes());
        assertEquals(Coverage.NOT_A_MEMBER, behind.findings().coverage());
        assertEquals(zxid(1, 3), behind.findings().safeZxid(), "the trim has slot 1/1.0, and the log does not");
    }

    @Test
    void copiedAndStagedSlotsReplaceTheServersOwn() throws IOException {
        writeFirstView(create(1, 0, 1, "/a"), create(1, 1, 0, "/b"));
        ViewRecord second = view(2, Trim.of(0, 0, -1), null);
        Slot copied = create(2, 0, 0, "/c");
        write(log -> {
            log.beginCopy(Position.START);
            log.copy(new LogRange(
                    Position.START, List.of(FIRST, second), List.of(session(), create(1, 0, 1, "/a"), copied)));
        });
        assertEquals(List.of("/a", "/c"), replay().znodes());

        LogRange rest = new LogRange(copied.position(), List.of(), List.of(create(2, 1, 1, "/d")));
        write(log -> log.stage(view(3, Trim.of(0, 1, -1), null), rest, true));
        Replayed result = replay();
        assertEquals(List.of("/a", "/c", "/d"), result.znodes());
        assertEquals(Coverage.NOT_A_MEMBER, result.findings().coverage());
    }

    @Test
    void poisonRequestsStaySkipped() throws IOException {
        writeFirstView(create(1, 1, 0, "/a"), create(1, 2, 0, "/b"), create(1, 3, 0, "/c"));
        List<DeadlyRequests.Request> recorded = List.of(DeadlyRequests.Request.parse("1.1.0.0"));
        byte[] record = DeadlyRequests.open(temp.resolve("applying"), "", null, null, recorded, false)
                .encode();
        write(log -> log.putRecord(DeadlyRequests.RECORD, record));
        skipped = List.of("1.2.0.0");

        assertEquals(List.of("/c"), replay().znodes());
    }

    @Test
    void eachViewIsReplayedWithItsOwnSettings() throws IOException {
        SharedSettings skipAcl = new SharedSettings(2, FsyncPolicy.DURABLE, List.of(), true, false, false, true, false);
        SharedSettings last =
                new SharedSettings(2, FsyncPolicy.DURABLE, List.of("/b"), false, true, false, true, false);
        writeFirstView(create(1, 1, 0, "/a"));
        assertEquals(DEFAULTS.withFeatureLevel(SharedSettings.LEVEL_OLDEST_SERVED), replay().settings());
        install(view(2, Trim.of(1, -1, -1), skipAcl), create(2, 0, 0, "/a/x"));
        install(view(3, Trim.of(0, -1, -1), last), create(3, 0, 0, "/a/y"));

        Replayed result = replay();

        assertEquals(List.of("/a", "/a/x"), result.znodes());
        assertEquals(last.withFeatureLevel(SharedSettings.LEVEL_OLDEST_SERVED), result.settings());
    }

    @Test
    void damageCostsOnlyWhatDependsOnIt() throws IOException {
        writeFirstView(create(1, 1, 0, "/a"), create(1, 2, 0, "/b"), create(1, 3, 0, "/c"));
        install(view(2, Trim.of(3, -1, -1), null), create(2, 0, 0, "/d"));
        checkpoint(create(1, 1, 0, "/a"));
        List<String> all = List.of("/a", "/b", "/c", "/d");

        Path table = tableWith("data of /a");
        byte[] state = Files.readAllBytes(table);
        corrupt(table, "data of /a");
        assertEquals(List.of(), replay().findings().problems(), "its parity repairs it");

        Files.delete(Parity.pathFor(table));
        corrupt(table, "data of /a");
        Replayed rebuilt = replay();
        assertEquals(all, rebuilt.znodes(), "the log still reaches back to the beginning");
        assertTrue(
                rebuilt.findings().problems().get(0).contains(table.getFileName() + " is damaged"), rebuilt::toString);

        corrupt(file("log.mdb"), "data of /a");
        Files.write(table, state);
        assertEquals(all, replay().znodes(), "the checkpoint has the damaged slot");

        corrupt(file("log.mdb"), "data of /b");
        assertEquals(all, replay().znodes(), "a write-ahead file still has the damaged slot");

        corrupt(file("tail.0"), "data of /b");
        Replayed cut = replay();
        assertEquals(List.of("/a", "/c", "/d"), cut.znodes());
        assertEquals(Coverage.DAMAGED, cut.findings().coverage());
        assertEquals(zxid(1, 2), cut.findings().safeZxid());
        assertTrue(
                cut.findings().problems().get(1).startsWith("the log entry 1/2.0 is lost, after zxid 0x100000002"),
                cut::toString);
        assertTrue(cut.findings().problems().get(1).contains("can have other results"), cut::toString);

        deleteLog();
        assertEquals(List.of("/a"), replay().znodes());

        Files.delete(file("state.manifest"));
        RecoveryException nothing = assertThrows(RecoveryException.class, this::replay);
        assertTrue(nothing.getMessage().contains("holds no usable data"), nothing::getMessage);
    }

    /** Both of its names. */
    private void deleteLog() throws IOException {
        try (DirectoryStream<Path> names = Files.newDirectoryStream(file(""), "{log.mdb,tail.keep.*}")) {
            for (Path name : names) {
                Files.delete(name);
            }
        }
    }

    private Path tableWith(String text) throws IOException {
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(file(""), "state.*.table")) {
            for (Path table : tables) {
                if (Files.readString(table, StandardCharsets.ISO_8859_1).contains(text)) {
                    return table;
                }
            }
        }
        throw new AssertionError("no table contains " + text);
    }

    @Test
    void aStateThatWasReceivedButNotActivatedIsUsed() throws IOException {
        writeFirstView(create(1, 1, 0, "/a"));
        checkpoint(create(1, 1, 0, "/a"), create(1, 2, 0, "/b"));
        Path peer = Files.move(data(), temp.resolve("peer"));
        writeFirstView(create(1, 1, 0, "/a"));
        try (DataDirectory source = DataDirectory.open(peer, SMALL);
                DataDirectory target = directory();
                StateStore state = StateStore.open(source, new MetricRegistry());
                OutgoingState from = state.export(1 << 16, Long.MAX_VALUE)) {
            try (ReceivedState to = StateFiles.receive(target, from.header())) {
                for (byte[] chunk = from.next(); chunk != null; chunk = from.next()) {
                    to.write(chunk);
                }
            }
        }

        assertEquals(List.of("/a", "/b"), replay().znodes());
    }

    @Test
    void anExportReplaysTheLog() throws IOException {
        writeFirstView(create(1, 1, 0, "/a"), create(1, 2, 0, "/b"));
        checkpoint(create(1, 1, 0, "/a"));
        Path target = temp.resolve("export");
        Progress silent = Progress.lines(line -> {});

        Exception unknown =
                assertThrows(ZooKeeperDataException.class, () -> Exporter.write(data(), data(), target, silent));
        assertTrue(unknown.getMessage().contains("--zoo-cfg"), unknown::getMessage);
        Exporter.Result result =
                Exporter.write(data(), data(), target, () -> new Survivor.Settings(DEFAULTS, skipped), silent);

        assertEquals(zxid(1, 3), result.zxid());
        assertTrue(Files.readString(result.file(), StandardCharsets.ISO_8859_1).contains("data of /b"));
        assertFalse(Files.exists(target.resolve("export.tmp")));
    }

    /** A restart that begins a history, and whose trim ends view 1. */
    private static ViewRecord restart(long id, Trim trim, Lineage.Loss loss) {
        Lineage lineage = Lineage.NONE.with(new Lineage.History(id, 7, Position.of(1, trim.lastOrder()), loss));
        SharedSettings settings = DEFAULTS.withFeatureLevel(SharedSettings.LEVEL_OLDEST_SERVED);
        return new ViewRecord(
                id,
                ENSEMBLE,
                MEMBERS,
                FIRST.voters(),
                ViewRecord.Origin.RESTART,
                MEMBERS.get(0),
                trim,
                null,
                settings,
                lineage);
    }

    private Findings recover() throws IOException {
        try (Recovery recovery = Recovery.open(data(), data())) {
            Findings findings =
                    recovery.prepareFromSurvivor(1, null, new Survivor.Settings(DEFAULTS, skipped), Instant.EPOCH);
            recovery.commit();
            return findings;
        }
    }

    @Test
    void exportAndRecoveryReplayAcrossSkippedViews() throws IOException {
        writeFirstView(create(1, 0, 1, "/a"), create(1, 0, 2, "/b"), create(1, 1, 1, "/c"));
        checkpoint(create(1, 0, 1, "/a"));
        install(restart(5, Trim.of(0, 1, -1), Lineage.Loss.RESTORE), create(5, 0, 0, "/d"));

        Exporter.Result export = Exporter.write(
                data(),
                data(),
                temp.resolve("export"),
                () -> new Survivor.Settings(DEFAULTS, skipped),
                Progress.lines(line -> {}));
        String snapshot = Files.readString(export.file(), StandardCharsets.ISO_8859_1);
        assertEquals(zxid(5, 1), export.zxid());
        for (String path : List.of("/a", "/b", "/c", "/d")) {
            assertEquals(!path.equals("/b"), snapshot.contains("data of " + path), path);
        }

        Findings findings = recover();
        assertEquals(Coverage.COMPLETE, findings.coverage());
        assertEquals(zxid(5, 1), findings.safeZxid());
        Replayed recovered = replay();
        assertEquals(List.of("/a", "/c", "/d"), recovered.znodes());
        assertTrue(recovered.lost().includes(zxid(3, 1)));
        assertFalse(recovered.lost().includes(zxid(1, 3)));
    }

    @Test
    void aStagedRestoreIsReplayedUpToItsTrim() throws IOException {
        LogRange base = new LogRange(
                Position.START, List.of(FIRST), List.of(session(), create(1, 0, 1, "/a"), create(1, 0, 2, "/b")));
        write(log -> {
            log.beginCopy(Position.START);
            log.stage(restart(5, Trim.of(0, 0, -1), Lineage.Loss.RESTORE), base, true);
        });

        assertEquals(List.of("/a"), replay().znodes());
    }

    @Test
    void theTrimOfADecidedRestoreEndsTheLog() throws IOException {
        writeFirstView(create(1, 0, 1, "/a"), create(1, 0, 2, "/b"), create(1, 1, 1, "/c"));
        write(log -> log.store(AcceptorRecord.after(restart(5, Trim.of(0, 1, -1), Lineage.Loss.RESTORE))));

        assertEquals(List.of("/a", "/c"), replay().znodes());
    }

    @Test
    void theSlotsOfASkippedViewKeepTheirOwnZxids() throws IOException {
        writeFirstView(create(1, 0, 1, "/a"));
        install(view(2, Trim.of(0, 0, -1), null), create(2, 0, 0, "/b"));
        write(log -> log.store(AcceptorRecord.after(restart(5, Trim.of(0, 0, -1), Lineage.Loss.RESTORE))));

        Replayed result = replay();

        assertEquals(List.of("/a", "/b"), result.znodes());
        assertEquals(zxid(2, 1), result.findings().lastZxid());
    }

    /** A voter that comes late can accept the restart of restored disks, although that drops its writes. */
    @ParameterizedTest
    @EnumSource(names = {"NONE", "RESTORE"})
    void anotherHistoryThatIsPutBackIsRecoveredWhole(Lineage.Loss loss) throws IOException {
        writeFirstView(create(1, 0, 1, "/a"), create(1, 0, 2, "/b"), create(1, 1, 1, "/c"));
        ViewRecord restart = restart(2, Trim.of(0, 0, -1), loss);
        write(log -> log.store(AcceptorRecord.after(FIRST).accept(new Ballot(1, 1, 1), restart)));
        checkpoint(create(1, 0, 1, "/a"));
        try (DataDirectory directory = directory()) {
            directory.replaceHistory(SMALL);
        }
        Files.move(file(""), temp.resolve("blank"));
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(data(), "other-history-*")) {
            Files.move(folders.iterator().next().resolve("lockstep-3"), file(""));
        }

        Findings findings = recover();

        assertEquals(List.of(), findings.problems());
        assertEquals(List.of("/a", "/b", "/c"), replay().znodes());
        assertEquals(zxid(1, 2), findings.safeZxid(), "the restart may have given later zxids to other writes");
    }

    @Test
    void theNewViewIsAboveEveryViewThatClientsCanHaveSeen() {
        Instant now = Instant.parse("2027-01-01T00:00:00Z");
        long first = Recovery.firstViewId(9, 0, now);
        assertTrue(Recovery.firstViewId(7, 0, now.plusSeconds(600)) > first + 100, "a second try from an older disk");
        assertEquals(first + 65_536, Recovery.firstViewId(first, 0, now));
        assertEquals(65_545, Recovery.firstViewId(9, 0, Instant.EPOCH), "a clock that was never set");
        assertEquals(65_545, Recovery.firstViewId(9, 0, Instant.parse("2400-01-01T00:00:00Z")));
        assertThrows(RecoveryException.class, () -> Recovery.firstViewId(9, Integer.MAX_VALUE - 100, now));
    }
}
