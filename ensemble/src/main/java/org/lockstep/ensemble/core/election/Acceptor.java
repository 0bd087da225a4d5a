package org.lockstep.ensemble.core.election;

import java.util.OptionalLong;
import java.util.function.Supplier;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Invariants;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Progress;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.steady.ActiveView;

/**
 * This disk's vote on the successor of the last decided view. All configured voters are acceptors, in the view or not; were
 * the members of the view the acceptors, the loss of one disk of a view of two would stop everything.
 *
 * <p>The first promise is also the end of the old view here: the member wedges, everything secured is put on the medium, what
 * was secured is frozen into a {@link Report}, promise and report are stored; only then is the prepare answered. One wedged
 * member seals the view for ever, since nothing becomes stable without it.
 *
 * <p>A live member does not store a promise of the first round, which saves a commit. In return, its later processes refuse every ballot of
 * that round.
 */
public final class Acceptor {
    private final Context context;
    private final DiskState disk;
    private final Supplier<AppliedSlots> followed;
    private AcceptorRecord record;
    /** Whether the log has lost some of what the stored report lists. */
    private boolean lostBase;
    /** The first ballot that this process has promised in this election, if it did so as a live member. */
    private Ballot firstLivePromise;
    private long recordNumber;
    private Message.Prepare awaitsFlush;
    private int awaitsFrom;
    private long flushToken;
    private Message.Accept awaitsLeases;
    private int acceptFrom;
    private Message.Accept passedOn;

    /** @param followed how far this process has applied the order from outside the view */
    public Acceptor(Context context, DiskState disk, AcceptorRecord stored, ViewRecord decided, Supplier<AppliedSlots> followed) {
        this.followed = followed;
        this.context = context;
        this.disk = disk;
        AcceptorRecord fresh = AcceptorRecord.after(decided);
        record = stored != null && stored.viewId() == fresh.viewId() ? stored : fresh;
        lostBase = record.report() != null && record.report().holdsBase() && !disk.reaches(record.report());
        if (record.accepted() != null) {
            context.electorate.accepted(record.accepted());
            disk.takesPartIn(record.accepted());
            if (mayBeCut() || record.accepted().origin() == ViewRecord.Origin.RESTART_CUT) {
                disk.acceptedCut(record.viewId()); // the record shows only the last acceptance
            }
        }
        updateLeases();
    }

    /** The successor being voted on. */
    long viewId() {
        return record.viewId();
    }

    Ballot promised() {
        return record.promised();
    }

    /** A newer view is decided: its successor is voted on from here. */
    void reset(ViewRecord decided) {
        Invariants.check(decided.viewId() >= record.viewId(), "view %s is decided during the election of view %s", decided.viewId(),
                record.viewId());
        record = AcceptorRecord.after(decided);
        lostBase = false;
        firstLivePromise = null;
        awaitsFlush = null;
        flushToken = 0;
        awaitsLeases = null;
        updateLeases();
    }

    void storeDecided() {
        store(record);
    }

    private void updateLeases() {
        context.leases.followVote(record.previous(), mayVote(), record.accepted(),
                awaitsLeases == null ? null : awaitsLeases.value());
    }

    /** This disk is to tell {@code report} of the last view, whatever its next process finds there; unless it has told something. */
    void freeze(Report report) {
        if (record.promised().equals(Ballot.NONE)) {
            lostBase = false;
            store(record.promise(Ballot.NONE, report));
        }
    }

    /** A lease may have ended that an acceptance waits for. */
    void retryAccept() {
        Message.Accept held = awaitsLeases;
        if (held == null) {
            return;
        }
        awaitsLeases = null;
        if (held.ballot().equals(record.promised())) {
            accept(acceptFrom, held);
        }
        updateLeases();
    }

    private boolean mayVote() {
        return AcceptorRules.mayVote(record, context.self);
    }

