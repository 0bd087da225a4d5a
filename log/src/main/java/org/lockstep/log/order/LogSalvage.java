package org.lockstep.log.order;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.MetricRegistry;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.DataFiles;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.MetaPages;
import org.lockstep.files.StorageOptions;
import org.lockstep.files.TreeCheck;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Reads the {@code log.mdb} of a stopped server. Unlike {@link LmdbLog}, it also reads what the server copied from
 * others, and the intact slots in front of a damaged one.
 */
@NullMarked
public final class LogSalvage implements AutoCloseable {
    private final LmdbEnv env;
    private final RecordTable records;
    private final MemberRecords member;
    private final List<SlotTable> tables;

    /** The two tables of slots. */
    public enum Source {
        /** What the server appended as a member of a view. */
        OWN,
        /** What it received from a member while it was outside the view. */
        COPIED
    }

    private LogSalvage(LmdbEnv env) {
        this.env = env;
        records = new RecordTable(env);
        member = new MemberRecords(env, records);
        tables = List.of(new SlotTable(env, SlotTable.NAME), new SlotTable(env, SlotTable.OTHER_NAME));
        try (Txn<ByteBuffer> txn = env.read()) {
            records.load(txn);
        }
        member.load();
    }

    /**
     * Opens {@code file} without changing it. The write-ahead files are not read; see {@link #absorbWriteAheadFiles}.
     *
     * @throws org.lockstep.files.DataDirectoryException if the file is missing or its structure is damaged
     */
    public static LogSalvage open(Path file) {
        MetaPages.requirePresent(file);
        TreeCheck.check(file);
        LmdbEnv env = LmdbEnv.open(file, StorageOptions.DEFAULT.logMapBytes());
        try {
            return new LogSalvage(env);
        } catch (RuntimeException e) {
            env.close();
            throw e instanceof LmdbException
                    ? MetaPages.damaged(file, "reading it failed (" + e.getMessage() + ")")
                    : e;
        }
    }

    /**
     * Moves the write-ahead files into {@code log.mdb} as far as a starting server would trust them. Slots up to {@code
     * applied} are deleted first, so that damage among them does not hide later ones. Use it only on a copy of a log.
     */
    public static Recovered absorbWriteAheadFiles(DataFiles copy, Position applied) {
        try (LogSalvage log = open(copy.logFile())) {
            for (Source source : Source.values()) {
                log.deleteUpTo(source, applied);
            }
        }
        try (LmdbLog log =
                LmdbLog.openMember(copy, FsyncPolicy.DURABLE, StorageOptions.DEFAULT, new MetricRegistry())) {
            if (!log.recovered().damaged()) {
                log.foldAll();
            }
            return log.recovered();
        }
    }

    private void deleteUpTo(Source source, Position applied) {
        Floor floor = floor(source);
        LmdbEnv.Change deletion = txn -> {
            Floor.Rising rising = new Floor.Rising(floor);
            table(source).deleteFirst(txn, applied, Long.MAX_VALUE, rising, Pace.FULL);
            records.put(txn, floorRecord(source), rising.floor().encode());
        };
        try {
            env.commit(deletion, env::grow);
        } catch (LmdbException e) {
            throw env.failed("delete applied slots from", e);
        }
    }

    /** The record of this name, or null. */
    public byte @Nullable [] record(String name) {
        return records.get(name);
    }

    /** The decided view with this id, if the log knows it. */
    public @Nullable ViewRecord decidedView(long viewId) {
        return decidedViews()
                .filter(view -> view.viewId() == viewId)
                .findFirst()
                .orElse(null);
    }

    /** The last decided view up to {@code upTo} that continues {@code viewId}. After a restore, it can skip some. */
    public @Nullable ViewRecord viewAfter(long viewId, long upTo) {
        return decidedViews()
                .filter(view -> view.baseViewId() == viewId && view.viewId() <= upTo)
                .max(Comparator.comparingLong(ViewRecord::viewId))
                .orElse(null);
    }

    /** The last view that the server knew to be decided, whether or not it was a member. */
    public @Nullable ViewRecord newestView() {
        return decidedViews().max(Comparator.comparingLong(ViewRecord::viewId)).orElse(null);
    }

    private Stream<ViewRecord> decidedViews() {
        AcceptorRecord acceptor = member.acceptor();
        return Stream.concat(
                        member.views(0, Long.MAX_VALUE).stream(),
                        Stream.of(member.installed(), acceptor == null ? null : acceptor.previous()))
                .filter(Objects::nonNull);
    }

    /** Whether the machine is still in the boot in which the server installed its last view. */
    public boolean isOfBoot(String bootId) {
        return member.isOfBoot(bootId);
    }

    /** The position after which {@code source} has its slots. */
    public Position start(Source source) {
        return floor(source).position();
    }

    /** Where the stable part of {@link Source#COPIED} ends, or null if nothing was copied. The rest is staged. */
    public @Nullable Position copiedUpTo() {
        return member.copiedUpTo();
    }

    /** The slot at {@code position}, or null if it was deleted or is damaged. */
    public @Nullable Slot slotAt(Position position) {
        for (SlotTable table : tables) {
            try (Txn<ByteBuffer> txn = env.read()) {
                Slot slot = table.contains(txn, position) ? read(table, txn, position) : null;
                if (slot != null) {
                    return slot;
                }
            }
        }
        return null;
    }

    private @Nullable Slot read(SlotTable table, Txn<ByteBuffer> txn, Position position) {
        Position before = position.index() == 0
                ? Position.beginOf(position.viewId())
                : new Position(position.viewId(), position.index() - 1, 0);
        try (SlotTable.Scan scan = table.scan(txn, before)) {
            while (!position.equals(scan.peek()) && scan.peek() != null) {
                scan.skip();
            }
            return scan.next() ? resolve(scan.slot()) : null;
        } catch (LogDamagedException e) {
            return null;
        }
    }

    /**
     * Passes the slots of {@code source} to {@code visitor} in log order, until it returns false.
     *
     * @throws LogDamagedException at the first slot that is corrupt or follows a missing one
     */
    public void scan(Source source, Predicate<Slot> visitor) {
        SlotChain chain = new SlotChain();
        chain.begin(floor(source));
        try (Txn<ByteBuffer> txn = env.read();
                SlotTable.Scan scan = table(source).scan(txn)) {
            while (scan.next()) {
                SlotArea.checkChain(scan, chain);
                if (!visitor.test(resolve(scan.slot()))) {
                    return;
                }
            }
        }
    }

    private Slot resolve(Slot slot) {
        return SlotReference.resolve(requireNonNull(env.file().toAbsolutePath().getParent()), slot);
    }

    private int tableNumber(Source source) {
        return source == Source.OWN ? member.table() : 1 - member.table();
    }

    private SlotTable table(Source source) {
        return tables.get(tableNumber(source));
    }

    private String floorRecord(Source source) {
        return SlotArea.floorRecord(tableNumber(source) == 0 ? SlotTable.NAME : SlotTable.OTHER_NAME);
    }

    private Floor floor(Source source) {
        byte[] bytes = records.get(floorRecord(source));
        Floor floor = bytes == null ? Floor.START : Floor.decode(bytes);
        if (floor == null) {
            throw MetaPages.damaged(env.file(), "its record \"" + floorRecord(source) + "\" cannot be read");
        }
        return floor;
    }

    @Override
    public void close() {
        env.close();
    }
}
