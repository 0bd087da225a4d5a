package org.lockstep.log.order;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.lockstep.ensemble.codec.RecordCodec;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.StorageOptions;

/**
 * Replaces the {@code log.mdb} of a damaged, closed log with one that has its {@link LogRemains} and begins at the
 * state's position. The new file has no Paxos promises, so only a sole voter and the offline tools may use it.
 */
@NullMarked
public final class LogRebuild {
    /** More slots than a page can hold. A longer gap is no damaged block, so the log ends there. */
    private static final int MAX_GAP = 64;

    private static final int COMMIT_BYTES = 8 << 20;
    private static final String FLOOR_RECORD = SlotArea.floorRecord(SlotTable.NAME);

    private final DataFiles directory;
    private final Position applied;
    private final LogRemains remains;
    private final SlotChain chain = new SlotChain();
    private final int maxGap;
    private final Floor floor;
    private final List<Position> kept = new ArrayList<>();
    private final NavigableMap<Position, String> losses = new TreeMap<>();

    /** The last view, if it has only this disk and the log ends in it. */
    private @Nullable ViewRecord ownView;

    private LogRebuild(DataFiles directory, Position applied, LogRemains remains, int maxGap) throws IOException {
        this.maxGap = maxGap;
        this.directory = directory;
        this.applied = applied;
        this.remains = remains;
        remains.search();
        byte[] disk = remains.records.get(DiskLog.DISK_RECORD);
        if (disk != null && !directory.diskId().equals(new String(disk, StandardCharsets.UTF_8))) {
            throw DataDirectoryException.foreignFile(directory.logFile());
        }
        floor = new Floor(applied, remains.appliedIndexes);
        chain.begin(floor);
        chooseSlots();
    }

    /**
     * Rebuilds a standalone server's log if no slot after {@code applied} is missing, and otherwise changes nothing.
     *
     * @param growingRecords the names of the caller's records to keep, which must only ever get longer or greater
     */
    public static boolean repair(DataFiles directory, Position applied, Set<String> growingRecords) throws IOException {
        try (LogRemains remains = new LogRemains(directory, applied)) {
            LogRebuild rebuild = new LogRebuild(directory, applied, remains, 0);
            // After a reboot, the write-ahead files of a non-durable policy cannot show where the log ended.
            if (rebuild.ownView == null || !rebuild.losses.isEmpty() || Tail.isLost(directory)) {
                return false;
            }
            rebuild.writeDraft(growingRecords);
        }
        install(directory);
        return true;
    }

    /** As {@link #repair}, for a copy of any server's log. It returns what is lost, by the first position. */
    public static NavigableMap<Position, String> salvage(
            DataFiles copy, Position applied, Set<String> growingRecords, boolean skipsGaps) throws IOException {
        LogRebuild rebuild;
        try (LogRemains remains = new LogRemains(copy, applied)) {
            rebuild = new LogRebuild(copy, applied, remains, skipsGaps ? MAX_GAP : 0);
            rebuild.writeDraft(growingRecords);
        }
        install(copy);
        Tail.discard(copy);
        Tail.format(copy.logPath());
        return rebuild.losses;
    }

    /** Follows the views from the state's on. Free pages and write-ahead files also have slots that a trim has cut. */
    private void chooseSlots() {
        long viewId = applied.viewId();
        while (true) {
            ViewRecord next = successorOf(viewId);
            if (!chooseSlots(viewId, next)) {
                return;
            }
            if (next != null) {
                viewId = next.viewId();
            } else if (viewId > 0 && beginsIntact(viewId + 1)) {
                viewId++;
                losses.put(
                        Position.beginOf(viewId),
                        "the record of view " + viewId + " is lost, so its writes get the earlier settings");
            } else {
                break;
            }
        }
        ViewRecord view = remains.views.get(viewId);
        if (remains.slots.higherKey(Position.beginOf(viewId + 1)) != null || remains.views.higherKey(viewId) != null) {
            losses.put(Position.beginOf(viewId + 1), "the log is unusable after view " + viewId);
        } else if (view != null && view.members().size() == 1 && view.voters().size() == 1) {
            boolean isOwn = remains.records.containsKey(DiskLog.DISK_RECORD)
                    || view.members().getFirst().diskId().toString().equals(directory.diskId());
            ownView = isOwn ? view : null;
        }
    }

    /** Whether this view has slots, and the log had deleted none that the state lacks. */
    private boolean beginsIntact(long viewId) {
        Position first = remains.slots.higherKey(Position.beginOf(viewId));
        Floor deleted = Floor.decode(remains.records.getOrDefault(FLOOR_RECORD, new byte[0]));
        return first != null
                && first.viewId() == viewId
                && (deleted == null || deleted.position().compareTo(applied) <= 0);
    }

