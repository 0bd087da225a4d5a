package org.lockstep.ensemble.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/**
 * A server's disk. The <i>main</i> log and the records survive everything; the <i>tail</i>, which is written and not flushed,
 * survives the death of the process; of the machine, a beginning of it at most. Operations are done one after the other, each
 * whole or not at all.
 */
final class SimDisk {
    final UUID diskId;
    private boolean lazy;
    private FsyncPolicy configured;
    private final PlantedBug bug;
    private ViewRecord installed;
    private MemberId installedAs;
    private History base = History.EMPTY;
    private History state = History.EMPTY;
    private History lastApplied = History.EMPTY;
    private int logFrom;
    private TreeMap<Long, Slot> main = new TreeMap<>();
    private TreeMap<Long, Slot> tail = new TreeMap<>();
    private final ArrayDeque<Long> arrival = new ArrayDeque<>();
    /** All slots of the view, as they were written. */
    private final List<Long> written = new ArrayList<>();
    private long flushedMark = Order.NONE;
    private AcceptorRecord acceptor;
    private final List<Message.Transfer> staged = new ArrayList<>();
    private Trim closingMark;
    private boolean lostPowerInView;
    private boolean damaged;

    SimDisk(UUID diskId, boolean lazy, PlantedBug bug) {
        this.diskId = diskId;
        this.lazy = lazy;
        this.bug = bug;
    }

    /** A process starts with this policy; the log uses it only for views that it installs and that have none. */
    void configure(FsyncPolicy policy) {
        configured = policy;
    }

    boolean isLazy() {
        return lazy;
    }

    ViewRecord installed() {
        return installed;
    }

    History base() {
        return base;
    }

    /** The state machine as it was checkpointed last. */
    History state() {
        return state;
    }

    /** How many entries of the order the log has forgotten. */
    int logFrom() {
        return logFrom;
    }

    void forgetLogBelow(int count) {
        logFrom = Math.max(logFrom, Math.min(count, state.lastSlot().count));
    }

    /** Another state takes the place of what was there. */
    void replaceState(History other) {
        state = other;
    }

    /** Checkpoints the state of a member, as far as the log has flushed what is in it. */
    void checkpoint(History applied) {
        History at = applied;
        while (lazy && at.slot != null && at.slot.position().viewId() == installed.viewId()
                && Order.of(at.slot.position().index(), at.slot.position().rank()) > flushedMark) {
            at = at.before;
        }
        if (at.count > state.count) {
            state = at;
        }
    }

    boolean hasStaged(ViewRecord view) {
        return staged(view) != null;
    }

    /** The longest base that is staged for a cut. */
    History stagedCut() {
        return staged.stream().filter(transfer -> transfer.value().origin() == ViewRecord.Origin.RESTART_CUT)
                .map(transfer -> ((Content) transfer.content()).history())
                .max(Comparator.comparing(history -> history.count)).orElse(History.EMPTY);
    }

    private Message.Transfer staged(ViewRecord view) {
        return staged.stream().filter(transfer -> transfer.value().equals(view)).findFirst().orElse(null);
    }

    boolean lostPowerInView() {
        return lostPowerInView;
    }

    boolean isDamaged() {
        return damaged;
    }

    /** The power is gone: what was only in the page cache is lost, but perhaps for a beginning that was on its way. */
    void losePower(SplittableRandom random) {
        lostPowerInView = true;
        lastApplied = History.EMPTY;
        int kept = lazy || arrival.isEmpty() ? 0 : random.nextInt(arrival.size() + 1);
        for (int i = 0; i < kept; i++) {
            long order = arrival.poll();
            main.put(order, tail.get(order));
        }
        tail.clear();
        arrival.clear();
    }

    /** See {@code MemberLog.markClosed}. */
    void markClosed(MemberId writer) {
        if (writer.equals(installedAs) || bug == PlantedBug.LATER_PROCESS_MARKS_LOG && installed != null) {
            apply(new Effect.FlushAll(0, false));
            closingMark = last();
        }
    }

    /** What was written last is gone without a sign; under the lazy policies what is folded lies elsewhere, and stays. */
    void forgetEnd(SplittableRandom random) {
        int kept = random.nextInt(written.size() + 1);
        for (long order : written.subList(kept, written.size())) {
            tail.remove(order);
            arrival.remove(order);
            if (!lazy) {
                main.remove(order);
            }
        }
        written.subList(kept, written.size()).clear();
    }

