package org.lockstep.ensemble.core.election;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Extent;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Invariants;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * What this process's disk holds of the chain of views, kept up with what was installed since the start. Says what the disk
 * can tell of the last view when nobody who lived in it is left, and whether it can still install a view it learns of late.
 */
public final class DiskState {
    private final MemberId self;
    private ViewRecord installed;
    private MemberId installedAs;
    private Trim last;
    private Kept kept;
    private Trim closedAt;
    private boolean damaged;
    private boolean superseded;
    private long flushedMark;
    private long restartFor;
    private long acceptedCutFor;
    private final List<ViewRecord> staged;
    private AppliedSlots stable = AppliedSlots.NONE;
    private AppliedSlots lastApplied = AppliedSlots.NONE;

    public DiskState(MemberId self, Recovered found) {
        this.self = self;
        installed = found.installed();
        installedAs = found.installedAs();
        last = found.last();
        kept = found.kept();
        closedAt = found.closedAt();
        damaged = found.damaged();
        flushedMark = found.flushedMark();
        staged = new ArrayList<>(found.staged());
    }

    public void found(Input.Found found) {
        stable = found.stable();
        AppliedSlots slots = found.lastApplied();
        boolean isInLog = last() != null && kept != Kept.STABLE && slots.viewId() == installed.viewId() && slots.isWithin(slots.viewId(), last);
        lastApplied = isInLog ? slots : AppliedSlots.NONE;
    }

    /** @param applied what this process has applied from outside the view */
    Extent extent(AppliedSlots applied) {
        return new Extent(installed == null ? 0 : installed.viewId(), stable.union(applied));
    }

    /** The slots that this disk holds and knows to be stable, even if only its log has them. */
    public AppliedSlots knownStable(AppliedSlots applied) {
        return stable.union(applied).union(lastApplied);
    }

    public boolean isBlank() {
        return installed == null && staged.isEmpty() && !damaged;
    }

    /** The view whose base the log holds, or null. */
    ViewRecord installed() {
        return installed;
    }

    public boolean hasInstalled(ViewRecord view) {
        return view.equals(installed);
    }

    /** The base of {@code view} is staged here and flushed. What was staged for another value of the same view and base stays. */
    void staged(ViewRecord view) {
        staged.removeIf(other -> other.viewId() < view.viewId() || isReplacedBy(other, view));
        staged.add(view);
    }

    /** A later view is decided without this member, so nobody needs its log of the installed one. */
    public void supersede() {
        superseded = true;
    }

    /** What this disk tells of the view {@code viewId}. */
    Report report(long viewId) {
        if (installed == null || damaged || superseded) {
            return Report.withoutBase(viewId);
        }
        return new Report(installed.viewId(), installedAs, last, kept, flushedMark);
    }

    /** Per sender, the last slot of the installed view in the log; null when it holds no base. */
    Trim last() {
        return damaged ? null : last;
    }

    /** The log has got slots of the installed view that it lacked, and they are on the medium. */
    void mended(Trim upTo) {
        last = upTo;
    }

    /** Whether the log still has what this disk once reported. */
    boolean reaches(Report reported) {
        Report now = report(reported.viewId());
        return now.holdsBase() && now.viewId() == reported.viewId() && now.last().reaches(reported.last());
    }

    /**
     * Whether the mark of an orderly stop proves that {@code reported} lists everything its writer appended. The report may have been
     * stored while the log was shorter, by a release that ignores the mark.
     */
    boolean provesWhole(Report reported) {
        return reported != null && wasClosedBy(reported.writer()) && reported.kept() == Kept.ALL && reaches(reported)
                && reported.last().reaches(closedAt);
    }

    /** Whether that incarnation ended with an orderly stop in the installed view. It has then appended nothing in any later view. */
    public boolean wasClosedBy(MemberId writer) {
        return closedAt != null && installedAs.equals(writer);
    }

    /** The log cannot hold two bases that end in different views. */
    private static boolean isReplacedBy(ViewRecord staged, ViewRecord view) {
        return staged.viewId() == view.viewId() && staged.baseViewId() != view.baseViewId();
    }

