package org.lockstep.ensemble.core.election;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Extent;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Progress;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/** What the voters' disks hold of the view {@code last}, none of whose members is running, and where it can end. */
@NullMarked
record RestartReports(ViewRecord last, List<Candidate> candidates) {
    /** A voter and what it has reported. */
    record Candidate(MemberId member, Report report, Progress progress) {
        /** A live member's first promise has none, so its report stands in. */
        Extent extent() {
            return Objects.requireNonNullElse(progress.extent(), new Extent(report.viewId(), Position.START, false));
        }

        /** How far its copy of the log reaches. A standby acknowledges what it applies, so a cut must keep that. */
        long copied() {
            return progress.applied();
        }
    }

    /**
     * The last position that a restart keeps, and the server that has the log up to it.
     *
     * @param fromCopy whether the source has it in the copy that it keeps outside the view
     */
    record Cut(MemberId source, long order, boolean fromCopy) {}

    /** Only a member's own, undamaged log of {@code last} shows what was appended in that view. */
    static boolean isSource(ViewRecord last, MemberId voter, Report report) {
        return report.holdsBase() && report.viewId() == last.viewId() && last.memberOf(voter) != null;
    }

    private List<Candidate> sources() {
        return candidates.stream()
                .filter(voter -> isSource(last, voter.member(), voter.report()))
                .toList();
    }

    /**
     * Whether these disks together hold every slot that any member can have delivered. One disk that has lost nothing
     * is enough, because every member appended every delivered slot. Otherwise each such slot was fsynced by as many
     * members as make a majority of the voters, so it is here if fewer disks than that are missing.
     */
    boolean coverAll() {
        List<Candidate> sources = sources();
        long flushed = sources.stream()
                .filter(source -> source.report().kept() == Kept.FLUSHED)
                .count();
        int members = last.members().size();
        return sources.stream().anyMatch(source -> source.report().kept() == Kept.ALL)
                || flushed > members - Math.min(members, last.majority());
    }

    /**
     * Where the view ends if the disks {@link #coverAll}: at the furthest that any of them has of each sender. No
     * single disk is trusted, because it may have lied about an fsync, and a damaged record looks like a torn one. More
     * than was acknowledged may survive, but never less.
     */
    Trim furthest() {
        return Trim.max(sources().stream().map(source -> source.report().last()).toList());
    }

    /** The disk that lacks least before {@code end}. The others send it the rest. */
    Candidate nearestSource(Trim end) {
        Comparator<Candidate> nearest =
                Comparator.comparing(source -> source.report().last().distanceTo(end));
        return sources().stream().min(nearest).orElseThrow();
    }

    /**
     * Where to cut if a non-durable policy has lost writes: at the furthest fsynced mark of a member, or at what a
     * voter outside the view has applied if that is further. Both are stable prefixes.
     *
     * <p>Every member has fsynced each completed barrier, so a cut is safe if it reaches the mark of one member. Null
     * if there is no such cut. The {@code durable} policy has no marks, and waits for the other disks.
     */
    @Nullable
    Cut furthestCut() {
        Cut furthest = sources().stream()
                .filter(source -> source.report().kept() == Kept.STABLE)
                .map(source -> new Cut(source.member(), source.report().flushedMark(), false))
                .max(Comparator.comparing(Cut::order))
                .orElse(null);
        for (Candidate candidate : candidates) {
            long copied = candidate.copied();
            if (furthest != null ? copied > furthest.order() : copied != Order.NONE && reachesFormerMark(copied)) {
                furthest = new Cut(candidate.member(), copied, true);
            }
        }
        return furthest;
    }

    /** The voters that hold stable slots of the last view that a log with this {@code end} lacks. */
    Stream<Candidate> aheadOf(Trim end) {
        return candidates.stream().filter(candidate -> {
            AppliedSlots stable = candidate.extent().stable();
            return stable.viewId() == last.viewId() && !stable.isWithin(last.viewId(), end);
        });
    }

    /** The members of the last view whose disks have never installed it. An intact disk does so before it votes. */
    List<Integer> outdatedIds() {
        return candidates.stream()
                .filter(voter ->
                        last.memberOf(voter.member()) != null && voter.extent().installedViewId() < last.viewId())
                .map(voter -> voter.member().serverId())
                .toList();
    }

    private boolean reachesFormerMark(long order) {
        return candidates.stream()
                .flatMapToLong(voter -> voter.progress().formerMark().stream())
                .anyMatch(mark -> mark <= order);
    }
}
