package org.lockstep.replica.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;

/** What a process outside takes from a member, beside the order; and behind it what is staged for a view that is not decided. */
final class LogDiskCopy {
    private final LogDisk disk;
    private final TreeMap<Position, Slot> slots = new TreeMap<>();
    private final TreeMap<Position, Slot> stagedSlots = new TreeMap<>();
    final List<ViewRecord> staged = new ArrayList<>();
    private Position from;
    private Position upTo;
    private Position flushedUpTo;
    private ViewRecord partsOf;
    private Position partsEnd;

    LogDiskCopy(LogDisk disk) {
        this.disk = disk;
    }

    Position from() {
        return from;
    }

    Position upTo() {
        return upTo;
    }

    long bytes() {
        return LogDisk.bytesOf(slots) + LogDisk.bytesOf(stagedSlots);
    }

    private long stagedFor() {
        return staged.isEmpty() ? 0 : staged.get(0).viewId();
    }

    private long stagedBase() {
        return staged.isEmpty() ? -1 : staged.get(0).baseViewId();
    }

    void clear() {
        slots.clear();
        unstage();
        from = null;
        upTo = null;
        flushedUpTo = null;
    }

    private void unstage() {
        stagedSlots.clear();
        staged.clear();
        partsOf = null;
    }

    void begin(Position newFrom) {
        boolean keeps = upTo != null && stagedBase() >= newFrom.viewId() && newFrom.compareTo(from) >= 0;
        if (!keeps) {
            unstage();
        }
        stagedSlots.putAll(slots.tailMap(newFrom, false)); // of use as long as something is staged
        if (!keeps) {
            stagedSlots.clear();
        }
        stagedSlots.headMap(newFrom, true).clear();
        slots.clear();
        from = newFrom;
        upTo = newFrom;
        flushedUpTo = newFrom;
        partsOf = null;
    }

    void append(LogRange range) {
        dropLostEnd(range);
        requireNoGap(range, upTo);
        long newest = addViews(range);
        if ((partsOf == null ? stagedBase() : partsOf.baseViewId()) < newest) {
            unstage();
        }
        range.slots().stream().filter(slot -> slot.position().compareTo(upTo) > 0)
                .forEach(slot -> slots.put(slot.position(), slot));
        upTo = range.end().compareTo(upTo) > 0 ? range.end() : upTo;
    }

    void stage(ViewRecord value, LogRange range, boolean whole) {
        dropLostEnd(range);
        if (stagedFor() > value.viewId()) {
            throw new IllegalArgumentException("view " + value.viewId() + " is staged behind view " + stagedFor());
        }
        boolean continues = value.equals(partsOf);
        requireNoGap(range, continues ? partsEnd : upTo);
        addViews(range);
        if (!continues && (stagedFor() != value.viewId() || stagedBase() != value.baseViewId())) {
            unstage();
        }
        range.slots().stream().filter(slot -> slot.position().compareTo(upTo) > 0)
                .forEach(slot -> stagedSlots.put(slot.position(), slot));
        partsEnd = continues && partsEnd.compareTo(range.end()) > 0 ? partsEnd : range.end();
        partsOf = whole ? null : value;
        if (whole && !staged.contains(value)) {
            staged.add(value);
        }
        flush();
    }

    private void dropLostEnd(LogRange range) {
        if (range.cutsOff(requireBegun())) {
            upTo = range.after().compareTo(from) > 0 ? range.after() : from;
            slots.tailMap(upTo, false).clear();
            unstage();
            flush();
        }
    }

    private Position requireBegun() {
        if (upTo == null) {
            throw new IllegalStateException("no copy was begun");
        }
        return upTo;
    }

    private static void requireNoGap(LogRange range, Position end) {
        if (range.after().compareTo(end) > 0) {
            throw new IllegalArgumentException("a range behind " + range.after() + " leaves a gap behind " + end);
        }
    }

    /** Returns the newest view of the range. */
    private long addViews(LogRange range) {
        long known = from.viewId();
        for (ViewRecord view : disk.views.tailMap(known, false).values()) {
            known = view.baseViewId() <= known ? view.viewId() : known;
        }
        long newest = range.end().viewId();
        for (ViewRecord view : range.views()) {
            if (view.baseViewId() > known) {
                throw new IllegalArgumentException("view " + view.viewId() + " is to follow view " + known);
            }
            if (view.viewId() > known) {
                disk.addView(view);
                known = view.viewId();
            }
            newest = Math.max(newest, view.viewId());
        }
        if (range.end().viewId() > known) {
            throw new IllegalArgumentException("a slot at " + range.end() + " of a view that is not known");
        }
        return newest;
    }

    void flush() {
        flushedUpTo = upTo;
    }

    /** Of what was copied and not flushed a part of the end is gone. */
    void losePower(SplittableRandom random) {
        if (upTo != null && upTo.compareTo(flushedUpTo) > 0) {
            List<Position> unflushed = new ArrayList<>(slots.tailMap(flushedUpTo, false).keySet());
            int kept = random.nextInt(unflushed.size() + 1);
            upTo = kept == 0 ? flushedUpTo : unflushed.get(kept - 1);
            slots.tailMap(upTo, false).clear();
        }
        partsOf = null;
    }

    /** The base of a view for which something is staged. */
    TreeMap<Position, Slot> base() {
        TreeMap<Position, Slot> base = new TreeMap<>(stagedSlots);
        base.putAll(slots);
        return base;
    }

    void deleteBelow(Position position) {
        Position last = upTo == null ? null : slots.floorKey(position);
        if (last != null) {
            slots.headMap(last, true).clear();
            from = last;
        }
    }

    void copyTo(LogDiskCopy other) {
        other.slots.putAll(slots);
        other.stagedSlots.putAll(stagedSlots);
        other.staged.addAll(staged);
        other.from = from;
        other.upTo = upTo;
        other.flushedUpTo = flushedUpTo;
    }
}
