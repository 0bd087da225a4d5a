package org.lockstep.log.order;

import com.codahale.metrics.Timer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.MetaPages;
import org.lockstep.files.StorageOptions;
import org.lockstep.files.TreeCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The main log environment: slots and records, every commit flushed.
 *
 * <p>All that writes comes from one thread at a time; {@link #read} and {@link #record} are for any.
 */
public final class DiskLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskLog.class);
    static final String DISK_RECORD = "lockstep.disk";
    private static final int NOTE_EVERY_COMMITS = 32;
    private static final int DELETED_BYTES_PER_COMMIT = 4 << 20;

    private final LmdbEnv env;
    private final RecordTable records;
    private final MemberRecords member;
    private final SlotArea[] areas;
    private final ReuseRule reuseRule = new ReuseRule(this);
    private final SegmentFiles segmentFiles;
    private final Preallocation preallocation;
    private final LogMetrics metrics;
    /** Readers share it; held alone while the map moves or the tables change places. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private volatile int live;
    private volatile SlotChain committedChain;
    private volatile LogDamagedException damage;
    private volatile LogFailedException failure;
    private int commits;

    private DiskLog(LmdbEnv env, int stepBytes, LogMetrics metrics) throws IOException {
        this.env = env;
        this.records = new RecordTable(env);
        this.member = new MemberRecords(env, records);
        this.areas = new SlotArea[] {new SlotArea(env, records, SlotTable.NAME, this::freePages),
            new SlotArea(env, records, SlotTable.OTHER_NAME, this::freePages)};
        this.segmentFiles = new SegmentFiles(env.file().getParent(), reuseRule);
        this.preallocation = new Preallocation(env.file(), stepBytes);
        this.metrics = metrics;
    }

    /** What lies before an empty log: {@code view}, in which this disk was the member {@code as}, up to {@code end}. */
    public record Past(ViewRecord view, MemberId as, Position end) {}

    /** Makes the file of an empty log, which begins behind {@code past}; from nothing where that is null. */
    public static void format(Path file, UUID diskId, Past past, String bootId, StorageOptions options) {
        try (LmdbEnv env = LmdbEnv.create(file, options.logMapBytes(), SlotTable.NAME,
                SlotTable.OTHER_NAME, RecordTable.NAME)) {
            RecordTable records = new RecordTable(env);
            try (Txn<ByteBuffer> txn = env.write()) {
                records.put(txn, DISK_RECORD, diskId.toString().getBytes(StandardCharsets.UTF_8));
                if (past != null) {
                    records.putAll(txn, MemberRecords.founded(past.view(), past.as(), bootId));
                    records.put(txn, SlotArea.floorRecord(SlotTable.NAME), new Floor(past.end(), new long[1]).encode());
                }
                txn.commit();
            }
        }
    }

    /**
     * Opens and verifies the log. A damaged slot is thrown as {@link LogDamagedException}, or with {@code toleratesDamage} kept
     * in mind ({@link #damage}): everything but the order can then be used.
     */
    static DiskLog open(Path file, String diskId, StorageOptions options, boolean toleratesDamage, LogMetrics metrics) {
        MetaPages.requirePresent(file);
        TreeCheck.check(file);
        LmdbEnv env = LmdbEnv.open(file, options.logMapBytes());
        try {
            DiskLog log = new DiskLog(env, options.logStepBytes(), metrics);
            log.load(diskId, toleratesDamage);
            return log;
        } catch (IOException e) {
            env.close();
            boolean full = LmdbEnv.isSpaceLow(file);
            throw new DataDirectoryException(full ? Kind.DISK_FULL : Kind.UNUSABLE,
                    "cannot open " + file + ": " + (full ? LmdbEnv.fullDisk(file, e) : e.getMessage()), e);
        } catch (RuntimeException e) {
            env.close();
            throw e;
        }
    }

    private void load(String diskId, boolean toleratesDamage) throws IOException {
        try (Txn<ByteBuffer> txn = env.read()) {
            records.load(txn);
            byte[] disk = records.get(DISK_RECORD);
            if (disk == null || !diskId.equals(new String(disk, StandardCharsets.UTF_8))) {
                throw DataDirectoryException.foreignFile(env.file());
            }
            member.load();
            live = member.table();
            for (SlotArea area : areas) {
                load(txn, area, toleratesDamage);
            }
        } catch (LmdbException e) {
            throw MetaPages.damaged(env.file(), "reading it failed (" + e.getMessage() + ")");
        }
        publishChain();
        segmentFiles.findFree();
        preallocation.ensure(env.usedBytes());
    }

    private void load(Txn<ByteBuffer> txn, SlotArea area, boolean toleratesDamage) {
        try {
            area.load(txn, segmentFiles::found);
        } catch (LogDamagedException e) {
            if (!toleratesDamage) {
                throw e;
            }
            tolerate(e);
        }
    }

    /** The order cannot be used from here on. */
    void tolerate(LogDamagedException e) {
        LOG.error("This server's log is damaged and cannot be used to start a view; the server rejoins by state transfer: {}",
                Damage.reason(e.getMessage()));
        damage = e;
    }

    /** The table that holds the order. */
    SlotArea order() {
        return areas[live];
    }

    /** The table that holds the copy, if there is one. */
    SlotArea copy() {
        return areas[1 - live];
    }

    /** Where each sender's slots end in the order, as of its last commit. Never changed afterwards. Any thread. */
    SlotChain committedChain() {
        return committedChain;
    }

    /** The order's own chain runs ahead while a commit is in flight, so this must follow the commit. */
    private void publishChain() {
        SlotChain copy = new SlotChain();
        copy.continueFrom(order().chain());
        committedChain = copy;
    }

    ReuseRule reuseRule() {
        return reuseRule;
    }

    SegmentFiles segmentFiles() {
        return segmentFiles;
    }

    MemberRecords member() {
        return member;
    }

    /** Why the order cannot be used, or null. */
    LogDamagedException damage() {
        return damage;
    }

    byte[] record(String name) {
        return records.get(name);
    }

    void putRecord(String name, byte[] value) {
        Map<String, byte[]> change = Map.of(name, value);
        commit("write a record to", txn -> records.putAll(txn, change));
        records.committed(change);
    }

    /** Makes {@code changes} and {@code also}; on the medium on return. */
    void change(String doing, MemberRecords.Changes changes, LmdbEnv.Change also) {
        commit(doing, txn -> {
            also.run(txn);
            records.putAll(txn, changes.bytes());
        });
        member.committed(changes);
    }

    /**
     * Lets the copy be the order from here on, as {@code changes} say and in the same transaction; no reader
     * sees one half of it.
     *
     * @param known what makes the tables' changes known, run before any reader comes again
     */
    void install(MemberRecords.Changes changes, LmdbEnv.Change also, int newTable, Runnable known) {
        lock.writeLock().lock();
        try {
            change("install a view in", changes, also);
            live = newTable;
            damage = null;
            known.run();
            publishChain();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Which of the two tables {@code area} is. */
    int numberOf(SlotArea area) {
        return area == areas[0] ? 0 : 1;
    }

    /** Appends and flushes {@code batch}, which is in order. */
    void append(SlotArea area, List<Slot> batch, SlotKind kind, Pace pace) {
        requireSound(); // adding extends the chains, which a failed commit leaves ahead of the table
        SlotArea.Addition addition = area.add(batch, kind);
        commit("append to", txn -> addition.run(txn, pace));
        appended(addition);
    }

    /** Appends to the copy, with changes of records. */
    void append(SlotArea area, List<Slot> batch, MemberRecords.Changes changes) {
        requireSound();
        SlotArea.Addition addition = area.add(batch, SlotKind.COPIED);
        commit("append to", txn -> {
            addition.run(txn, Pace.FULL);
            records.putAll(txn, changes.bytes());
        });
        appended(addition);
        member.committed(changes);
    }

    /** Deletes a bounded part of the slots up to {@code end}, and returns whether none of them is left. */
    boolean deleteSome(Position end, Pace pace) {
        SlotArea order = order();
        boolean[] finished = {false};
        commit("delete slots from", txn -> finished[0] = order.deleteFirst(txn, end, DELETED_BYTES_PER_COMMIT, pace));
        order.deletedFirst();
        return finished[0];
    }

    /** Runs {@code reader}, which may follow every {@link SlotReference} that it finds meanwhile. Any thread. */
    <T> T keepingSegments(Supplier<T> reader) {
        lock.readLock().lock();
        try {
            return reader.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns when all readers that may have seen a deleted slot have finished. */
    void awaitReaders() {
        lock.writeLock().lock();
        lock.writeLock().unlock();
    }

    private void appended(SlotArea.Addition addition) {
        addition.committed();
        publishChain();
        preallocation.ensure(env.usedBytes());
        if (commits++ % NOTE_EVERY_COMMITS == 0) {
            note();
        }
    }

    /** Throws when something has failed to be written, and why: nothing more can be said for sure then. */
    void requireSound() {
        LogFailedException first = failure;
        if (first != null) {
            throw new LogFailedException(first.getMessage(), first);
        }
    }

    private void commit(String doing, LmdbEnv.Change change) {
        requireSound();
        Timer.Context timer = metrics.flush.time();
        try {
            env.commit(change, this::grow);
            timer.stop();
        } catch (LogFailedException e) {
            failure = e;
            throw e;
        } catch (LmdbException e) {
            failure = env.failed(doing, e);
            throw failure;
        }
    }

    /** No reader may be about while the map moves. */
    private void grow() {
        lock.writeLock().lock();
        try {
            env.grow();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Runs {@code reader} in a transaction of its own; keep it short, since a commit that must grow the map waits for it. */
    <T> T read(Function<Txn<ByteBuffer>, T> reader) {
        return read(true, reader);
    }

    /** @param needsOrder false for a reader of the copy, which works even if the order is damaged */
    <T> T read(boolean needsOrder, Function<Txn<ByteBuffer>, T> reader) {
        lock.readLock().lock();
        try (Txn<ByteBuffer> txn = env.read()) {
            LogDamagedException damaged = damage;
            if (damaged != null && needsOrder) {
                throw damaged;
            }
            return reader.apply(txn);
        } catch (LmdbException e) {
            throw readFailure(e);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Makes known what {@code change}, committed by {@link #change}, has done to a table, as {@code txn} shows it. */
    void reload(LmdbEnv.Change change) {
        try (Txn<ByteBuffer> txn = env.read()) {
            change.run(txn);
        } catch (LmdbException e) {
            throw readFailure(e);
        }
    }

    private RuntimeException readFailure(LmdbException e) {
        return LmdbEnv.isImpossibleLength(e) ? Damage.ofLog(env.file(), "a value has an invalid length") : env.failed("read", e);
    }

    private void note() {
        try (Txn<ByteBuffer> txn = env.read()) {
            metrics.fileBytes = env.usedBytes();
            metrics.freePages = freePages(txn);
        }
    }

    long fileBytes() {
        return read(false, txn -> env.usedBytes());
    }

    long reusableBytes() {
        return read(false, this::freePages) * env.pageBytes();
    }

    /** Pages that hold nothing; those that list them are taken for such too. */
    private long freePages(Txn<ByteBuffer> txn) {
        return env.usedBytes() / env.pageBytes() - MetaPages.COUNT - areas[0].table().pages(txn) - areas[1].table().pages(txn)
                - records.pages(txn);
    }

    @Override
    public void close() {
        preallocation.close();
        env.close();
    }
}
