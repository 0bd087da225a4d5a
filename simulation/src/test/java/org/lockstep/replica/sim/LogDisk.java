package org.lockstep.replica.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * What the log's files hold. {@link #main} is on the medium; {@link #tail} was secured and not flushed: it outlives the process,
 * and of it a beginning at most, or under the lazy policies nothing, outlives the machine.
 */
final class LogDisk {
    boolean lazy;
    final TreeMap<Position, Slot> main = new TreeMap<>();
    final TreeMap<Position, Slot> tail = new TreeMap<>();
    final TreeMap<Long, ViewRecord> views = new TreeMap<>();
    final Map<String, byte[]> records = new HashMap<>();
    final LogDiskCopy copy = new LogDiskCopy(this);
    private final List<Position> arrival = new ArrayList<>();
    /** The order begins behind this place. */
    Position begins = Position.START;
    ViewRecord installed;
    MemberId installedAs;
    AcceptorRecord acceptor;
    private long[] deletedLast = {};
    private long flushedMark = Order.NONE;
    private Trim closingMark;
    private boolean lostPowerInView;
    private boolean stuck;
    /** Of the real log, which then runs beside this model; null in the fast mode. */
    final LogFiles files;
    private boolean filesDecideLoss;

    LogDisk(boolean lazy, LogFiles files) {
        this.lazy = lazy;
        this.files = files;
    }

    /** Nothing that is asked of it comes to an end while this is so. */
    void stick(boolean value) {
        stuck = value;
    }

    void calm() {
        stuck = false;
        if (files != null) {
            files.calm();
        }
    }

    boolean isStuck() {
        return stuck;
    }

    void losePower(SplittableRandom random) {
        lostPowerInView = true;
        if (files != null) {
            files.losePower(random.split());
            filesDecideLoss = true;
            return;
        }
        if (!lazy) {
            arrival.subList(0, random.nextInt(arrival.size() + 1)).forEach(at -> main.put(at, tail.get(at)));
        }
        tail.clear();
        arrival.clear();
        copy.losePower(random);
    }

    /** The volume drops what was not fsynced, and nothing shows that. */
    void loseUnsynced(SplittableRandom random) {
        boolean lostPowerBefore = lostPowerInView;
        losePower(random);
        lostPowerInView = lostPowerBefore;
    }

    /** The slots after {@code kept} are gone, fsynced or not, and nothing shows that. */
    void truncate(Position kept) {
        main.tailMap(kept, false).clear();
        tail.tailMap(kept, false).clear();
        arrival.removeIf(at -> at.compareTo(kept) > 0);
        flushedMark = Math.min(flushedMark, kept.index() < 0 ? Order.NONE : Order.of(kept));
    }

    /** The real log has found {@code found} on its files: after a failure the model has lost what that has lost. */
    void follow(Recovered found) {
        if (!filesDecideLoss) {
            return;
        }
        filesDecideLoss = false;
        arrival.removeIf(at -> found.last() == null || !found.last().covers(at.index(), at.rank()));
        tail.keySet().retainAll(arrival);
    }

    /** Something was asked for, and nobody knows whether it was done. */
    void letFilesDecideLoss() {
        filesDecideLoss = true;
    }

    Recovered recovered() {
        Kept kept = !lostPowerInView ? Kept.ALL : lazy ? Kept.STABLE : Kept.FLUSHED;
        return new Recovered(installed, installedAs, installed == null ? null : Trim.of(last()), kept, false, flushedMark,
                acceptor, List.copyOf(copy.staged)).withClosingMark(closingMark);
    }

    void markClosed() {
        flushAll();
        closingMark = Trim.of(last());
    }

    private long[] last() {
        long[] last = deletedLast.clone();
        Position begin = Position.beginOf(installed.viewId());
        for (TreeMap<Position, Slot> part : List.of(main, tail)) {
            part.tailMap(begin, false).keySet().forEach(at -> last[at.rank()] = Math.max(last[at.rank()], at.index()));
        }
        return last;
    }