    /** As it is now, to come back later. */
    SimDisk copy() {
        SimDisk copy = new SimDisk(diskId, lazy, bug);
        copy.installed = installed;
        copy.installedAs = installedAs;
        copy.base = base;
        copy.state = state;
        copy.lastApplied = lastApplied;
        copy.logFrom = logFrom;
        copy.main = new TreeMap<>(main);
        copy.tail = new TreeMap<>(tail);
        copy.arrival.addAll(arrival);
        copy.written.addAll(written);
        copy.flushedMark = flushedMark;
        copy.acceptor = acceptor;
        copy.staged.addAll(staged);
        copy.lostPowerInView = lostPowerInView;
        copy.closingMark = closingMark;
        copy.damaged = damaged;
        return copy;
    }

    /** Whether the election of the next view has begun here. */
    boolean hasPromised() {
        return installed != null && acceptor != null && acceptor.viewId() > installed.viewId() && acceptor.report() != null;
    }

    /** A bit of the log has flipped; false when there is no log. */
    boolean flipBit() {
        if (bug == PlantedBug.DAMAGE_TAKEN_FOR_END && !written.isEmpty()) {
            forgetEnd(new SplittableRandom(written.size()));
            return true;
        }
        damaged |= installed != null;
        return damaged;
    }

    /** Judges log and state as {@code LogFit} does in a server. */
    Recovered recover() {
        Trim last = installed == null ? null : last();
        Recovered found = new Recovered(installed, installedAs, last, kept(), damaged, flushedMark, acceptor,
                staged.stream().map(Message.Transfer::value).toList(), state.checkpointedSlots()).withClosingMark(closingMark);
        if (damaged || installed == null) {
            return found;
        }
        if (isBehindState()) {
            return found.withCopiedState(lazy);
        }
        return continuesState() ? found : found.withoutBase(true);
    }

    /** What a server finds out besides, as {@code StableSlots} does. The copy of the log is not simulated. */
    Input.Found describe() {
        boolean readsLog = installed != null && installed.equals(recover().decided());
        AppliedSlots applied = readsLog ? lastApplied.slots() : AppliedSlots.at(lastApplied.position());
        return new Input.Found(state.checkpointedSlots(), applied);
    }

    /** A file in the page cache names the last slot that was applied. */
    void noteApplied(History applied) {
        lastApplied = applied;
    }

    /** Whether the log lacks slots of the installed view that the state has. */
    boolean isBehindState() {
        AppliedSlots slots = state.checkpointedSlots().withEndsView(false);
        return installed != null && slots.viewId() == installed.viewId() && !slots.isWithin(slots.viewId(), last());
    }

    private boolean continuesState() {
        Position at = state.lastSlot().position();
        return at.viewId() < installed.viewId() ? new Content(base, logFrom).reachesBackTo(at) : at.viewId() == installed.viewId();
    }

    Position lastPosition() {
        return Position.of(installed.viewId(), last().lastOrder());
    }

    /** Whether {@code other} has a slot that this log lacks, and that is ordered before this log's last one. */
    boolean hasHoleFilledBy(SimDisk other) {
        Trim last = last();
        return other.written.stream().anyMatch(order -> !last.covers(order) && order < last.lastOrder());
    }

    private Kept kept() {
        if (!lostPowerInView) {
            return Kept.ALL;
        }
        return lazy ? Kept.STABLE : Kept.FLUSHED;
    }

    private Trim last() {
        long[] last = new long[installed.members().size()];
        java.util.Arrays.fill(last, -1);
        for (Map<Long, Slot> part : List.of(main, tail)) {
            for (long order : part.keySet()) {
                last[Order.rank(order)] = Math.max(last[Order.rank(order)], Order.index(order));
            }
        }
        return Trim.of(last);
    }

    /** Makes the operation permanent, as far as the policy goes. */
    void apply(Effect effect) {
        if (effect instanceof Effect.Secure secure) {
            secured(secure.slot());
        } else if (effect instanceof Effect.Flush flush) {
            fold(flush.viewId(), flush.upTo());
        } else if (effect instanceof Effect.FlushAll) {
            main.putAll(tail);
            tail.clear();
            arrival.clear();
        } else if (effect instanceof Effect.Store store) {
            acceptor = store.value();
        } else if (effect instanceof Effect.Stage stage) {
            staged.removeIf(transfer -> bug == PlantedBug.STAGING_REPLACES
                    || transfer.value().viewId() < stage.transfer().value().viewId());
            staged.add(stage.transfer());
        } else if (effect instanceof Effect.Install install) {
            install(install);
        } else {
            throw new IllegalArgumentException(effect.toString());
        }
    }

