package org.lockstep.log.order;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.RecordCodec;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.Checksums;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.LeafRows;

/**
 * All slots and records of a damaged log that pass their checksums, from any page of {@code log.mdb}, the write-ahead
 * files and the segments. A position or a view id never has two contents, so an outdated copy is as good as any.
 */
@NullMarked
final class LogRemains implements AutoCloseable {
    private static final BinaryOperator<byte[]> LONGER_OR_GREATER = BinaryOperator.maxBy(
            Comparator.<byte[]>comparingInt(value -> value.length).thenComparing(Arrays::compareUnsigned));

    /** Those after the state's position. */
    final NavigableMap<Position, Found> slots = new TreeMap<>();

    /** The slots that have an intact {@link SlotReference}, but a damaged or missing segment. */
    final NavigableSet<Position> unreadable = new TreeSet<>();

    final NavigableMap<Long, ViewRecord> views = new TreeMap<>();

    /** Nothing tells which copy of a record is the current one, unless the record only grows. */
    final Map<String, byte[]> records = new HashMap<>();

    /** Each sender's last index that the state has, in its view. */
    final long[] appliedIndexes = new long[256];

    /** The highest that any segment has used. */
    long generation;

    private final DataFiles directory;
    private final Position applied;
    private final LeafRows rows;
    private final SlotCodec codec = new SlotCodec();
    private final Map<Chunk, List<LeafRows.Row>> chunks = new HashMap<>();
    private final List<FileChannel> channels = new ArrayList<>();

    /** A slot that is read again when it is needed, because all of them may not fit on the heap. */
    record Found(long prevIndex, GuardedFiles.Operation<@Nullable Slot> read) {}

    private record Chunk(Position position, int number) {}

    LogRemains(DataFiles directory, Position applied) throws IOException {
        this.directory = directory;
        this.applied = applied;
        rows = new LeafRows(directory.logFile());
        Arrays.fill(appliedIndexes, -1);
        appliedIndexes[applied.rank()] = applied.index();
    }

    void search() throws IOException {
        rows.forEach(this::addRow);
        chunks.forEach((chunk, copies) -> {
            if (chunk.number() == 0) {
                addSlot(chunk.position(), copies);
            }
        });
        boolean trustsUnsynced = Tail.isWritten(directory);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory.logPath(), "tail.{0,1,segment.*}")) {
            for (Path file : files) {
                FileChannel channel = FileChannel.open(file);
                channels.add(channel);
                for (long id : TailFile.idsIn(channel, directory.shortDiskId())) {
                    TailFile.forReading(file, channel, id).read((entry, flushed) -> {
                        generation = Math.max(generation, id - directory.shortDiskId());
                        if (flushed || trustsUnsynced) {
                            add(entry.position, new Found(entry.prevIndex, entry::recover));
                        }
                        return false;
                    });
                }
            }
        }
    }

    private void addRow(LeafRows.Row row) {
        byte[] value = rows.valueOf(row);
        byte[] content = Arrays.copyOfRange(value, Math.min(value.length, Integer.BYTES), value.length);
        if (content.length > 0
                && Checksums.of(row.key(), content) == ByteBuffer.wrap(value).getInt()) {
            addRecord(new String(row.key(), StandardCharsets.UTF_8), content);
        } else if (row.key().length == SlotKey.BYTES) {
            ByteBuffer key = ByteBuffer.wrap(row.key());
            Position position = SlotKey.position(key.getLong(0), key.getLong(8));
            if (position.viewId() >= applied.viewId()) {
                chunks.computeIfAbsent(new Chunk(position, SlotKey.chunk(key.getLong(8))), _ -> new ArrayList<>(1))
                        .add(row);
            }
        }
    }

    private void addRecord(String name, byte[] content) {
        records.merge(name, content, LONGER_OR_GREATER);
        try {
            if (MemberRecords.isView(name)) {
                ViewRecord view = RecordCodec.decodeView(ByteBuffer.wrap(content));
                views.put(view.viewId(), view);
            }
        } catch (MalformedMessageException e) {
            throw DirectoryFormat.otherVersion(directory.logFile(), "its record \"" + name + "\" cannot be read");
        }
    }

    /** One of two attempts avoids any single damaged copy of a chunk. */
    private void addSlot(Position position, List<LeafRows.Row> heads) {
        for (boolean takesFirst : List.of(true, false)) {
            byte[] head = rows.valueOf(takesFirst ? heads.getFirst() : heads.getLast());
            SlotCodec.Header header = SlotCodec.header(ByteBuffer.wrap(head));
            if (header != null && join(position, header, takesFirst) != null) {
                add(position, new Found(header.prevIndex(), () -> requireNonNull(join(position, header, takesFirst))));
            }
        }
    }

    private @Nullable Slot join(Position position, SlotCodec.Header header, boolean takesFirst) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        for (int number = 0; joined.size() - SlotCodec.HEADER_BYTES < header.length(); number++) {
            List<LeafRows.Row> copies = chunks.get(new Chunk(position, number));
            if (copies == null) {
                return null;
            }
            joined.writeBytes(rows.valueOf(takesFirst ? copies.getFirst() : copies.getLast()));
        }
        Slot slot = new Slot(position, Arrays.copyOfRange(joined.toByteArray(), SlotCodec.HEADER_BYTES, joined.size()));
        try {
            return codec.isRight(SlotKey.high(position), SlotKey.low(position), header, slot.payload())
                            && SlotReference.resolve(directory.logPath(), slot) != null
                    ? slot
                    : null;
        } catch (LogDamagedException e) {
            unreadable.add(position);
            return null;
        }
    }

    private void add(Position position, Found found) {
        if (position.compareTo(applied) > 0) {
            slots.putIfAbsent(position, found);
        } else if (position.viewId() == applied.viewId()) {
            appliedIndexes[position.rank()] = Math.max(appliedIndexes[position.rank()], position.index());
        }
    }

    @Override
    public void close() throws IOException {
        try (rows) {
            for (FileChannel channel : channels) {
                channel.close();
            }
        }
    }
}
