package org.lockstep.ensemble.core.election;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.election.RestartReports.Candidate;

/**
 * Finds the newest data on disks that were restored from copies of different ages. It may be a member's log of any
 * view, or what a voter has followed from outside.
 *
 * <p>A {@code durable} write that preceded all copies is in a majority's logs. A disk gives up its log only for later
 * data, so the newest data has that write.
 */
@NullMarked
final class NewestDisk {
    private NewestDisk() {}

    /** Null if no disk has any data. {@code last} is the newest view that is known to be decided. */
    static @Nullable Base among(List<Candidate> voters, ViewRecord last) {
        Base log = newestLog(voters, last);
        Candidate follower = Collections.max(
                voters,
                Comparator.comparing(
                        voter -> voter.extent().stable(),
                        Comparator.comparing(AppliedSlots::position).thenComparing(AppliedSlots::endsView)));
        Position stable = follower.extent().stable().position();
        boolean isNewer = log == null
                || voters.stream().anyMatch(voter -> outdates(voter.extent().stable(), log));
        if (!isNewer || stable.equals(Position.START)) {
            return log;
        }
        // Nobody may know any more how many members that view had.
        return cut(
                follower,
                stable.viewId(),
                Trim.upTo(stable.index() < 0 ? Order.NONE : Order.of(stable), Roster.VOTERS_MAX));
    }

    /**
     * The servers whose states may have skipped a slot of that base. Only the view after the base's says which slots it
     * dropped. If that was a restore too, its trim is not applied, because the disks may now have more.
     */
    static List<Integer> inDoubtAbout(Base base, List<Candidate> voters, ViewRecord last) {
        boolean hasAppliedTrim = last.viewId() == base.viewId() + 1 && !last.isRestore();
        if (base.origin() == ViewRecord.Origin.RESTART_CUT || last.viewId() == base.viewId() || hasAppliedTrim) {
            return List.of();
        }
        return voters.stream()
                .filter(voter -> voter.extent().stable().viewId() == base.viewId())
                .filter(voter -> voter.extent().stable().mayHaveSkippedSlotOf(base.trim()))
                .map(voter -> voter.member().serverId())
                .sorted()
                .toList();
    }

    /**
     * A state that has ended the view knows where it ends. The log may also have slots that were dropped before that.
     */
    private static boolean outdates(AppliedSlots state, Base log) {
        return !state.isWithin(log.viewId(), log.trim()) || state.viewId() == log.viewId() && state.endsView();
    }

    private static @Nullable Base newestLog(List<Candidate> voters, ViewRecord last) {
        List<Candidate> logs = new ArrayList<>(voters);
        logs.removeIf(voter -> !voter.report().holdsBase());
        if (logs.isEmpty()) {
            return null;
        }
        long viewId =
                logs.stream().mapToLong(voter -> voter.report().viewId()).max().orElseThrow();
        logs.removeIf(voter -> voter.report().viewId() != viewId);
        Trim end = Trim.max(logs.stream().map(voter -> voter.report().last()).toList());
        if (logs.stream().allMatch(voter -> voter.report().kept() == Kept.STABLE)) {
            Candidate longest = Collections.max(
                    logs, Comparator.comparing(voter -> voter.report().flushedMark()));
            return cut(longest, viewId, Trim.upTo(longest.report().flushedMark(), end.ranks()));
        }
        Candidate nearest = Collections.min(
                logs, Comparator.comparing(voter -> voter.report().last().distanceTo(end)));
        // A member that was left out still has the slots that the next view dropped. States have gone on without them.
        boolean isTrimKnown =
                last.origin() != ViewRecord.Origin.RESTART_CUT && !last.isRestore() && last.baseViewId() == viewId;
        Trim kept = isTrimKnown ? Trim.min(List.of(end, last.trim())) : end;
        return new Base(ViewRecord.Origin.RESTART, nearest.member(), viewId, kept, Lineage.Loss.RESTORE);
    }

    private static Base cut(Candidate source, long viewId, Trim end) {
        return new Base(ViewRecord.Origin.RESTART_CUT, source.member(), viewId, end, Lineage.Loss.RESTORE);
    }
}