    /** Into the page cache. */
    void write(Slot slot) {
        if (installed == null || slot.position().viewId() != installed.viewId()) {
            return;
        }
        long order = Order.of(slot.position().index(), slot.position().rank());
        tail.put(order, slot);
        arrival.add(order);
        written.add(order);
    }

    /** As the policy has it: written, or flushed with all that was written before. */
    private void secured(Slot slot) {
        if (lazy) {
            write(slot);
            return;
        }
        long order = Order.of(slot.position().index(), slot.position().rank());
        while (tail.containsKey(order)) {
            long next = arrival.poll();
            main.put(next, tail.remove(next));
        }
    }

    private void fold(long viewId, long upTo) {
        if (installed == null || installed.viewId() != viewId) {
            return;
        }
        if (bug == PlantedBug.FOLDS_BY_ARRIVAL) {
            while (!arrival.isEmpty()) {
                long order = arrival.poll();
                main.put(order, tail.remove(order));
                flushedMark = Math.max(flushedMark, order);
            }
            return;
        }
        Map<Long, Slot> stable = tail.headMap(upTo, true);
        main.putAll(stable);
        stable.clear();
        arrival.removeIf(order -> order <= upTo);
        flushedMark = Math.max(flushedMark, upTo);
    }

    private void install(Effect.Install install) {
        History before = switch (install.base()) {
            case LOG -> sequence(bug == PlantedBug.KEEPS_SLOTS_ABOVE_TRIM ? Trim.upTo(Long.MAX_VALUE, install.view().trim().ranks())
                    : install.view().trim());
            case STAGED -> stagedFor(install.view());
            case EMPTY -> History.EMPTY;
        };
        base = before.append(install.view());
        if (install.base() == Effect.Base.STAGED) {
            History kept = base.at(state.lastSlot().position());
            logFrom = kept == null ? base.count : Math.min(logFrom, kept.count);
        }
        installed = install.view();
        lazy = (bug == PlantedBug.OWN_FSYNC_POLICY ? configured : ViewRecord.policyOf(installed, configured)).isLazy();
        installedAs = install.as();
        main = new TreeMap<>();
        tail = new TreeMap<>();
        arrival.clear();
        written.clear();
        flushedMark = Order.NONE;
        staged.clear();
        closingMark = null;
        lostPowerInView = false;
        damaged = false;
    }

    /** Up to {@code count} slots of the view that another disk lacks; none of a sender of whom the log has forgotten one of them. */
    List<Slot> missing(Message.Lacking lacking, int count) {
        TreeMap<Long, Slot> all = new TreeMap<>(main);
        all.putAll(tail);
        Position forgotten = state.at(logFrom).position();
        List<Slot> lacks = all.values().stream().filter(slot -> {
            int rank = slot.position().rank();
            return !lacking.has().covers(slot.position().index(), rank) && lacking.end().covers(slot.position().index(), rank);
        }).toList();
        Set<Integer> gaps = lacks.stream().map(Slot::position).filter(position -> position.compareTo(forgotten) <= 0)
                .map(Position::rank).collect(Collectors.toSet());
        return lacks.stream().filter(slot -> bug == PlantedBug.GAPS_PASSED_OVER ? slot.position().compareTo(forgotten) > 0
                : !gaps.contains(slot.position().rank())).limit(count).toList();
    }

    private History stagedFor(ViewRecord view) {
        Message.Transfer transfer = staged(view);
        if (transfer == null) {
            throw new SimulationFailure("disk " + diskId + " is to install what it has not staged: view " + view.viewId());
        }
        return ((Content) transfer.content()).history();
    }

    /** What is transferred: a whole history, of which the sender's log has what lies behind the first {@code from} entries. */
    record Content(History history, int from) {
        /** Whether the log has this position, which is all that a sender knows of the receiver's state. */
        boolean reachesBackTo(Position position) {
            History at = history.at(position);
            return at != null && at.count >= from;
        }
    }

    /** The base and the slots of the view up to {@code cut}, in order. */
    History sequence(Trim cut) {
        if (damaged) {
            throw new SimulationFailure("disk " + diskId + " is read for a base although a slot of it is damaged");
        }
        TreeMap<Long, Slot> all = new TreeMap<>(main);
        all.putAll(tail);
        History history = base;
        for (Map.Entry<Long, Slot> entry : all.entrySet()) {
            if (cut.covers(entry.getKey())) {
                history = history.append(entry.getValue());
            }
        }
        return history;
    }
}