    /** A prepare for {@link #viewId}; {@code active} is the live view, or null outside. */
    void onPrepare(int from, Message.Prepare prepare, ActiveView active) {
        if (!mayVote()) {
            return;
        }
        if (prepare.ballot().compareTo(lowestAllowed(active)) < 0) {
            context.out.send(from, new Message.Refused(record.viewId(), lowestAllowed(active)));
        } else if (prepare.ballot().equals(record.promised())) {
            answer(from);
        } else if (record.report() != null) {
            promise(from, prepare.ballot(), record.report(), active);
        } else if (awaitsFlush == null || awaitsFlush.ballot().compareTo(prepare.ballot()) < 0) {
            seal(from, prepare, active);
        }
    }

    private Ballot lowestAllowed(ActiveView active) {
        return AcceptorRules.lowestAllowed(record, context.self, active != null);
    }

    /** Rule 4: wedges the view and fsyncs its log before the first promise. */
    private void seal(int from, Message.Prepare prepare, ActiveView active) {
        awaitsFlush = prepare;
        awaitsFrom = from;
        if (active != null) {
            active.wedge();
        }
        Report stored = disk.report(record.viewId() - 1);
        boolean hasLastView = active != null || stored.holdsBase() && stored.viewId() == record.viewId() - 1;
        if (!hasLastView) {
            promiseAwaited(active);
        } else if (flushToken == 0) {
            // A restart after a power loss relies on the report, so everything that it lists must be fsynced first.
            flushToken = context.out.flushAll();
        }
    }

    /** Everything that the log was given before {@code token} is on the medium, and has reported. */
    void onFlushedAll(long token, ActiveView active) {
        if (token == flushToken && awaitsFlush != null) {
            promiseAwaited(active);
        }
    }

    private void promiseAwaited(ActiveView active) {
        Report report = active != null
                ? new Report(active.record().viewId(), context.self, active.securedHere(), Kept.ALL,
                        active.sequencer().delivered())
                : disk.report(record.viewId() - 1);
        Message.Prepare prepare = awaitsFlush;
        awaitsFlush = null;
        flushToken = 0;
        promise(awaitsFrom, prepare.ballot(), report, active);
    }

    private void promise(int from, Ballot ballot, Report report, ActiveView active) {
        if (active != null && firstLivePromise == null) {
            firstLivePromise = ballot;
        }
        if (AcceptorRules.mustStorePromise(ballot, active != null)) {
            store(record.promise(ballot, report));
        } else {
            remember(record.promise(ballot, report));
        }
        updateLeases();
        answer(from);
    }

    /**
     * Rule 3: answers wait until the record is fsynced. A forgotten promise would let two ballots choose, and a forgotten acceptance would let
     * a decided value be replaced.
     */
    private void store(AcceptorRecord next) {
        remember(next);
        recordNumber = context.out.store(record);
    }

    private void remember(AcceptorRecord next) {
        AcceptorRules.checkChange(record, next);
        record = next;
    }

    private void answer(int from) {
        context.settings.sendTo(from, recordNumber); // the coordinator chooses as soon as it has the promise
        Report report = lostBase ? Report.withoutBase(record.viewId() - 1) : record.report();
        context.out.sendAfter(recordNumber, from, new Message.Promise(record.viewId(), record.promised(), orOlderLog(report),
                record.acceptedBallot(), record.accepted(), progress()));
    }

    /**
     * A standby promises without the log of the view that it has left. Its next process can read that log, and after a restore of the
     * other disks it may be the newest. No other choice uses a log from before the last view.
     */
    private Report orOlderLog(Report stored) {
        Report found = disk.report(record.viewId() - 1);
        return !stored.holdsBase() && found.viewId() < record.viewId() - 1 ? found : stored;
    }

    /** Whether a restart may have to cut the log of the last view. */
    private boolean mayBeCut() {
        return record.previous() != null && ViewRecord.policyOf(record.previous(), context.options.policy()).isLazy();
    }

