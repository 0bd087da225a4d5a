package org.lockstep.backup;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.backup.Deletion.Shape;
import org.lockstep.zkfiles.io.ScratchFile;
import org.lockstep.zkfiles.io.ScratchMap;

/**
 * Groups the deletes in a subtree into {@link Deletion}s, and keeps those in a temporary file. A session's deletion
 * ends when the session pauses, writes to the subtree, removes its top, or comes to delete a path for the second time.
 */
@NullMarked
final class Deletions implements AutoCloseable {
    /** Tells apart the commands that somebody types into one shell. */
    static final long PAUSE_MILLIS = 5000;

    private static final int OPEN_MAX = 50_000;

    private final String top;
    private final ScratchMap ended = new ScratchMap(ScratchFile.defaultDirectory(), bytes -> {});
    /** The number of the last deletion of each path. */
    private final PathTable deletedBy = new PathTable();
    /** By session, the least recently extended first. */
    private final Map<Long, Open> open = new LinkedHashMap<>();

    private long count;

    /** A deletion that may go on. */
    private final class Open {
        final long number = count++;
        final Moment start;
        final String description;
        long endMillis;
        long znodes;
        boolean isQueue = true;
        boolean removedTop;

        Open(Moment start, String description) {
            this.start = start;
            this.description = description;
        }

        void add(String path) {
            znodes++;
            isQueue &= SubtreeRestore.isSequential(path);
            removedTop |= path.equals(top);
            deletedBy.put(path, number);
        }

        Deletion toDeletion(long session) {
            Shape shape = isQueue ? Shape.QUEUE_ITEMS : Shape.OTHER;
            return new Deletion(
                    number,
                    start.zxid(),
                    session,
                    description,
                    start.timeMillis(),
                    endMillis,
                    znodes,
                    shape,
                    removedTop);
        }
    }

    Deletions(String top) {
        this.top = top;
    }

    /**
     * Adds the deletes of one request.
     *
     * @param description is asked for if they begin a deletion
     * @return the number of their deletion
     */
    long deleted(long session, Moment at, List<String> paths, Supplier<String> description) {
        endPaused(at.timeMillis());
        Open before = open.get(session);
        if (before != null && paths.stream().anyMatch(path -> deletedBy.get(path, -1) == before.number)) {
            end(session);
        }
        Open deletion = Objects.requireNonNullElseGet(open.remove(session), () -> new Open(at, description.get()));
        open.put(session, deletion);
        paths.forEach(deletion::add);
        deletion.isQueue &= paths.size() == 1;
        deletion.endMillis = at.timeMillis();
        if (deletion.removedTop) {
            end(session);
        }
        return deletion.number;
    }

    /** A request of this session did not delete an existing znode that it named. */
    void failedToDelete(long session, long timeMillis) {
        endPaused(timeMillis);
        Open deletion = open.get(session);
        if (deletion != null) {
            deletion.isQueue = false;
        }
    }

    /** This session has created or changed a persistent znode in the subtree. */
    void written(long session) {
        end(session);
    }

    /** The number that the next deletion gets. */
    long nextNumber() {
        return count;
    }

    /** Adds the znodes that vanished between two backups. */
    void vanished(Moment from, Moment to, long znodes, boolean withTop) {
        store(new Deletion(
                count++,
                from.zxid() + 1,
                0,
                "in a gap between backups",
                from.timeMillis(),
                to.timeMillis(),
                znodes,
                Shape.GAP,
                withTop));
    }

    private void endPaused(long nowMillis) {
        while (!open.isEmpty()) {
            Map.Entry<Long, Open> oldest = open.entrySet().iterator().next();
            if (open.size() < OPEN_MAX && nowMillis - oldest.getValue().endMillis <= PAUSE_MILLIS) {
                return;
            }
            end(oldest.getKey());
        }
    }

    private void end(long session) {
        Open deletion = open.remove(session);
        if (deletion != null) {
            store(deletion.toDeletion(session));
        }
    }

    /** No later delete belongs to the deletions so far. */
    void endAll() {
        new ArrayList<>(open.keySet()).forEach(this::end);
    }

    private void store(Deletion deletion) {
        ended.put(bytesOf(deletion.number()), deletion.encode());
    }

    /** Needs {@link #endAll} first. */
    Deletion get(long number) {
        return Deletion.decode(Objects.requireNonNull(ended.get(bytesOf(number))));
    }

    /** In the order in which they began. Needs {@link #endAll} first. */
    Stream<Deletion> stream() {
        return LongStream.range(0, count).mapToObj(this::get);
    }

    private static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    @Override
    public void close() {
        try (ended) {
            deletedBy.close();
        }
    }
}
