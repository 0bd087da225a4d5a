package org.lockstep.backup;

import static org.lockstep.zkfiles.ZooKeeperData.hex;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.lockstep.backup.Deletion.Shape;
import org.lockstep.zkfiles.ZooKeeperDataException;

/**
 * The deletions to undo: {@code first}, {@code last}, and those that began between them, except the queue items of
 * other sessions. The log does not say which deletes were a mistake, so the operator chooses unless there is only one.
 */
@NullMarked
record DeletionChoice(Deletions all, Deletion first, Deletion last) implements Predicate<Deletion> {
    private static final String CHOOSE = "give --deletion a listed zxid, or FIRST..LAST for several";

    /**
     * The only deletion, if it removed {@code top}. No question suggests a deletion below {@code top}, or one in a gap,
     * because any of those may be finished jobs, whatever their names.
     *
     * @throws ZooKeeperDataException with the question to the operator
     */
    static DeletionChoice byDefault(Deletions all, String top) {
        List<Deletion> removals =
                all.stream().filter(Deletion::removedTop).limit(2).toList();
        if (removals.isEmpty() && all.stream().allMatch(each -> each.shape() == Shape.QUEUE_ITEMS)) {
            throw new ZooKeeperDataException("found no accident: only queue items were deleted below " + top
                    + ", one by one as consumers do, so nothing was written; undoing that with --deletion would queue"
                    + " them again");
        }
        if (removals.size() != 1) {
            String doubt =
                    removals.isEmpty() ? "no deletion removed " + top + " itself" : top + " was deleted more than once";
            throw new ZooKeeperDataException(doubt + ", so nothing was written; to undo a mistake, " + CHOOSE);
        }
        Deletion removal = removals.getFirst();
        if (removal.shape() == Shape.GAP) {
            throw new ZooKeeperDataException(top + " vanished in a gap between backups, so nothing was written. Its"
                    + " znodes would come back as of " + Moment.format(removal.startMillis())
                    + ", with any jobs that were consumed in the gap; to accept that, " + CHOOSE);
        }
        if (all.nextNumber() > 1) {
            throw new ZooKeeperDataException("other deletions may belong to the accident, so nothing was written;"
                    + " undo only the one that removed the path with --deletion " + hex(removal.zxid())
                    + ", or several with --deletion FIRST..LAST");
        }
        return new DeletionChoice(all, removal, removal);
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

    @Override
    public boolean test(Deletion deletion) {
        return deletion.number() >= first.number()
                && deletion.number() <= last.number()
                && (deletion.shape() != Shape.QUEUE_ITEMS
                        || deletion.session() == first.session()
                        || deletion.session() == last.session());
    }
}
