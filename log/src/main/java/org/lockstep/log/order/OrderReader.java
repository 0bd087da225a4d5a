package org.lockstep.log.order;

import static org.lockstep.log.order.SlotReference.payloadBytesOf;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.lmdbjava.Txn;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;

/** Reads the order: what is in the main log and, behind or between it, what is in the tail only. Any thread, within {@link DiskLog#keepingSegments}. */
final class OrderReader {
    private final DiskLog disk;
    private final NavigableMap<Position, Slot> unfolded;
    private final boolean readsOrder;

    OrderReader(DiskLog disk, NavigableMap<Position, Slot> unfolded) {
        this(disk, unfolded, true);
    }

    private OrderReader(DiskLog disk, NavigableMap<Position, Slot> unfolded, boolean readsOrder) {
        this.disk = disk;
        this.unfolded = unfolded;
        this.readsOrder = readsOrder;
    }

    /** A reader whose {@link #reachesBackTo} and {@link #read} look at the copy instead. */
    static OrderReader ofCopy(DiskLog disk) {
        return new OrderReader(disk, new TreeMap<>(), false);
    }

    private SlotArea area() {
        return readsOrder ? disk.order() : disk.copy();
    }

    /** @see MemberLog#reachesBackTo */
    boolean reachesBackTo(Position after) {
        if (readsOrder && disk.damage() != null) {
            return false;
        }
        // The heap first: a slot that is folded meanwhile is then found in one place or in both.
        boolean unflushed = unfolded.containsKey(after);
        return disk.read(readsOrder, txn -> {
            Position begin = area().beginsBehind();
            if (after.index() < 0 && after.viewId() > 0) {
                return after.compareTo(begin) >= 0 && disk.member().knows(after.viewId());
            }
            return after.equals(begin)
                    || after.compareTo(begin) > 0 && (unflushed || area().table().contains(txn, after));
        });
    }

    /** @see MemberLog#read */
    LogRange read(Position after, long viewId, Trim cut, int bytesWanted) {
        int bytesMax = Math.max(1, bytesWanted);
        Predicate<Position> wanted = position -> position.viewId() < viewId
                || position.viewId() == viewId && position.rank() < cut.ranks() && cut.covers(position.index(), position.rank());
        TreeMap<Position, Slot> found = new TreeMap<>();
        int bytes = 0;
        for (Slot slot : unfolded.tailMap(after, false).values()) {
            if (wanted.test(slot.position())) {
                found.put(slot.position(), slot);
                bytes += payloadBytesOf(slot);
                if (bytes >= bytesMax) {
                    break;
                }
            }
        }
        boolean unflushedIsWhole = bytes < bytesMax;
        Position unflushedEnd = unflushedIsWhole ? null : found.lastKey();
        LogRange flushed = disk.read(readsOrder, txn -> flushed(txn, after, viewId, unflushedEnd, wanted, bytesMax));
        if (flushed == null) {
            return null;
        }
        flushed.slots().forEach(slot -> found.put(slot.position(), slot));
        List<Slot> slots = firstOf(found, bytesMax);
        boolean whole = unflushedIsWhole && slots.size() == found.size() && bytesOf(slots) < bytesMax;
        long lastView = whole ? viewId : slots.get(slots.size() - 1).position().viewId();
        return new LogRange(after, flushed.views().stream().filter(view -> view.viewId() <= lastView).toList(), resolved(slots));
    }

    /** What the main log has of it, and all views that begin behind {@code after}; null when some of it is deleted. */
    private LogRange flushed(Txn<ByteBuffer> txn, Position after, long viewId, Position upTo, Predicate<Position> wanted,
            int bytesMax) {
        SlotArea order = area();
        if (after.compareTo(order.beginsBehind()) < 0) {
            return null;
        }
        List<Slot> slots = new ArrayList<>();
        int bytes = 0;
        try (SlotTable.Scan scan = order.table().scan(txn, after)) {
            for (Position next = scan.peek(); next != null && bytes < bytesMax; next = scan.peek()) {
                if (upTo != null && next.compareTo(upTo) > 0) {
                    break;
                }
                if (!wanted.test(next)) {
                    scan.skip();
                } else if (scan.next()) {
                    slots.add(scan.slot());
                    bytes += payloadBytesOf(scan.slot());
                }
            }
        }
        return new LogRange(after, List.copyOf(disk.member().views(after.viewId(), viewId)), slots);
    }

    /** The slots in order until {@code bytesMax} bytes are reached; at least one. */
    private static List<Slot> firstOf(TreeMap<Position, Slot> found, int bytesMax) {
        List<Slot> slots = new ArrayList<>();
        int bytes = 0;
        for (Slot slot : found.values()) {
            slots.add(slot);
            bytes += payloadBytesOf(slot);
            if (bytes >= bytesMax) {
                break;
            }
        }
        return slots;
    }

    /** @see MemberLog#readMissing */
    List<Slot> readMissing(Trim has, Trim end, int bytesMax) {
        long viewId = disk.member().installedId();
        Floor floor = disk.order().floor();
        Predicate<Position> wanted = position -> position.viewId() == viewId && position.rank() < end.ranks()
                && !has.covers(position.index(), position.rank()) && end.covers(position.index(), position.rank())
                && has.lastIndex(position.rank()) >= floor.lastIndex(viewId, position.rank());
        Position before = beforeFirstMissing(viewId, has, end);
        TreeMap<Position, Slot> found = new TreeMap<>();
        for (Slot slot : unfolded.tailMap(before, false).values()) {
            if (wanted.test(slot.position())) {
                found.put(slot.position(), slot);
            }
        }
        disk.read(txn -> {
            int bytes = 0;
            try (SlotTable.Scan scan = disk.order().table().scan(txn, before)) {
                for (Position next = scan.peek(); next != null && bytes < bytesMax; next = scan.peek()) {
                    if (!wanted.test(next)) {
                        scan.skip();
                    } else if (scan.next()) {
                        found.put(next, scan.slot());
                        bytes += payloadBytesOf(scan.slot());
                    }
                }
            }
            return null;
        });
        return resolved(firstOf(found, bytesMax));
    }

    private List<Slot> resolved(List<Slot> slots) {
        slots.replaceAll(disk.segmentFiles()::resolve);
        return slots;
    }

    private static Position beforeFirstMissing(long viewId, Trim has, Trim end) {
        long least = Long.MAX_VALUE;
        for (int k = 0; k < end.ranks(); k++) {
            least = has.lastIndex(k) < end.lastIndex(k) ? Math.min(least, has.lastIndex(k)) : least;
        }
        return least < 0 || least == Long.MAX_VALUE ? Position.beginOf(viewId) : new Position(viewId, least, 0);
    }

    private static long bytesOf(List<Slot> slots) {
        return slots.stream().mapToLong(SlotReference::payloadBytesOf).sum();
    }
}