    private Progress progress() {
        if (record.previous() == null) {
            return Progress.NONE;
        }
        return new Progress(disk.copiedUpTo(record.viewId(), followed.get().position()), formerMark(record.previous()),
                disk.provesWhole(record.report()), record.promised().equals(firstLivePromise) ? null : disk.extent(followed.get()));
    }

    /**
     * A member that gives up its log for a copied state reports the mark that it had.
     * A cut that is staged here stands in for that mark, because every proposed cut reaches some member's mark.
     */
    private OptionalLong formerMark(ViewRecord last) {
        boolean hadMark = lostBase && RestartReports.isSource(last, context.self, record.report()) && lostTail(record.report());
        OptionalLong staged = disk.stagedCuts(record.viewId()).min();
        return hadMark ? OptionalLong.of(Math.min(record.report().flushedMark(), staged.orElse(Long.MAX_VALUE))) : staged;
    }

    /** A log that claimed to be whole was not, if the copied state has slots that it lacked. */
    private boolean lostTail(Report report) {
        AppliedSlots state = followed.get().withEndsView(false);
        return report.kept() == Kept.STABLE || mayBeCut() && !state.isWithin(report.viewId(), report.last());
    }

    void onAccept(int from, Message.Accept accept, ActiveView active) {
        Ballot ballot = accept.ballot();
        if (active != null && accept.value().rankOf(context.self) < 0) {
            context.leases.giveBack();
        }
        if (ballot.compareTo(lowestAllowed(active)) < 0) {
            context.out.send(from, new Message.Refused(record.viewId(), lowestAllowed(active)));
        } else if (AcceptorRules.mayAccept(record, context.self, ballot, accept.value())) {
            accept(from, accept);
            updateLeases();
        } else if (mayVote()) {
            // Whoever accepts has sealed the view before: the accept is repeated until it is answered.
            onPrepare(from, new Message.Prepare(accept.viewId(), ballot, record.previous()), active);
        }
    }

    /**
     * Who is left out gives its lease back when it hears of it, and it may be just the coordinator that it does not hear. It may
     * take this for the coordinator's own word: what it answers is lost on this process.
     */
    private void tellWhoLeaves(Message.Accept accept) {
        if (accept.equals(passedOn)) {
            return;
        }
        passedOn = accept;
        for (MemberId member : record.previous().members()) {
            if (accept.value().memberOn(member.serverId()) == null && member.serverId() != context.self.serverId()) {
                context.out.send(member.serverId(), accept);
            }
        }
    }

    /** Whether this server, in whatever incarnation, is the source of a new cut that it could not begin. */
    private boolean failsAsSource(ViewRecord cut) {
        return cut.source().serverId() == context.self.serverId() && !disk.hasAcceptedCut(cut.viewId())
                && (!cut.mayFollow(followed.get()) || disk.baseFor(cut) == null);
    }

    private void accept(int from, Message.Accept accept) {
        if (!accept.ballot().equals(record.acceptedBallot())) {
            boolean guards = accept.value().origin() == ViewRecord.Origin.RESTART_CUT;
            if (guards && failsAsSource(accept.value())) {
                context.out.note("cannot begin view " + record.viewId() + " as its source: its state has " + followed.get()
                        + ", and it needs a base that ends at " + Position.of(accept.value().baseViewId(), accept.value().trim().lastOrder()));
                answer(from); // the promise shows the coordinator why
                return;
            }
            if (mayVote() && context.leases.bind(record.previous(), accept.value())) {
                if (!guards) { // otherwise they could accept the cut before its source
                    tellWhoLeaves(accept);
                }
                awaitsLeases = accept;
                acceptFrom = from;
                return;
            }
            if (guards) {
                disk.acceptedCut(record.viewId());
                context.out.add(new Effect.StopFetching());
            }
            context.electorate.accepted(accept.value());
            context.followElectorate();
            store(record.accept(accept.ballot(), accept.value()));
        }
        context.out.sendAfter(recordNumber, from, new Message.Accepted(record.viewId(), accept.ballot()));
    }
}
