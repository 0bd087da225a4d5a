package org.lockstep.backup;

import static org.lockstep.zkfiles.ZooKeeperData.hex;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.backup.Deletion.Shape;
import org.lockstep.zkfiles.ZooKeeperDataException;

/**
 * The deletions to undo: {@code first}, {@code last}, and those that began between them, except the work of queues.
 * The log does not say which deletes were a mistake, so the operator chooses wherever there is doubt.
 */
@NullMarked
record DeletionChoice(Deletions all, Deletion first, Deletion last) implements Predicate<Deletion> {
    /** How long before a deletion an earlier attempt at it may have ended. */
    static final long RELATED_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /** @throws ZooKeeperDataException with the question to the operator, unless one deletion is beyond doubt */
    static DeletionChoice byDefault(Deletions all, String top) {
        List<Deletion> removals =
                all.stream().filter(Deletion::removedTop).limit(2).toList();
        if (removals.size() > 1) {
            Deletion newest = newest(all.stream().filter(Deletion::removedTop));
            throw new ZooKeeperDataException(top + " was deleted more than once, so nothing was written;"
                    + " choose a deletion, such as the newest with --deletion " + hex(newest.zxid()));
        }
        Deletion deletion = removals.isEmpty() ? onlyDeletion(all, top) : removals.get(0);
        if (deletion.shape() == Shape.GAP) {
            throw new ZooKeeperDataException("the znodes vanished in a gap between backups, and may have changed in it,"
                    + " so nothing was written; to restore them as of " + Moment.format(deletion.startMillis())
                    + ", add --deletion " + hex(deletion.zxid()));
        }
        requireAlone(all, deletion);
        return new DeletionChoice(all, deletion, deletion);
    }

    private static Deletion onlyDeletion(Deletions all, String top) {
        Comparator<Deletion> queuesLowest = Comparator.comparing(each -> each.shape() != Shape.QUEUE_ITEMS);
        Deletion largest = all.stream()
                .max(queuesLowest.thenComparingLong(Deletion::znodes))
                .orElseThrow();
        if (all.nextNumber() > 1 || largest.shape() == Shape.QUEUE_ITEMS) {
            String which = largest.shape() == Shape.QUEUE_ITEMS
                    ? "and all removed queue items, so nothing was written; choose one, such as the largest"
                    : "so nothing was written; choose one, such as the largest other than queue items,";
            throw new ZooKeeperDataException("no deletion removed " + top + " itself, " + which + " with --deletion "
                    + hex(largest.zxid()) + ", or several with --deletion FIRST..LAST");
        }
        return largest;
    }

    /** An accident can take several attempts or sessions, and an old removal of the path need not be the accident. */
    private static void requireAlone(Deletions all, Deletion deletion) {
        Predicate<Deletion> isRelated = other -> other.number() != deletion.number()
                && other.endMillis() >= deletion.startMillis() - RELATED_MILLIS
                && !isQueueWork(all, other, deletion);
        List<Deletion> related = all.stream().filter(isRelated).limit(2).toList();
        if (related.isEmpty() || related.size() == 1 && isFinishedCleanup(related.get(0), deletion)) {
            return;
        }
        Deletion first = related.get(0).number() < deletion.number() ? related.get(0) : deletion;
        Deletion last = newest(all.stream().filter(isRelated.or(deletion::equals)));
        throw new ZooKeeperDataException("other deletions may belong to the accident, so nothing was written;"
                + " undo only the one that removed the path with --deletion " + hex(deletion.zxid())
                + ", or these too with --deletion " + hex(first.zxid()) + ".." + hex(last.zxid()));
    }

    /** A recursive delete that is cut off within a queue looks like a consumer, except that its session ends there. */
    private static boolean isQueueWork(Deletions all, Deletion other, Deletion accident) {
        return other.shape() == Shape.QUEUE_ITEMS
                && other.session() != accident.session()
                && (other.emptiedParent() || !all.hasEnded(other.session(), accident.startMillis()));
    }

    private static boolean mayHaveStalled(Deletion other, Deletion accident) {
        return other.session() == accident.session() && !other.endedWithWrite();
    }

    /** If the accident took only the path itself, whatever emptied that path is part of it. */
    private static boolean isFinishedCleanup(Deletion other, Deletion accident) {
        return other.shape() == Shape.SUBTREE
                && !mayHaveStalled(other, accident)
                && other.writesAtEnd() < accident.writesBefore()
                && accident.znodes() > 1;
    }

    /** What {@code --deletion} names. */
    static DeletionChoice of(Deletions all, Undelete.Zxids zxids) {
        DeletionChoice choice = new DeletionChoice(all, find(all, zxids.first()), find(all, zxids.last()));
        if (choice.first.number() > choice.last.number()) {
            throw new ZooKeeperDataException("deletion " + hex(zxids.first()) + " began after " + hex(zxids.last())
                    + "; give --deletion the earlier one first");
        }
        return choice;
    }

    private static Deletion find(Deletions all, long zxid) {
        List<Deletion> found =
                all.stream().filter(each -> each.zxid() == zxid).limit(2).toList();
        if (found.size() != 1) {
            throw new ZooKeeperDataException(
                    found.isEmpty()
                            ? "no deletion begins at " + hex(zxid) + "; give --deletion one of the listed zxids"
                            : "deletions of several histories begin at " + hex(zxid)
                                    + "; give one state.ZXID in place of the directory");
        }
        return found.get(0);
    }

    private static Deletion newest(Stream<Deletion> deletions) {
        return deletions.reduce((earlier, later) -> later).orElseThrow();
    }

    @Override
    public boolean test(Deletion deletion) {
        return deletion.equals(first)
                || deletion.equals(last)
                || deletion.number() > first.number()
                        && deletion.number() < last.number()
                        && (deletion.session() == first.session() || !isQueueWork(all, deletion, last));
    }
}