    /** Into the page cache. */
    void write(Slot slot) {
        tail.put(slot.position(), slot);
        arrival.add(slot.position());
    }

    void flushAll() {
        flushFirst(arrival.size());
    }

    /** So many slots wait for the medium. */
    int unflushed() {
        return arrival.size();
    }

    /** Of the slots that wait, so many are on the medium. */
    void flushFirst(int count) {
        List<Position> flushed = arrival.subList(0, count);
        for (Position at : flushed) {
            Slot slot = tail.remove(at);
            if (slot != null) {
                main.put(at, slot);
            }
        }
        flushed.clear();
    }

    void flushStable(long upTo) {
        Map<Position, Slot> stable = tail.headMap(Position.of(installed.viewId(), upTo), true);
        main.putAll(stable);
        stable.clear();
        flushedMark = Math.max(flushedMark, upTo);
    }

    /** {@code base} takes the place of the order, cut above {@code cut}; null: the order stays. */
    void install(ViewRecord view, MemberId as, TreeMap<Position, Slot> base, Position baseBegins, Trim cut) {
        if (base == null) {
            flushAll();
        } else {
            main.clear();
            main.putAll(base);
            begins = baseBegins;
        }
        main.tailMap(Position.beginOf(view.baseViewId()), false).keySet()
                .removeIf(at -> at.viewId() > view.baseViewId() || !cut.covers(at.index(), at.rank()));
        tail.clear();
        arrival.clear();
        copy.clear();
        views.headMap(begins.viewId(), true).clear();
        views.tailMap(view.viewId(), true).clear();
        addView(view);
        installed = view;
        lazy = view.settings() == null ? lazy : view.settings().fsyncPolicy().isLazy();
        installedAs = as;
        deletedLast = new long[view.members().size()];
        Arrays.fill(deletedLast, -1);
        flushedMark = Order.NONE;
        closingMark = null;
        lostPowerInView = false;
        if (acceptor != null && acceptor.viewId() <= view.viewId()) {
            acceptor = null;
        }
    }

    void deleteBelow(Position position) {
        Position last = main.floorKey(position);
        if (last != null) {
            for (Position gone : main.headMap(last, true).keySet()) {
                if (gone.viewId() == installed.viewId()) {
                    deletedLast[gone.rank()] = Math.max(deletedLast[gone.rank()], gone.index());
                }
            }
            main.headMap(last, true).clear();
            begins = last;
        }
        copy.deleteBelow(position);
    }

    /** The last index of a sender that was deleted here; -1 when none was. */
    long deletedLast(int rank) {
        return deletedLast[rank];
    }

    /** The disk space of the slots, with those of the copy. */
    long bytes() {
        return bytesOf(main) + bytesOf(tail) + copy.bytes();
    }

    static long bytesOf(Map<Position, Slot> slots) {
        return slots.values().stream().mapToLong(slot -> slot.payload().length).sum();
    }

    /** Everything that was secured, by place. */
    TreeMap<Position, Slot> order() {
        TreeMap<Position, Slot> all = new TreeMap<>(main);
        all.putAll(tail);
        return all;
    }

    /** Also removes the views that it skips. */
    void addView(ViewRecord view) {
        views.subMap(view.baseViewId(), false, view.viewId(), false).clear();
        views.put(view.viewId(), view);
    }

    /** The disk as it is now, with its page cache. It shares the real files, which {@link LogFiles#snapshot} saves. */
    LogDisk snapshot() {
        LogDisk other = new LogDisk(lazy, files);
        other.main.putAll(main);
        other.tail.putAll(tail);
        other.views.putAll(views);
        other.records.putAll(records);
        other.arrival.addAll(arrival);
        copy.copyTo(other.copy);
        other.begins = begins;
        other.installed = installed;
        other.installedAs = installedAs;
        other.acceptor = acceptor;
        other.deletedLast = deletedLast.clone();
        other.flushedMark = flushedMark;
        other.closingMark = closingMark;
        other.lostPowerInView = lostPowerInView;
        other.filesDecideLoss = filesDecideLoss;
        return other;
    }
}
