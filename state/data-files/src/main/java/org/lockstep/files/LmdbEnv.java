package org.lockstep.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.EnvInfo;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One LMDB environment in one file: opening with checks, growing its map, and the wording of its failures.
 *
 * <p>Every commit is flushed, pages and then meta page, before it returns: LMDB without that does not survive a power cut. Never
 * opened with MDB_WRITEMAP: a full disk would be a SIGBUS. MDB_NOTLS always: readers are pooled, not tied to threads.
 */
public final class LmdbEnv implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LmdbEnv.class);

    /** One change, run again from its start when the map had to grow. */
    public interface Change {
        void run(Txn<ByteBuffer> txn);
    }

    private static final int TABLES_MAX = 16;
    private static final int READERS_MAX = 16;
    private static final long LOW_SPACE_BYTES = 1 << 20;

    private final Path file;
    private final Env<ByteBuffer> env;
    private final int pageBytes;
    private long mapBytes;
    /** The number of this process's last commit; 0 before the first. */
    private volatile long lastCommit;

    private LmdbEnv(Path file, Env<ByteBuffer> env, long mapBytes) {
        this.file = file;
        this.env = env;
        this.mapBytes = mapBytes;
        this.pageBytes = env.stat().pageSize;
    }

    /** Makes a new environment with the named tables, empty, in a file that must not exist. */
    public static LmdbEnv create(Path file, long mapBytes, String... tables) {
        if (Files.exists(file)) {
            throw new IllegalStateException(file + " exists");
        }
        LmdbEnv made = openChecked(file, mapBytes);
        try {
            for (String table : tables) {
                made.createTable(table);
            }
            return made;
        } catch (LmdbException e) {
            made.close();
            throw unusable(file, e);
        }
    }

    /** Opens an environment that exists; a file that LMDB could stumble over is refused before LMDB sees it. */
    public static LmdbEnv open(Path file, long mapBytes) {
        MetaPages.requirePresent(file);
        MetaPages.read(file);
        return openChecked(file, mapBytes);
    }

    /** As {@link #open}, for a file that nobody writes. It changes nothing, and needs no lock file. */
    public static LmdbEnv openReadOnly(Path file) {
        return openChecked(file, MetaPages.read(file).usedBytes(), EnvFlags.MDB_NOSUBDIR, EnvFlags.MDB_NOLOCK, EnvFlags.MDB_RDONLY_ENV);
    }

    /** Creates an environment in an empty file, for one thread. It has no lock file and is never fsynced. */
    public static LmdbEnv createTemporary(Path file, long mapBytes) {
        return openChecked(file, mapBytes, EnvFlags.MDB_NOSUBDIR, EnvFlags.MDB_NOLOCK, EnvFlags.MDB_NOSYNC);
    }

    private static LmdbEnv openChecked(Path file, long mapBytes) {
        return openChecked(file, mapBytes, EnvFlags.MDB_NOSUBDIR, EnvFlags.MDB_NOTLS);
    }

    private static LmdbEnv openChecked(Path file, long mapBytes, EnvFlags... flags) {
        NativeLibrary.load(file.toAbsolutePath().getParent());
        try {
            Env.Builder<ByteBuffer> builder = Env.builder().mapSize(mapBytes).maxDbs(TABLES_MAX).maxReaders(READERS_MAX).flags(flags)
                    .filePermissions(OwnerOnly.FILE_MODE);
            return new LmdbEnv(file, GuardedFiles.open(file, () -> builder.open(file), Env::close), mapBytes);
        } catch (LmdbException e) {
            throw unusable(file, e);
        } catch (IOException e) {
            throw DataDirectoryException.unusable("dataDir", file, "cannot open " + file, e);
        }
    }

    private static DataDirectoryException unusable(Path file, LmdbException e) {
        if (isSpaceLow(file)) {
            return new DataDirectoryException(Kind.DISK_FULL, "cannot open " + file + ": " + fullDisk(file, e), e);
        }
        String why = RequiredFacilities.findMissing(file.toAbsolutePath().getParent()).orElse(e.getMessage());
        return new DataDirectoryException(Kind.UNUSABLE, "cannot open " + file + ": " + why, e);
    }

    public Path file() {
        return file;
    }

    /** The table of that name, which every file of this format has. Not within a transaction: it makes one of its own. */
    public Dbi<ByteBuffer> table(String name) {
        try {
            return openTable(name);
        } catch (Dbi.KeyNotFoundException e) {
            throw MetaPages.damaged(file, "its table " + name + " is missing");
        } catch (LmdbException e) {
            throw MetaPages.damaged(file, "its table " + name + " cannot be opened (" + e.getMessage() + ")");
        }
    }

    public boolean hasTable(String name) {
        try {
            openTable(name);
            return true;
        } catch (Dbi.KeyNotFoundException e) {
            return false;
        }
    }

    /** As {@link #table}, but creates a missing table, in a commit of its own. */
    public Dbi<ByteBuffer> createTable(String name) {
        return openTable(name, DbiFlags.MDB_CREATE);
    }

    private Dbi<ByteBuffer> openTable(String name, DbiFlags... flags) {
        return env.dbiBuilder().name(name).defaultComparator().flags(flags).open();
    }

    public Txn<ByteBuffer> write() {
        return env.txnWrite();
    }

    public Txn<ByteBuffer> read() {
        try {
            return env.txnRead();
        } catch (LmdbNativeException.PanicException e) {
            throw failed("read", e); // a write on another thread has just failed, and may not have said so yet
        }
    }

    /**
     * Runs {@code change} in a transaction and commits it; it is on the medium on return. While the map is too small for it, {@code makeRoom}, which must
     * {@link #grow} it, is called, and the change runs again.
     */
    public void commit(Change change, Runnable makeRoom) {
        if (env.info().lastTransactionId < lastCommit && detectOverwrite()) {
            throw new LogFailedException(file + " was overwritten with an older copy", null);
        }
        while (!tryCommit(change)) {
            makeRoom.run();
        }
        lastCommit = env.info().lastTransactionId;
    }

    /** A plain {@code cp} writes into the open file, so only its commit number shows that it was replaced. */
    private boolean detectOverwrite() {
        try {
            if (lastCommit > 0 && MetaPages.read(file).txnId < lastCommit) {
                GuardedFiles.reportOverwritten(file);
                return true;
            }
        } catch (DataDirectoryException e) {
            LOG.debug("{} is missing or damaged, so it is not from a copy", file, e);
        }
        return false;
    }

    private boolean tryCommit(Change change) {
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            change.run(txn);
            txn.commit();
            return true;
        } catch (Env.MapFullException e) {
            return false;
        } catch (IndexOutOfBoundsException | LogFailedException e) {
            throw Objects.requireNonNullElse(findDamage(), e);
        }
    }

    /** Doubles the map. No transaction of this environment may be open in the process. */
    public void grow() {
        long bytes = Math.multiplyExact(mapBytes, 2L);
        LOG.info("{} has outgrown its memory map of {} bytes: remapping with {}", file, mapBytes, bytes);
        env.setMapSize(bytes);
        mapBytes = bytes;
    }

    public int pageBytes() {
        return pageBytes;
    }

    /** Bytes up to the end of the last page ever used; the file may be longer, and pages below may be free. */
    public long usedBytes() {
        EnvInfo info = env.info();
        return (info.lastPageNumber + 1) * pageBytes;
    }

    /** Pages held by one table. */
    public static long pages(Stat stat) {
        return stat.branchPages + stat.leafPages + stat.overflowPages;
    }

    /** lmdbjava has no exception class for a stored length above 2 GiB, which only damage can cause. */
    public static boolean isImpossibleLength(Throwable failure) {
        return failure instanceof LmdbException && String.valueOf(failure.getMessage()).endsWith("the largest possible Java buffer");
    }

    /** The failure of a write or a flush: what, where, and what to do. */
    public LogFailedException failed(String doing, Throwable cause) {
        boolean isSystemError = cause instanceof LmdbNativeException.ConstantDerivedException;
        LogDamagedException damage = isSystemError ? null : findDamage();
        return damage != null ? damage : failed(file, doing, cause);
    }

    /** LMDB fails in many ways on a damaged page, some of which look like a full disk. Null if all pages are sound. */
    private LogDamagedException findDamage() {
        try {
            TreeCheck.check(file);
            return null;
        } catch (DataDirectoryException e) {
            return e.isDamage() ? new LogDamagedException(Damage.reason(e.getMessage())
                    + "; check the disk, and start this server again: it repairs the log, or says what to do") : null;
        }
    }

    /** As {@link #failed(String, Throwable)}, of any file. */
    public static LogFailedException failed(Path file, String doing, Throwable cause) {
        if (cause instanceof NoSuchFileException missing && missing.getFile() != null) {
            return new LogFailedException("cannot " + doing + " " + file + ": " + topmostMissing(Path.of(missing.getFile()))
                    + " was deleted or moved, or its volume is gone. Put it back if you can, stop any job that deletes files there, and "
                    + "start this server again. Without its files, it needs the other servers of its ensemble or a backup "
                    + "(docs/tasks/troubleshooting.md#files-were-deleted)", cause);
        }
        if (isSpaceLow(file) || Shortage.isCauseOf(cause)) {
            return new LogFailedException("cannot " + doing + " " + file + ": " + fullDisk(file, cause), cause);
        }
        return new LogFailedException("cannot " + doing + " " + file + ": " + cause.getMessage()
                + "; check the disk and the kernel log, then start this server again", cause);
    }

    private static Path topmostMissing(Path file) {
        Path parent = file.getParent();
        return parent != null && Files.notExists(parent) ? topmostMissing(parent) : file;
    }

    /** True when {@code file}'s file system can be written to and has next to nothing left. */
    public static boolean isSpaceLow(Path file) {
        return FreeBytes.at(file) < LOW_SPACE_BYTES && Files.isWritable(FreeBytes.nearestExisting(file));
    }

    public static String fullDisk(Path file, Throwable failure) {
        String where = "its file system";
        try {
            FileStore store = Files.getFileStore(FreeBytes.nearestExisting(file));
            where = "file system " + store;
        } catch (IOException e) {
            LOG.debug("Cannot determine the file system of {}", file, e);
        }
        Shortage lacking = Objects.requireNonNullElse(Shortage.of(file, failure), Shortage.BYTES);
        return "no " + lacking + " left on " + where + "; free up space there and start this server again, nothing was overwritten";
    }

    @Override
    public void close() {
        if (!env.isClosed()) {
            detectOverwrite();
        }
        env.close();
    }
}
