package org.lockstep.state.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.AclList;
import org.lockstep.state.Command;
import org.lockstep.wire.MalformedRecordException;

/**
 * The most recent changes of znodes, up to a number of bytes. It is part of the replicated state, so every server has
 * the same records, also after a restart or a state transfer.
 *
 * <p>Records are appended to the open {@link Chunk}, which is sealed when it is full. The oldest chunks are dropped
 * whole. Chunks have consecutive numbers. Not thread-safe.
 */
@NullMarked
public final class Journal {
    private static final int CHUNK_BYTES_MAX = 16 << 10;
    private static final int CHUNKS_MIN = 8;

    private final List<Chunk> sealed = new ArrayList<>();
    private final ChunkWriter open = new ChunkWriter();
    private long firstNumber;
    private long sealedBytes;
    private int bytesMax;
    private long oldestTimeMillis;

    // The request that is being applied.
    private long timeMillis;
    private long sessionId;
    private Cause cause = Cause.SERVER;

    // The chunks of the last checkpoint, and what has changed since.
    private long firstStored;
    private long endStored;
    private boolean changed;
    private long appendedBytes;

    /** Collects the stored chunks, which may come in any order. */
    public static final class Stored {
        private final SortedMap<Long, Chunk> chunks = new TreeMap<>();

        /** Takes an entry whose key {@linkplain JournalChanges#isKey belongs to the journal}. */
        public void add(byte[] key, byte[] value) throws MalformedRecordException {
            chunks.put(JournalChanges.numberOf(key), Chunk.decode(value));
        }
    }

    /**
     * Continues from a checkpoint. If that has no journal, the journal begins after {@code lastZxid}.
     *
     * @param limitBytes the limit that applied at the checkpoint
     */
    public void restore(Stored stored, int limitBytes, long lastZxid) {
        if (!stored.chunks.isEmpty()) {
            firstStored = stored.chunks.firstKey();
            endStored = stored.chunks.lastKey() + 1;
            if (endStored - firstStored != stored.chunks.size()) {
                throw new IllegalStateException("damaged state: a chunk of the event journal is missing");
            }
            for (Map.Entry<Long, Chunk> entry : stored.chunks.entrySet()) {
                if (entry.getKey() == endStored - 1) {
                    open.resume(entry.getValue());
                } else {
                    addSealed(entry.getValue());
                }
            }
            firstNumber = firstStored;
            bytesMax = Math.max(1, limitBytes);
            findOldestTime();
        }
        setLimit(limitBytes, lastZxid);
    }

    /** Sets the size; 0 turns the journal off. A journal that was off begins after {@code lastZxid}. */
    public void setLimit(int limitBytes, long lastZxid) {
        if (limitBytes == bytesMax) {
            return;
        }
        boolean switches = limitBytes == 0 || bytesMax == 0;
        bytesMax = limitBytes;
        changed = true;
        if (switches) {
            clear(lastZxid);
        } else {
            dropOldest();
        }
    }

    /** Forgets all records, and begins again after {@code lastZxid}. */
    public void clear(long lastZxid) {
        // A server that has restarted while the journal was off has lost count, but it knows the zxid.
        firstNumber = Math.max(openNumber() + 1, lastZxid);
        sealed.clear();
        sealedBytes = 0;
        open.begin(lastZxid);
        oldestTimeMillis = 0;
        changed |= isEnabled();
    }

    public boolean isEnabled() {
        return bytesMax > 0;
    }

    /** Names the request that the next records belong to. */
    public void beginRequest(long requestTimeMillis, Command command) {
        timeMillis = requestTimeMillis;
        cause = Cause.of(command);
        sessionId = cause == Cause.SERVER ? 0 : command.sessionId;
    }

    /** Adds a record, and returns how many bytes it took. The arguments are those of {@link JournalRecord}. */
    public int append(long zxid, int type, String path, AclList acl, AclList parentAcl) {
        if (!isEnabled()) {
            return 0;
        }
        long before = open.bytes();
        open.appendHead(type, cause, zxid, timeMillis, sessionId);
        open.appendNode(path, acl, parentAcl);
        int added = (int) (open.bytes() - before);
        appendedBytes += added;
        changed = true;
        if (open.isFull(Math.min(CHUNK_BYTES_MAX, bytesMax / CHUNKS_MIN))) {
            seal();
        }
        dropOldest();
        return added;
    }

    private void seal() {
        addSealed(open.snapshot());
        open.begin(open.lastZxid());
    }

    private void addSealed(Chunk chunk) {
        sealed.add(chunk);
        sealedBytes += chunk.bytes();
    }

    private void dropOldest() {
        if (open.bytes() > bytesMax) {
            seal();
        }
        while (bytes() > bytesMax) {
            sealedBytes -= sealed.remove(0).bytes();
            firstNumber++;
        }
        findOldestTime();
    }

    private void findOldestTime() {
        oldestTimeMillis = sealed.isEmpty() ? open.firstTimeMillis() : sealed.get(0).firstTimeMillis;
    }

    // ---- reading

    public long bytes() {
        return sealedBytes + open.bytes();
    }

    /** The journal has every change with a higher zxid than this. {@link Long#MAX_VALUE} while it is off. */
    public long completeAfterZxid() {
        return isEnabled() ? chunk(firstNumber).previousZxid : Long.MAX_VALUE;
    }

    /** The zxid at which the newer half of the journal begins; 0 while it has a single chunk. */
    public long middleZxid() {
        return sealed.isEmpty() ? 0 : sealed.get(sealed.size() / 2).previousZxid;
    }

    /** The time of the oldest record; 0 if there is none. Metrics read this and {@link #bytes} on other threads. */
    public long oldestTimeMillis() {
        return oldestTimeMillis;
    }

    long firstNumber() {
        return firstNumber;
    }

    long openNumber() {
        return firstNumber + sealed.size();
    }

    /** A sealed chunk, or a copy of the open one. */
    Chunk chunk(long number) {
        return number == openNumber() ? open.snapshot() : sealed.get((int) (number - firstNumber));
    }

    /** The number of the first chunk that has or will have a record after {@code zxid}. */
    long numberAfter(long zxid) {
        int low = 0;
        int high = sealed.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sealed.get(middle).lastZxid > zxid) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return firstNumber + low;
    }

    // ---- checkpoints

    public boolean isChanged() {
        return changed;
    }

    /** About how much the next checkpoint will add to the stored journal. */
    public long unwrittenBytes() {
        return Math.min(appendedBytes, bytes());
    }

    /** Returns what has changed since the last call, or since the restored checkpoint. */
    public JournalChanges takeChanges() {
        if (!changed) {
            return new JournalChanges(0, 0, 0, List.of());
        }
        long end = isEnabled() ? openNumber() + 1 : firstNumber;
        long firstWritten = Math.max(firstNumber, endStored - 1); // the last stored chunk was still open
        List<Chunk> written = new ArrayList<>();
        for (long number = firstWritten; number < end; number++) {
            written.add(chunk(number));
        }
        var changes = new JournalChanges(firstStored, Math.min(endStored, firstNumber), firstWritten, written);
        firstStored = firstNumber;
        endStored = end;
        changed = false;
        appendedBytes = 0;
        return changes;
    }
}
