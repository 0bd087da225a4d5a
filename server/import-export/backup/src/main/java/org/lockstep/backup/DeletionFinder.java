package org.lockstep.backup;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.Checksums;

/**
 * Groups the deletes of persistent znodes in a subtree into {@link Deletion}s. The log does not say which deletes were
 * a mistake, so this uses three rules:
 *
 * <ol>
 *   <li>A session's deletes form a series, until it pauses, writes to the subtree, or deletes a znode that was created
 *       after the series began.
 *   <li>A series is routine, and is dropped, once its session has created as many znodes as it deleted, or has gone on
 *       to delete as many newer ones. Queues look like that.
 *   <li>Series without a long pause form a deletion. That begins with the series before which the most deleted
 *       znodes had their final content.
 * </ol>
 */
@NullMarked
final class DeletionFinder {
    static final long PAUSE_MILLIS = TimeUnit.MINUTES.toMillis(10);
    /** Tells apart the commands that somebody types into one shell. */
    private static final long SERIES_PAUSE_MILLIS = 5000;

    // These bound the heap. A forgotten write counts as an old one.
    private static final int RECENT_WRITES_MAX = 100_000;
    private static final int OPEN_WRITES_MAX = 1_000_000;
    private static final int OPEN_SERIES_MAX = 50_000;
    private static final int DELETIONS_MAX = 2000;
    private static final int PARTS_MAX = 10;
    /** Each split reads all remaining series again. */
    private static final int SPLITS_MAX = 100;

    /** By a hash of the path, oldest first. */
    private final Map<Long, Written> recent = new LinkedHashMap<>();

    private final Map<Long, Series> latestBySession = new HashMap<>();
    private final Set<Series> open = new LinkedHashSet<>();
    private final List<Deletion> found = new ArrayList<>();
    private int openWrites;
    private Deletion.@Nullable Part largestRoutine;

    private record Written(long createdZxid, long changedZxid) {}

    private static final class Series {
        final Deletion.Start start;
        /** The zxids at which its deleted znodes were last written. */
        final List<Long> writes = new ArrayList<>();

        long endMillis;
        long znodes;
        /** The earlier series of its session that may still turn out to be routine. */
        @Nullable
        Series previous;

        long replaced;
        boolean hasEnded;
        boolean deletedTop;

        Series(Deletion.Start start) {
            this.start = start;
        }
    }

    void written(long session, String path, long zxid, boolean isCreate) {
        remember(path, zxid, isCreate);
        Series series = latestBySession.get(session);
        if (series != null) {
            series.hasEnded = true;
            if (isCreate && ++series.replaced >= series.znodes) {
                drop(series);
                latestBySession.compute(session, (id, dropped) -> series.previous);
            }
        }
    }

