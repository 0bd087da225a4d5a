package org.lockstep.compat.formats;

import static org.lockstep.compat.formats.Samples.STORAGE;
import static org.lockstep.compat.formats.Samples.utf8;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.log.order.TailMedium;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.AclList;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateFiles;
import org.lockstep.store.StateStore;
import org.lockstep.store.common.ChunkReader;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.table.Parity;

/** The files of a data directory, as the real writers leave them, and the results of log entries. */
class StorageFormatsTest {
    private static final int BYTES_OF_TWO_CHUNKS = 2000;
    private static final List<String> EXTENSIBLE_TABLES = List.of("records", "meta");
    private static final List<String> STATE_TABLES =
            List.of("nodes", "meta", "sessions", "ephemerals", "reapables", "quotas");

    @TempDir
    Path dataDir;

    @Test
    void writeAheadFilesOfFormat3() throws IOException {
        GoldenFile golden = GoldenFile.of("write-ahead", 3);
        for (FsyncPolicy policy : List.of(FsyncPolicy.DURABLE, FsyncPolicy.NO_SYNC)) {
            try (DataDirectory directory = Samples.newDirectory(dataDir.resolve(policy.name()));
                    LmdbLog log = LmdbLog.open(directory, policy, STORAGE, new MetricRegistry())) {
                log.install(Samples.FIRST_VIEW, Samples.FIRST, Effect.Base.EMPTY, Trim.nothing(0));
                log.secure(List.of(slot(0, 0, utf8("first")), slot(0, 1, utf8("second"))));
                log.sync();
                log.secure(List.of(slot(2, 0, utf8("third"))));
                log.sync();
                for (String name : List.of("tail.0", "tail.1")) {
                    addPages(
                            golden,
                            policy.name() + " " + name,
                            Files.readAllBytes(directory.logPath().resolve(name)));
                }
            }
        }
        golden.verify();
    }