    void beginStaging(ViewRecord view) {
        staged.removeIf(other -> isReplacedBy(other, view));
    }

    /** This server is to be a member of {@code view}, or has accepted it. */
    void takesPartIn(ViewRecord view) {
        if (view.origin() == ViewRecord.Origin.RESTART || view.origin() == ViewRecord.Origin.RESTART_CUT) {
            restartFor = view.viewId();
        }
    }

    void acceptedCut(long viewId) {
        acceptedCutFor = viewId;
    }

    /** Whether this disk may have accepted a value of {@code viewId} that cuts the log. */
    boolean hasAcceptedCut(long viewId) {
        return acceptedCutFor == viewId;
    }

    /** Whether a restart in {@code viewId} is accepted or staged here, or is being staged. */
    public boolean awaitsRestart(long viewId) {
        return hasAcceptedCut(viewId) || restartFor == viewId || !staged.isEmpty() && stagedCuts(viewId).findAny().isPresent();
    }

    /** Where the values of {@code viewId} that are staged here cut the log of the view before. */
    LongStream stagedCuts(long viewId) {
        return staged.stream()
                .filter(view -> view.viewId() == viewId && view.origin() == ViewRecord.Origin.RESTART_CUT && !view.isRestore())
                .mapToLong(view -> view.trim().lastOrder());
    }

    /** How far the copy holds the view before {@code viewId}, given what this process has {@code applied} from outside it. */
    long copiedUpTo(long viewId, Position applied) {
        boolean isInLast = applied.viewId() == viewId - 1 && applied.index() >= 0;
        return stagedCuts(viewId).reduce(isInLast ? Order.of(applied) : Order.NONE, Math::max);
    }

    boolean holdsStaged(ViewRecord view) {
        return staged.contains(view);
    }

    /**
     * Where a process that is not a live member of {@code view} can still get the view's base from, since its disk belongs to
     * a member of it: staged for exactly that value; or a log of the view before that has all that belongs to the base, to be
     * cut by the decided trim. Null: from nowhere. So the disks that held a decided view's base go on holding it, whoever died
     * before installing it.
     */
    public Effect.Base baseFor(ViewRecord view) {
        if (view.memberOf(self) == null) {
            return null;
        }
        if (holdsStaged(view)) {
            return Effect.Base.STAGED;
        }
        if (view.origin() == ViewRecord.Origin.BOOTSTRAP) {
            return installed == null ? Effect.Base.EMPTY : null;
        }
        return isBaseOf(view) ? Effect.Base.LOG : null;
    }

    /** Whether the log of the installed view holds the whole base of {@code view}. */
    boolean isBaseOf(ViewRecord view) {
        return livedBefore(view) && reaches(view);
    }

    /** Whether the log is that of the view before {@code view}. */
    boolean livedBefore(ViewRecord view) {
        return installed != null && !damaged && installed.viewId() == view.baseViewId();
    }

    /** Whether the log has all that belongs to the base: it has not when the disk has lost its end, or is an older copy. */
    private boolean reaches(ViewRecord view) {
        Trim here = view.origin() == ViewRecord.Origin.RESTART_CUT ? Trim.upTo(flushedMark, last.ranks()) : last;
        return here.reaches(view.trim());
    }

    /** An install cuts the log, so repeating one, or going back to an earlier view, would destroy later slots. */
    public void checkInstall(ViewRecord view) {
        long installedId = installed == null ? 0 : installed.viewId();
        Invariants.check(view.viewId() > installedId, "view %s is installed over view %s", view.viewId(), installedId);
    }

    /** {@code keptOfIt}: how much is here of what {@code as} has secured in the view. */
    public void installed(ViewRecord view, MemberId as, Kept keptOfIt) {
        closedAt = wasClosedBy(as) ? Trim.nothing(view.members().size()) : null;
        installed = view;
        installedAs = as;
        last = Trim.nothing(view.members().size());
        kept = keptOfIt;
        damaged = false;
        superseded = false;
        stable = AppliedSlots.NONE;
        flushedMark = Order.NONE;
        staged.clear();
    }
}