    /** Notes a znode's last write. In a gap, the session that sent it is unknown. */
    void remember(String path, long zxid, boolean isCreate) {
        long key = hash(path);
        Written before = recent.remove(key);
        recent.put(key, new Written(isCreate ? zxid : before == null ? 0 : before.createdZxid(), zxid));
        if (recent.size() > RECENT_WRITES_MAX) {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    /** @param start describes this delete, in case it begins a series */
    void deleted(long session, String path, long timeMillis, boolean isTop, Supplier<Deletion.Start> start) {
        Series series = latestBySession.get(session);
        Written written = recent.remove(hash(path));
        long createdZxid = written == null ? 0 : written.createdZxid();
        if (series != null && timeMillis - series.endMillis > PAUSE_MILLIS) {
            series = null;
        }
        if (series == null
                || series.hasEnded
                || timeMillis - series.endMillis > SERIES_PAUSE_MILLIS
                || createdZxid > series.start.zxid()) {
            Series next = new Series(start.get());
            next.previous = series;
            series = next;
            latestBySession.put(session, series);
            open.add(series);
        }
        Series previous = series.previous;
        if (previous != null && createdZxid > previous.start.zxid() && ++previous.replaced >= previous.znodes) {
            drop(previous);
            series.previous = previous.previous;
        }
        if (written != null && openWrites < OPEN_WRITES_MAX) {
            series.writes.add(written.changedZxid());
            openWrites++;
        }
        extend(series, 1, timeMillis, isTop);
    }

    /** The subtree shrank while no backup was running. */
    void vanished(Deletion.Start start, long znodes, long endMillis, boolean withTop) {
        Series series = new Series(start);
        open.add(series);
        extend(series, znodes, endMillis, withTop);
    }

    private void extend(Series series, long znodes, long timeMillis, boolean withTop) {
        series.znodes += znodes;
        series.endMillis = timeMillis;
        series.deletedTop = withTop;
        if (withTop || open.size() >= OPEN_SERIES_MAX) {
            closeSeries();
        }
    }

    private void drop(Series series) {
        open.remove(series);
        openWrites -= series.writes.size();
        if (series.znodes > (largestRoutine == null ? 1 : largestRoutine.znodes())) {
            largestRoutine = new Deletion.Part(series.start, series.znodes);
        }
    }

    /** Null if no routine series had more than one delete. A script that wipes and refills a tree looks routine too. */
    Deletion.@Nullable Part largestRoutine() {
        return largestRoutine;
    }

    /** Later zxids cannot be compared with the earlier ones. */
    void beginOtherHistory() {
        closeSeries();
        recent.clear();
    }

    /** Returns the deletions, oldest first. */
    List<Deletion> finish() {
        closeSeries();
        return List.copyOf(found);
    }

    private void closeSeries() {
        List<Series> chain = new ArrayList<>();
        long endMillis = 0;
        for (Series series : open) {
            if (series.start.timeMillis() - endMillis > PAUSE_MILLIS) {
                split(chain);
                chain.clear();
            }
            chain.add(series);
            endMillis = Math.max(endMillis, series.endMillis);
        }
        split(chain);
        open.clear();
        latestBySession.clear();
        openWrites = 0;
    }

    private void split(List<Series> chain) {
        Deque<Deletion> deletions = new ArrayDeque<>();
        int end = chain.size();
        while (end > 0) {
            int first = deletions.size() < SPLITS_MAX ? bestStart(chain.subList(0, end)) : 0;
            deletions.addFirst(summarize(chain.subList(first, end)));
            end = first;
        }
        found.addAll(deletions);
        while (found.size() > DELETIONS_MAX) {
            found.remove(
                    Collections.min(found.subList(0, DELETIONS_MAX / 2), Comparator.comparingLong(Deletion::znodes)));
        }
    }

    /** Going back by one series regains its znodes, but loses the writes since it began. */
    private static int bestStart(List<Series> chain) {
        PriorityQueue<Long> keptWrites = new PriorityQueue<>(Comparator.reverseOrder());
        long score = 0;
        long bestScore = Long.MIN_VALUE;
        int best = 0;
        for (int i = chain.size() - 1; i >= 0; i--) {
            Series series = chain.get(i);
            score += series.znodes;
            while (!keptWrites.isEmpty() && keptWrites.element() >= series.start.zxid()) {
                keptWrites.remove();
                score--;
            }
            series.writes.stream().filter(zxid -> zxid < series.start.zxid()).forEach(keptWrites::add);
            if (score > bestScore || series.deletedTop) {
                bestScore = score;
                best = i;
            }
        }
        return best;
    }

    private static Deletion summarize(List<Series> all) {
        long firstZxid = all.get(0).start.zxid();
        List<Series> largest = all.stream()
                .skip(1)
                .sorted(Comparator.comparingLong(series -> -series.znodes))
                .limit(PARTS_MAX - 1)
                .toList();
        return new Deletion(
                all.stream()
                        .filter(series -> series == all.get(0) || largest.contains(series))
                        .map(series -> new Deletion.Part(series.start, series.znodes))
                        .toList(),
                all.size(),
                all.stream().mapToLong(series -> series.znodes).sum(),
                all.stream().mapToLong(series -> series.endMillis).max().orElseThrow(),
                all.stream().anyMatch(series -> series.deletedTop),
                all.stream()
                        .flatMap(series -> series.writes.stream())
                        .filter(zxid -> zxid >= firstZxid)
                        .count());
    }

    /** {@link String#hashCode} alone collides for many similar names. */
    private static long hash(String path) {
        return (long) Checksums.of(path.getBytes(StandardCharsets.UTF_8)) << Integer.SIZE
                | Integer.toUnsignedLong(path.hashCode());
    }
}