    @Test
    void segmentsOfFormat4() throws Exception {
        GoldenFile golden = GoldenFile.of("segments", 4);
        StorageOptions options = new StorageOptions(64 << 20, 64 << 10, 1 << 20, 64 << 10);
        ExecutorService foldThread = Executors.newSingleThreadExecutor();
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            try (LmdbLog log = LmdbLog.openMember(
                    directory, FsyncPolicy.DURABLE, options, new MetricRegistry(), mediumWith(foldThread))) {
                log.install(durableView(1, Trim.nothing(0)), Samples.FIRST, Effect.Base.EMPTY, Trim.nothing(0));
                for (int index = 0; index < 2; index++) { // the first large slot makes the log open segments
                    log.secure(List.of(slot(index, 0, utf8("large ".repeat(22)))));
                    log.sync();
                    foldThread.submit(() -> {}).get();
                }
                log.secure(List.of(slot(2, 0, utf8("small"))));
                golden.add("lockstep.segments", log.record("lockstep.segments"));
                Trim cut = Trim.of(1, -1);
                log.install(durableView(2, cut), Samples.FIRST, Effect.Base.LOG, cut); // stores the reference in LMDB
            }
            addPages(
                    golden,
                    "tail.segment.0",
                    Files.readAllBytes(directory.logPath().resolve("tail.segment.0")));
            addTables(golden, directory.logFile(), "slots");
        }
        golden.verify();
    }

    private static ViewRecord durableView(long viewId, Trim trim) {
        return new ViewRecord(
                viewId,
                Samples.ENSEMBLE,
                Samples.MEMBERS,
                Samples.VOTERS,
                viewId == 1 ? ViewRecord.Origin.BOOTSTRAP : ViewRecord.Origin.SURVIVORS,
                viewId == 1 ? null : Samples.FIRST,
                trim,
                null,
                SharedSettings.of(2, FsyncPolicy.DURABLE));
    }

    private static TailMedium mediumWith(ExecutorService foldThread) {
        return new TailMedium() {
            @Override
            public FileChannel open(Path file) throws IOException {
                return MACHINE.open(file);
            }

            @Override
            public ExecutorService newFoldThread() {
                return foldThread;
            }
        };
    }

    @Test
    void logDatabaseOfFormat3() throws IOException {
        GoldenFile golden = GoldenFile.of("log-database", 3);
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            golden.add(dataDir.toRealPath().relativize(directory.path()) + "/FORMAT");
            Files.readAllLines(directory.path().resolve("FORMAT")).forEach(golden::add);
            try (LmdbLog log = LmdbLog.open(directory, FsyncPolicy.NO_SYNC, STORAGE, new MetricRegistry())) {
                log.install(Samples.FIRST_VIEW, Samples.FIRST, Effect.Base.EMPTY, Trim.nothing(0));
                log.secure(List.of(slot(0, 0, utf8("first")), slot(0, 1, new byte[BYTES_OF_TWO_CHUNKS])));
                log.flush(1, Order.of(0, 1));
                log.store(AcceptorRecord.after(Samples.FIRST_VIEW).promise(Samples.BALLOT, Report.withoutBase(1)));
                log.beginCopy(new Position(1, 0, 1));
                ViewRecord next = new ViewRecord(
                        2,
                        Samples.ENSEMBLE,
                        Samples.MEMBERS,
                        Samples.VOTERS,
                        ViewRecord.Origin.SURVIVORS,
                        Samples.SECOND,
                        Trim.of(2, 0));
                log.copy(new LogRange(new Position(1, 0, 1), List.of(), List.of(slot(1, 0, utf8("copied")))));
                log.stage(
                        next,
                        new LogRange(new Position(1, 1, 0), List.of(), List.of(slot(2, 0, utf8("staged")))),
                        true);
            }
            addTables(golden, directory.logFile(), "records", "slots", "slots.b");
        }
        golden.verify();
    }

    @Test
    void resultsAndStateOfFeatureLevel1() throws Exception {
        GoldenFile results = GoldenFile.of("log-entries", 1);
        GoldenFile chunks = GoldenFile.of("state-transfer", 1);
        GoldenFile database = GoldenFile.of("state-database", 3);
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            try (StateStore state = StateStore.open(directory, new MetricRegistry())) {
                StateMachine machine = new StateMachine(state, FixedLog.OPTIONS);
                FixedLog.apply(machine, results);
                results.verify();
                state.write(machine.freeze(Positions.toMark(Samples.POSITION)));
                for (String onlyInLmdb : List.of("system disk", "system mark")) {
                    database.add(onlyInLmdb, database.stored(onlyInLmdb));
                }
                addEntries(database, state, STATE_TABLES);
            }
        }
        database.verify();

        try (DataDirectory directory = Samples.newDirectory(dataDir.resolve("small"));
                StateStore state = Samples.smallState(directory);
                OutgoingState export = Samples.export(state)) {
            for (byte[] chunk = export.header(); chunk != null; chunk = export.next()) {
                chunks.add("chunk " + (char) chunk[1], chunk);
            }
        }
        chunks.verify();
    }

    @Test
    void resultsAndStateOfFeatureLevel2() throws Exception {
        GoldenFile results = GoldenFile.of("log-entries", 2);
        GoldenFile database = GoldenFile.of("state-database", 4);
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            try (StateStore state = StateStore.open(directory, new MetricRegistry())) {
                StateMachine machine = new StateMachine(state, StateOptions.DEFAULTS);
                FixedLog.applyLevel2(machine, results);
                results.verify();
                state.write(machine.freeze(Positions.toMark(Samples.POSITION)));
                addEntries(database, state, List.of("meta"));
            }
        }
        database.verify();
    }

    @Test
    void resultsOfFeatureLevel6() throws Exception {
        GoldenFile results = GoldenFile.of("log-entries", 6);
        try (DataDirectory directory = Samples.newDirectory(dataDir);
                StateStore state = StateStore.open(directory, new MetricRegistry())) {
            FixedLog.applyLevel6(new StateMachine(state, StateOptions.DEFAULTS), results);
        }
        results.verify();
    }

    @Tag("slow")
    @Test
    void resultsOfFeatureLevel7() throws Exception {
        GoldenFile results = GoldenFile.of("log-entries", 7);
        try (DataDirectory directory = Samples.newDirectory(dataDir);
                StateStore state = StateStore.open(directory, new MetricRegistry())) {
            FixedLog.applyLevel7(new StateMachine(state, StateOptions.DEFAULTS), results);
        }
        results.verify();
    }

    @Test
    void resultsOfKeeperExtensions() throws Exception {
        GoldenFile results = GoldenFile.of("keeper-log-entries", 3);
        try (DataDirectory directory = Samples.newDirectory(dataDir);
                StateStore state = StateStore.open(directory, new MetricRegistry())) {
            FixedLog.applyKeeperExtensions(new StateMachine(state, StateOptions.DEFAULTS), results);
        }
        results.verify();
    }

    /** A base table with the system znodes, and a run with a znode, a large one, a session and a deletion mark. */
    @Test
    void tablesOfFormat5() throws IOException {
        GoldenFile golden = GoldenFile.of("state-tables", 5);
        GoldenFile redundancy = GoldenFile.of("state-redundancy", 11);
        try (DataDirectory directory = Samples.newDirectory(dataDir)) {
            golden.add("lockstep-5");
            Files.readAllLines(dataDir.resolve("lockstep-5")).forEach(golden::add);
            receiveSmallState(directory);
            try (StateStore state = StateStore.open(directory, new MetricRegistry())) {
                state.writeWithoutMerging(new EveryKindOfChange());
            }
            for (Path file : StateFiles.list(directory)) {
                String name = file.getFileName().toString();
                byte[] content = Files.readAllBytes(file);
                if (file.equals(directory.manifestFile())) {
                    addPages(redundancy, name, content);
                    content = Arrays.copyOf(content, (content.length - 4096 - Integer.BYTES) / 2); // the first copy
                } else {
                    addPages(redundancy, name + Parity.SUFFIX, Files.readAllBytes(Parity.pathFor(file)));
                }
                addPages(golden, name, content);
            }
        }
        golden.verify();
        redundancy.verify();
    }

    private void receiveSmallState(DataDirectory target) {
        try (DataDirectory source = Samples.newDirectory(dataDir.resolve("source"));
                StateStore state = Samples.smallState(source);
                OutgoingState from = state.export(1 << 16, 1 << 20);
                ReceivedState to = StateFiles.receive(target, from.header())) {
            for (byte[] chunk = from.next(); chunk != null; chunk = from.next()) {
                to.write(chunk);
            }
            to.activate();
        }
    }

    private record EveryKindOfChange() implements Checkpoint {
        @Override
        public byte[] mark() {
            return Positions.toMark(new Position(8, 3, 1));
        }

        @Override
        public byte[] contentDigest() {
            return new byte[] {1, 2, 3, 4, 5, 6, 7, 8};
        }

        @Override
        public int nodeCount() {
            return 3;
        }

        @Override
        public void writeTo(Sink sink) {
            sink.node("/small", node(utf8("data")));
            sink.node("/large", node(Arrays.copyOf(utf8("large"), 64 << 10)));
            sink.node("/zookeeper/quota", null);
            sink.entry(StateBase.Table.SESSIONS, utf8("key"), utf8("value"));
        }

        private static Node node(byte[] data) {
            return new Node(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, AclList.OPEN, data);
        }
    }

    private static Slot slot(long index, int rank, byte[] payload) {
        return new Slot(new Position(1, index, rank), payload);
    }

    /** Adds the pages of a file without their zero padding. */
    private static void addPages(GoldenFile golden, String name, byte[] file) {
        int pageBytes = 4096;
        for (int start = 0; start < file.length; start += pageBytes) {
            int end = Math.min(file.length, start + pageBytes);
            while (end > start && file[end - 1] == 0) {
                end--;
            }
            if (end > start) {
                golden.add(name + " at " + start, Arrays.copyOfRange(file, start, end));
            }
        }
    }

    private static void addTables(GoldenFile golden, Path file, String... tables) throws IOException {
        try (LmdbEnv env = LmdbEnv.open(file, 256 << 20)) {
            for (String name : tables) {
                Dbi<ByteBuffer> table = env.table(name);
                try (Txn<ByteBuffer> txn = env.read();
                        Cursor<ByteBuffer> cursor = table.openCursor(txn)) {
                    for (boolean more = cursor.first(); more; more = cursor.next()) {
                        addEntry(golden, name, bytes(cursor.key()), cursor.val());
                    }
                }
            }
        }
    }

    /** The tables hold the same entries as the LMDB file did, whose golden files therefore still count. */
    private static void addEntries(GoldenFile golden, StateStore state, List<String> tables) throws IOException {
        record Entry(String table, byte[] key, byte[] value) {}
        List<Entry> entries = new ArrayList<>();
        try (OutgoingState export = state.export(1 << 16, 1 << 20)) {
            ChunkReader reader = new ChunkReader(export.header());
            for (byte[] chunk = export.next(); chunk != null; chunk = export.next()) {
                reader.read(
                        chunk,
                        (table, key, value) -> entries.add(new Entry(STATE_TABLES.get(table), key, bytes(value))));
            }
        }
        for (Entry entry : entries) {
            if (tables.contains(entry.table())) {
                addEntry(golden, entry.table(), entry.key(), ByteBuffer.wrap(entry.value()));
            }
        }
    }

    private static void addEntry(GoldenFile golden, String table, byte[] key, ByteBuffer value) throws IOException {
        String sample = table + " " + printable(key);
        if (EXTENSIBLE_TABLES.contains(table)) {
            golden.addExtensible(sample, bytes(value));
        } else {
            golden.add(sample, bytes(value));
        }
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    private static String printable(byte[] key) {
        StringBuilder text = new StringBuilder();
        for (byte each : key) {
            text.append(
                    each > ' ' && each <= '~' && each != '%'
                            ? (char) each
                            : "%" + HexFormat.of().toHexDigits(each));
        }
        return text.toString();
    }
}
