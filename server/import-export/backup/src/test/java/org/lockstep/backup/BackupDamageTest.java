package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** Deletes, truncates and damages the files of a backup. Release c6746b5c wrote the originals. */
class BackupDamageTest {
    private static final long FIRST_ZXID = 0x1_0000_0000L;
    private static final long LAST_ZXID = 0x1_0000_0007L;
    private static final Progress QUIET = Progress.lines(line -> {});

    @TempDir
    private Path directory;

    private Path backups;
    private Path state;
    private Path order;
    private Path snapshot;
    private List<KeptOrder> segments;
    private final List<String> output = new ArrayList<>();

    @BeforeEach
    void copyOriginals() throws IOException {
        backups = Files.createDirectory(directory.resolve("backups"));
        state = copy("state.100000000");
        order = copy("order.100000000");
        snapshot = copy("snapshot.100000007");
        segments = readOrder();
    }

    private Path copy(String name) throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/c6746b5c/" + name)) {
            return Files.write(backups.resolve(name), in.readAllBytes());
        }
    }

    private List<KeptOrder> readOrder() throws IOException {
        List<KeptOrder> found = new ArrayList<>();
        try (OrderReader in = new OrderReader(order)) {
            in.readHeader(KeptState.checksumOf(state));
            for (KeptOrder segment = in.next(); segment != null; segment = in.next()) {
                found.add(segment);
            }
        }
        return found;
    }

    private OrderWriter newOrder() throws IOException {
        OrderHeader header = new OrderHeader(KeptState.checksumOf(state), OrderHeader.BYTES, OrderHeader.NONE);
        return new OrderWriter(backups, Files.write(order, header.encode()), header);
    }

    private byte[] rewriteInVersion2(UnaryOperator<KeptOrder> change) throws IOException {
        try (OrderWriter out = newOrder()) {
            for (KeptOrder segment : segments) {
                out.append(change.apply(segment));
            }
        }
        return Files.readAllBytes(order);
    }

    private static byte[] flipped(byte[] bytes, int bit) {
        byte[] copy = bytes.clone();
        copy[bit / 8] ^= (byte) (1 << bit % 8);
        return copy;
    }

    private Path restore(Path file, Restore.Point point) throws IOException {
        Path dataDir = Files.createTempDirectory(directory, "restored");
        long zxid = new Restore(file, point, QUIET, output::add)
                .toDirectory(dataDir)
                .zxid();
        return dataDir.resolve("version-2/snapshot." + Long.toHexString(zxid));
    }

    private String failureOf(Path file) {
        return assertThrows(IOException.class, () -> restore(file, Restore.Point.LATEST))
                .getMessage();
    }

    /** Requires that a restore fails with {@code problem} and that its advice works. Returns the zxid restored. */
    private long followAdvice(Path file, String problem) throws IOException {
        String message = failureOf(file);
        assertTrue(message.contains(problem), message);
        Matcher advice = Pattern.compile("last restorable moment is zxid 0x(\\w+).*give (?:--to-zxid (\\w+) )?(.*)")
                .matcher(message);
        assertTrue(advice.find(), message);
        Restore.Point point = advice.group(2) == null
                ? Restore.Point.LATEST
                : new Restore.Point(Long.decode(advice.group(2)), Long.MAX_VALUE);
        Path restored = restore(Path.of(advice.group(3)), point);
        assertEquals("snapshot." + advice.group(1), restored.getFileName().toString());
        return Long.parseLong(advice.group(1), 16);
    }

    private List<String> verify() throws IOException {
        output.clear();
        return new Verification(QUIET).run(backups, output::add);
    }

    @Test
    void onlyItsOwnerMayReadARestoredDirectory() throws IOException {
        for (Path backup : List.of(state, snapshot)) {
            Path dataDir = directory.resolve("from-" + backup.getFileName());
            new Restore(backup, Restore.Point.LATEST, QUIET, output::add).toDirectory(dataDir);
            assertEquals("rwx------", modeOf(dataDir));
            assertEquals("rwx------", modeOf(dataDir.resolve("version-2")));
            assertEquals("rw-------", modeOf(dataDir.resolve("version-2").resolve(snapshot.getFileName())));
        }
    }

    private static String modeOf(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void aDirectoryOfZooKeeperIsNotRestoredWithoutItsLogs() throws IOException {
        Path version2 = Files.createDirectory(directory.resolve("version-2"));
        Path copy = Files.copy(snapshot, version2.resolve(snapshot.getFileName()));
        assertEquals(copy, BackupChoice.choose(version2, Restore.Point.LATEST, QUIET, output::add));

        Files.createFile(version2.resolve("log.100000008"));
        Exception refusal = assertThrows(
                ZooKeeperDataException.class, () -> Restore.from(version2, Restore.Point.LATEST, QUIET, output::add));
        assertTrue(refusal.getMessage().contains("transaction logs"), refusal::getMessage);
    }

    @Test
    void aRotationCompletesABackupThatWasKilledBetweenItsTwoRenames() throws IOException {
        rewriteInVersion2(UnaryOperator.identity());
        byte[] intact = Files.readAllBytes(order);
        Files.write(ResumeFile.beside(state), new ResumeFile(1, UUID.randomUUID(), 0, null, null).encode());
        try (RotationDirectory rotation = new RotationDirectory(backups)) {
            Files.write(
                    backups.resolve("rotation1.part"),
                    new OrderHeader(1, OrderHeader.BYTES, OrderHeader.NONE).encode());
            rotation.deleteLeftovers();
            assertArrayEquals(intact, Files.readAllBytes(order));

            newOrder().close();
            Files.move(order, backups.resolve("rotation2.part"));
            rotation.deleteLeftovers();
        }
        assertEquals(List.of(), verify());
    }

    @Test
    void bothVersionsRestoreWhole() throws IOException {
        byte[] expected = Files.readAllBytes(snapshot);
        assertArrayEquals(expected, Files.readAllBytes(restore(state, Restore.Point.LATEST)));
        assertArrayEquals(expected, Files.readAllBytes(restore(snapshot, Restore.Point.LATEST)));
        rewriteInVersion2(UnaryOperator.identity());
        assertArrayEquals(expected, Files.readAllBytes(restore(state, Restore.Point.LATEST)));

        assertEquals(List.of(), verify());
        assertEquals(2, output.size(), output::toString);
        assertTrue(
                output.get(0).matches(".*intact, restorable from zxid 0x100000000 .* to zxid 0x100000007 .*"),
                output::toString);
        assertEquals(snapshot + ": intact, restorable at zxid 0x100000007", output.get(1));
    }

    @Tag("slow")
    @Test
    void aRestoreByTimeHasTheWritesThatTheBackupsServerAppliedLate() throws IOException {
        long millis = segments.get(segments.size() - 1).timeMillis();
        rewriteInVersion2(segment -> withTime(segment, millis));
        assertEquals(LAST_ZXID, restoreByTime(millis));
        assertTrue(output.toString().contains("ends just after the requested time"), output::toString);
    }

    @Test
    void aRestoreByTimeEndsWhereTheClockWasSetBack() throws IOException {
        KeptOrder first = segments.get(0);
        long millis = first.timeMillis() + 3_600_000;
        rewriteInVersion2(segment -> segment == first ? withTime(segment, millis) : segment);
        assertEquals(FIRST_ZXID, restoreByTime(millis));
    }

    @Tag("slow")
    @Test
    void aRestoreByTimeNeedsOnlyTheNextTenSecondsIntact() throws IOException {
        long millis = segments.get(0).timeMillis() + 10_000;
        try (OrderWriter out = newOrder()) {
            out.append(withTime(segments.get(0), millis));
            out.append(segments.get(1));
        }
        byte[] bytes = Files.readAllBytes(order);
        Files.write(order, flipped(bytes, 8 * bytes.length - 1));
        assertEquals(FIRST_ZXID, restoreByTime(millis - 10_000));
        String message =
                assertThrows(IOException.class, () -> restoreByTime(millis)).getMessage();
        assertTrue(message.contains("--to-zxid"), message);
    }

    /** Returns the zxid restored. */
    private long restoreByTime(long millis) throws IOException {
        Path restored = restore(state, new Restore.Point(Long.MAX_VALUE, millis));
        return Long.parseLong(restored.getFileName().toString().substring("snapshot.".length()), 16);
    }

    private static KeptOrder withTime(KeptOrder segment, long millis) {
        return new KeptOrder(millis, segment.zxid(), segment.digest(), segment.isWhole(), segment.range());
    }

    @Test
    void aReplayContinuesAcrossViewsThatARestoreHasSkipped() throws IOException {
        KeptOrder last = segments.get(segments.size() - 1);
        Position end = last.range().last();
        MemberId member = new MemberId(1, new UUID(1, 1), 1);
        ViewRecord restore = new ViewRecord(
                5,
                new UUID(7, 7),
                List.of(member),
                List.of(new Voter(1, member.diskId())),
                ViewRecord.Origin.RESTART,
                member,
                Trim.of(end.index()),
                null,
                SharedSettings.of(SharedSettings.LEVEL_HISTORIES, FsyncPolicy.DURABLE),
                Lineage.NONE.with(new Lineage.History(5, 7, end, Lineage.Loss.RESTORE)));
        BatchWriter batch = new BatchWriter();
        batch.begin(last.timeMillis() + 1);
        JuteWriter session = new SessionOwner(1, 1).writeTo(new JuteWriter().writeInt(9000));
        batch.add(OpCode.CREATE_SESSION, 7, 0, 1, Identities.NONE.encoded(), session.array(), 0, session.length());
        LogRange range =
                new LogRange(end, List.of(restore), List.of(new Slot(new Position(5, 0, 0), batch.toByteArray())));
        segments.add(new KeptOrder(last.timeMillis() + 2, 0, 0, false, range));
        rewriteInVersion2(UnaryOperator.identity());

        assertEquals(List.of(), verify());
        assertEquals(
                "snapshot.500000001",
                restore(state, Restore.Point.LATEST).getFileName().toString());
        Restore.Point inSkippedView = new Restore.Point(0x3_0000_0001L, Long.MAX_VALUE);
        assertArrayEquals(Files.readAllBytes(snapshot), Files.readAllBytes(restore(state, inSkippedView)));
    }

    @Test
    @Tag("slow")
    void everyFlippedBitIsFound() throws IOException {
        for (byte[] bytes : List.of(Files.readAllBytes(order), rewriteInVersion2(UnaryOperator.identity()))) {
            for (int bit = 0; bit < 8 * bytes.length; bit++) {
                Files.write(order, flipped(bytes, bit), StandardOpenOption.WRITE);
                assertThrows(IOException.class, this::readOrder, "bit " + bit + " of " + bytes.length + " bytes");
            }
        }
        byte[] stateBytes = Files.readAllBytes(state);
        for (int bit = 0; bit < 8 * stateBytes.length; bit++) {
            InputStream in = new ByteArrayInputStream(flipped(stateBytes, bit));
            assertThrows(IOException.class, () -> KeptState.read(in, chunk -> {}), "bit " + bit + " of the state");
        }
        byte[] snapshotBytes = Files.readAllBytes(snapshot);
        for (int bit = 0; bit < 8 * snapshotBytes.length; bit += 3) {
            InputStream in = new ByteArrayInputStream(flipped(snapshotBytes, bit));
            assertThrows(IOException.class, () -> SnapshotCheck.of(in), "bit " + bit);
        }
    }

    @Test
    @Tag("slow")
    void anUnfinishedAppendIsNoDamageButATruncationIs() throws IOException {
        byte[] version1 = Files.readAllBytes(order);
        byte[] version2 = rewriteInVersion2(UnaryOperator.identity());
        for (int length = version2.length - 1; length >= 0; length--) {
            Files.write(order, Arrays.copyOf(version2, length));
            assertThrows(IOException.class, this::readOrder, "cut at " + length);
        }
        byte[] more = segments.get(segments.size() - 1).encode();
        for (byte[] whole : List.of(version1, version2)) {
            for (int length = 1; length < more.length; length += 5) {
                byte[] torn = Arrays.copyOf(whole, whole.length + length);
                System.arraycopy(more, 0, torn, whole.length, length);
                Files.write(order, torn);
                assertEquals(segments.size(), readOrder().size());
            }
        }
        Files.write(order, Arrays.copyOf(version2, version2.length + 100)); // as after a power loss
        assertEquals(List.of(), verify());
        assertTrue(output.get(1).contains("the last 100 bytes"), output::toString);
    }

    @Tag("slow")
    @Test
    void aDamagedLogNamesTheLastRestorableMoment() throws IOException {
        KeptOrder last = segments.get(segments.size() - 1);
        long beforeLast = segments.get(segments.size() - 2).zxid();
        byte[] version1 = Files.readAllBytes(order);
        int lastLengthField = version1.length - last.encode().length;
        Files.write(order, flipped(version1, 8 * (lastLengthField + 1)));
        assertEquals(beforeLast, followAdvice(state, "invalid segment length"));

        byte[] version2 = rewriteInVersion2(UnaryOperator.identity());
        Files.write(order, Arrays.copyOf(version2, version2.length - last.encode().length));
        assertEquals(beforeLast, followAdvice(state, "is truncated"));
        Files.write(order, flipped(version2, 8 * 20));
        assertEquals(LAST_ZXID, followAdvice(state, "its header is invalid"));
        Files.write(order, flipped(version2, 8 * 7));
        assertTrue(failureOf(state).contains("has the format LKORDER3"));
        Files.write(order, new OrderHeader(1, OrderHeader.BYTES, OrderHeader.NONE).encode());
        assertTrue(failureOf(state).contains("belongs to another backup"));

        rewriteInVersion2(segment -> segment == last ? withOtherDigest(segment) : segment);
        assertEquals(beforeLast, followAdvice(state, "digest mismatch"));
        Files.delete(order);
        assertEquals(FIRST_ZXID, followAdvice(state, order + " is missing"));
        assertTrue(verify().get(0).contains(order + " is missing"));
    }

    private static KeptOrder withOtherDigest(KeptOrder segment) {
        return new KeptOrder(segment.timeMillis(), segment.zxid(), ~segment.digest(), true, segment.range());
    }

    @Test
    void aServerWithAnotherDigestHistoryIsNoDamage() throws IOException {
        rewriteInVersion2(segment -> withOtherDigest(segment).from(1));
        assertArrayEquals(Files.readAllBytes(snapshot), Files.readAllBytes(restore(state, Restore.Point.LATEST)));
        assertEquals(1, output.size(), output::toString);
        assertTrue(output.get(0).contains("compared by zxid only"), output::toString);
    }

    @Test
    @Tag("slow")
    void aDamagedStateOrSnapshotNamesAnotherBackup() throws IOException {
        byte[] snapshotBytes = Files.readAllBytes(snapshot);
        Files.write(snapshot, flipped(snapshotBytes, 4000));
        assertEquals(LAST_ZXID, followAdvice(snapshot, snapshot + " is damaged"));
        Files.write(snapshot, snapshotBytes);

        byte[] stateBytes = Files.readAllBytes(state);
        for (int offset : new int[] {0, 12, 50, stateBytes.length / 2}) {
            Files.write(state, flipped(stateBytes, 8 * offset));
            assertEquals(LAST_ZXID, followAdvice(state, state + " is damaged"));
        }
        Files.write(state, flipped(stateBytes, 8 * 7 + 1));
        assertTrue(failureOf(state).contains("has the format LKSTATE3"));
        Files.delete(state);
        assertEquals(LAST_ZXID, followAdvice(state, state + " is missing"));
        assertTrue(verify().get(0).contains(state + " is missing"));
        Files.delete(snapshot);
        assertTrue(failureOf(state).contains("nor from any other file"));
        Files.delete(order);
        assertFalse(verify().isEmpty());
    }

    @Test
    void theLossOfAWholeLaterPairIsNoticed() throws IOException {
        try (OrderWriter out = newOrder()) {
            out.continuedAt(0x2_0000_0005L);
        }
        assertTrue(verify().get(0).contains("state.200000005 is missing"));
    }
}