    private @Nullable ViewRecord successorOf(long viewId) {
        return remains.views.descendingMap().values().stream()
                .filter(view -> view.baseViewId() == viewId)
                .findFirst()
                .orElse(null);
    }

    /** Returns false if the log ends in a long gap. */
    private boolean chooseSlots(long viewId, @Nullable ViewRecord next) {
        var found = remains.slots.subMap(Position.beginOf(viewId), Position.beginOf(viewId + 1));
        for (Map.Entry<Position, LogRemains.Found> slot : found.entrySet()) {
            Position at = slot.getKey();
            if (next == null || at.rank() < next.trim().ranks() && next.trim().covers(at.index(), at.rank())) {
                if (!reaches(new Position(viewId, slot.getValue().prevIndex(), at.rank()))) {
                    return false;
                }
                chain.extend(at);
                kept.add(at);
            }
        }
        if (next == null) { // no later slot shows that the last ones are missing
            return remains.unreadable.subSet(Position.beginOf(viewId), Position.beginOf(viewId + 1)).stream()
                    .allMatch(this::reaches);
        }
        // Only a view's only sender uses every index.
        return next.trim().ranks() != 1
                || reaches(new Position(viewId, next.trim().lastIndex(0), 0));
    }

    /** Notes which of a sender's slots up to {@code last} are missing, and returns false if they are too many. */
    private boolean reaches(Position last) {
        if (last.index() <= chain.last(last.viewId(), last.rank()) || last.compareTo(applied) <= 0) {
            return true;
        }
        Position before = Objects.requireNonNullElse(remains.slots.lowerKey(last), applied); // of any sender
        long missing = Math.max(1, last.index() - (before.viewId() == last.viewId() ? before.index() : -1));
        Position first = new Position(last.viewId(), last.index() - missing + 1, last.rank());
        boolean isShort = missing <= maxGap;
        String which = isShort ? "the log entries " + first + " to " + last : "all log entries from " + first + " on";
        losses.put(first, (isShort && missing == 1 ? "the log entry " + first + " is" : which + " are") + " lost");
        return isShort;
    }

    private static Path draftIn(DataFiles directory) {
        return directory.logPath().resolve(DataFiles.LOG_FILE + ".new");
    }

    private void writeDraft(Set<String> growingRecords) throws IOException {
        Path draft = draftIn(directory);
        GuardedFiles.deleteIfExists(draft);
        try (LmdbEnv env = LmdbEnv.createTemporary(draft, StorageOptions.DEFAULT.logMapBytes())) {
            List.of(SlotTable.NAME, SlotTable.OTHER_NAME, RecordTable.NAME).forEach(env::createTable);
            RecordTable records = new RecordTable(env);
            env.commit(txn -> records.putAll(txn, records(growingRecords)), env::grow);
            writeSlots(env);
        } catch (LmdbException e) {
            Files.deleteIfExists(draft);
            throw LmdbEnv.failed(draft, "write", e);
        }
    }

    private Map<String, byte[]> records(Set<String> growingRecords) {
        Map<String, byte[]> records = new HashMap<>(remains.records);
        records.keySet().retainAll(growingRecords);
        records.put(DiskLog.DISK_RECORD, directory.diskId().getBytes(StandardCharsets.UTF_8));
        records.put(FLOOR_RECORD, floor.encode());
        records.put(
                OpenSegments.RECORD,
                ByteBuffer.allocate(Long.BYTES).putLong(remains.generation).array());
        for (ViewRecord view : remains.views.tailMap(applied.viewId()).values()) {
            records.put(MemberRecords.VIEWS + view.viewId(), RecordCodec.encode(view));
        }
        if (ownView != null) {
            records.putAll(MemberRecords.founded(ownView, ownView.members().getFirst(), directory.bootId()));
        }
        return records;
    }

    private void writeSlots(LmdbEnv env) throws IOException {
        SlotTable table = new SlotTable(env, SlotTable.NAME);
        chain.begin(floor); // the new chains close the gaps
        for (Iterator<Position> rest = kept.iterator(); rest.hasNext(); ) {
            List<Slot> batch = new ArrayList<>();
            for (long bytes = 0;
                    bytes < COMMIT_BYTES && rest.hasNext();
                    bytes += batch.getLast().payload().length) {
                batch.add(Objects.requireNonNull(remains.slots.get(rest.next()))
                        .read()
                        .run());
            }
            long[] prevIndexes = batch.stream()
                    .mapToLong(slot -> chain.extend(slot.position()))
                    .toArray();
            env.commit(txn -> table.put(txn, batch, SlotKind.SECURED, prevIndexes, applied, Pace.FULL), env::grow);
        }
    }

    private static void install(DataFiles directory) throws IOException {
        try (FileChannel draft = GuardedFiles.open(draftIn(directory), StandardOpenOption.WRITE)) {
            draft.force(true);
        }
        GuardedFiles.move(draftIn(directory), directory.logFile(), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(directory.logPath());
    }
}
