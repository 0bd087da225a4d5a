package org.lockstep.replica.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * The log of a process, open on what a {@link LogDisk} holds. The process may die at every step that matters. In the slower mode the
 * real log does the same on its files, and must say the same.
 */
final class SimLog implements MemberLog {
    /** What is asked for is read in smaller parts, so that there are several. */
    private static final int PART_DIVISOR = 64;

    private final LogDisk disk;
    private final SimProcess process;
    private final Recovered found;
    private final MemberLog real;
    private MemberId installedAs;
    private boolean closed;

    SimLog(LogDisk disk, SimProcess process) {
        this.disk = disk;
        this.process = process;
        this.real = disk.files == null ? null : disk.files.open();
        this.found = real == null ? disk.recovered() : foundByBoth();
    }

    private Recovered foundByBoth() {
        Recovered byReal = real.recovered();
        SimulationFailure.require(!byReal.damaged(), "server %d: the real log takes itself for damaged",
                process.machine().serverId());
        disk.follow(byReal);
        Recovered byModel = disk.recovered();
        requireSame("installed", byModel.installed(), byReal.installed());
        requireSame("last slots", byModel.last(), byReal.last());
        requireSame("closing mark", byModel.closedAt(), byReal.closedAt());
        requireSame("promise", byModel.acceptor(), byReal.acceptor());
        requireSame("staged views", byModel.staged(), byReal.staged());
        return byReal;
    }

    private void requireSame(String what, Object model, Object found) {
        SimulationFailure.require(Objects.equals(model, found), "server %d: of its %s the real log says %s, not %s",
                process.machine().serverId(), what, found, model);
    }

    private void onFiles(Consumer<MemberLog> same) {
        if (real != null) {
            same.accept(real);
            disk.files.requireToldErrors();
        }
    }

    /** As {@link #onFiles}, of what is a commit to the main log: it may fail, and comes before the model does the same. */
    private void inMain(Consumer<MemberLog> same) {
        if (real != null) {
            disk.files.mayBreakMain();
            onFiles(same);
        }
    }

    private void use() {
        process.requireAlive();
        SimulationFailure.require(!closed, "server %d uses a log that is closed", process.machine().serverId());
    }

    /** Before or behind what it does, as chance has it. */
    private void step(Runnable change) {
        use();
        process.machine().maybeCrash();
        change.run();
        process.machine().maybeCrash();
    }

    @Override
    public Recovered recovered() {
        return found;
    }

    @Override
    public boolean hasRoomForLargeWrites() {
        return process.machine().overrides.logHasRoomForLargeWrites;
    }

    @Override
    public void secure(List<Slot> slots) {
        use();
        for (Slot slot : slots) {
            if (disk.installed != null && slot.position().viewId() == disk.installed.viewId()) {
                disk.write(slot);
            }
        }
        process.machine().volume().written();
        onFiles(log -> log.secure(slots));
    }

    @Override
    public void sync() {
        use();
        if (process.isCaller()) {
            process.spend(process.machine().diskNanos());
        }
        int unflushed = disk.unflushed();
        onFiles(log -> disk.files.sync(log));
        if (!disk.lazy) {
            disk.flushFirst(unflushed);
        }
    }

    @Override
    public void flush(long viewId, long upTo) {
        use();
        inMain(log -> log.flush(viewId, upTo));
        if (disk.lazy && disk.installed != null && disk.installed.viewId() == viewId) {
            disk.flushStable(upTo);
        }
    }

    @Override
    public void flushAll() {
        step(() -> {
            inMain(MemberLog::flushAll);
            disk.flushAll();
            disk.copy.flush();
        });
    }

    @Override
    public void markClosed(MemberId writer) {
        use();
        process.machine().overrides.beforeClosingMark.run();
        onFiles(log -> log.markClosed(writer));
        if (writer.equals(installedAs)) {
            disk.markClosed();
        }
    }

    @Override
    public void store(AcceptorRecord value) {
        step(() -> {
            inMain(log -> log.store(value));
            disk.acceptor = value;
        });
    }

    @Override
    public void install(ViewRecord view, MemberId as, Effect.Base base, Trim cut) {
        if (base == Effect.Base.LOG && (disk.installed == null || disk.installed.viewId() != view.baseViewId())) {
            throw new IllegalStateException("the log is no base for view " + view.viewId());
        }
        if (base == Effect.Base.STAGED && !disk.copy.staged.contains(view)) {
            throw new IllegalStateException("view " + view.viewId() + " is to be installed and was not staged");
        }
        step(() -> {
            try {
                inMain(log -> log.install(view, as, base, cut));
            } finally { // switching the tail to another policy can fail after the view is committed
                if (real == null || view.equals(real.installed())) {
                    installInModel(view, as, base, cut);
                }
            }
        });
    }

    private void installInModel(ViewRecord view, MemberId as, Effect.Base base, Trim cut) {
        switch (base) {
            case LOG -> disk.install(view, as, null, null, cut);
            case STAGED -> disk.install(view, as, disk.copy.base(), disk.copy.from(), cut);
            case EMPTY -> disk.install(view, as, new TreeMap<>(), Position.START, cut);
        }
        installedAs = as;
        process.machine().installed(view);
    }

    @Override
    public ViewRecord installed() {
        return disk.installed;
    }

    @Override
    public void beginCopy(Position from) {
        step(() -> {
            inMain(log -> log.beginCopy(from));
            disk.copy.begin(from);
        });
    }

    @Override
    public Position copyFrom() {
        onFiles(log -> {
            Position begin = log.copyFrom();
            // The real log deletes with its next commit, so it may still have more.
            boolean keepsMore = begin != null && disk.copy.from() != null && begin.compareTo(disk.copy.from()) < 0;
            requireSame("copy's begin", disk.copy.from(), keepsMore ? disk.copy.from() : begin);
        });
        return disk.copy.from();
    }

    @Override
    public Position copiedUpTo() {
        onFiles(log -> requireSame("copy's end", disk.copy.upTo(), log.copiedUpTo()));
        return disk.copy.upTo();
    }

    @Override
    public void copy(LogRange range) {
        use();
        inMain(log -> log.copy(range));
        catchUp(range, () -> disk.copy.append(range));
    }

    @Override
    public void stage(ViewRecord value, LogRange range, boolean whole) {
        step(() -> {
            inMain(log -> log.stage(value, range, whole));
            catchUp(range, () -> disk.copy.stage(value, range, whole));
        });
    }

    private void catchUp(LogRange range, Runnable write) {
        Volume volume = process.machine().volume();
        if (!range.slots().isEmpty()) {
            volume.beforeCatchUp(range.bytes());
        }
        write.run();
        volume.written();
    }

    @Override
    public long fileBytes() {
        return process.machine().volume().logFileBytes();
    }

    @Override
    public long reusableBytes() {
        return fileBytes() - disk.bytes();
    }

    @Override
    public List<ViewRecord> staged() {
        return List.copyOf(disk.copy.staged);
    }

    /** The real log lets go of slots with later commits: it may reach back further than the model, and never less. */
    @Override
    public boolean reachesBackTo(Position after) {
        boolean reaches = doesReachBackTo(after);
        onFiles(log -> SimulationFailure.require(!reaches || log.reachesBackTo(after),
                "server %d: the real log does not reach back to %s", process.machine().serverId(), after));
        return reaches;
    }

    private boolean doesReachBackTo(Position after) {
        if (after.index() < 0 && after.viewId() > 0) {
            return after.compareTo(disk.begins) >= 0 && disk.views.containsKey(after.viewId());
        }
        return after.equals(disk.begins)
                || after.compareTo(disk.begins) > 0 && (disk.main.containsKey(after) || disk.tail.containsKey(after));
    }

    @Override
    public LogRange read(Position after, long viewId, Trim cut, int bytesMax) {
        use();
        if (after.compareTo(disk.begins) < 0) {
            return null;
        }
        LogRange range = read(disk.order(), after, viewId, cut, bytesMax);
        onFiles(log -> requireRead(range.slots(), log.read(after, viewId, cut, bytesMax)));
        return range;
    }

    @Override
    public LogRange readCopy(Position after, long viewId, Trim cut, int bytesMax) {
        use();
        Position from = disk.copy.from();
        if (from == null || after.compareTo(from) < 0) {
            return null;
        }
        TreeMap<Position, Slot> copied = disk.copy.base();
        if (after.index() < 0 && after.viewId() > 0 ? !disk.views.containsKey(after.viewId()) : !after.equals(from) && !copied.containsKey(after)) {
            return null;
        }
        LogRange range = read(copied, after, viewId, cut, bytesMax);
        onFiles(log -> requireRead(range.slots(), log.readCopy(after, viewId, cut, bytesMax)));
        return range;
    }

    private LogRange read(NavigableMap<Position, Slot> all, Position after, long viewId, Trim cut, int bytesMax) {
        List<Slot> slots = new ArrayList<>();
        long bytes = 0;
        boolean whole = true;
        for (Map.Entry<Position, Slot> entry : all.tailMap(after, false).entrySet()) {
            Position at = entry.getKey();
            boolean isCovered = at.rank() < cut.ranks() && cut.covers(at.index(), at.rank());
            if (at.viewId() > viewId || at.viewId() == viewId && !isCovered) {
                continue;
            }
            slots.add(entry.getValue());
            bytes += entry.getValue().payload().length;
            if (bytes >= Math.max(1, bytesMax / PART_DIVISOR)) {
                whole = false;
                break;
            }
        }
        long lastView = whole ? viewId : slots.get(slots.size() - 1).position().viewId();
        return new LogRange(after, after.viewId() >= lastView ? List.of()
                : List.copyOf(disk.views.subMap(after.viewId(), false, lastView, true).values()), slots);
    }

    /** Both read as much as they like, and one slot at least. */
    private void requireRead(List<Slot> expected, LogRange range) {
        List<Slot> slots = range == null ? List.of() : range.slots();
        int both = Math.min(expected.size(), slots.size());
        requireSame("order", places(expected, both), places(slots, both));
        requireSame("having something to read", !expected.isEmpty(), !slots.isEmpty());
    }

    private static List<Position> places(List<Slot> slots, int count) {
        return slots.subList(0, count).stream().map(Slot::position).toList();
    }

    @Override
    public List<Slot> readMissing(Trim has, Trim end, int bytesMax) {
        use();
        return disk.order().tailMap(Position.beginOf(disk.installed.viewId()), false).values().stream().filter(slot -> {
            int rank = slot.position().rank();
            return !has.covers(slot.position().index(), rank) && end.covers(slot.position().index(), rank)
                    && has.lastIndex(rank) >= disk.deletedLast(rank);
        }).toList();
    }

    @Override
    public boolean deleteBelow(Position position) {
        use();
        disk.deleteBelow(position);
        onFiles(log -> log.deleteBelow(position));
        return false;
    }

    @Override
    public void putRecord(String name, byte[] value) {
        step(() -> {
            inMain(log -> log.putRecord(name, value));
            disk.records.put(name, value);
        });
    }

    @Override
    public byte[] record(String name) {
        onFiles(log -> SimulationFailure.require(Arrays.equals(disk.records.get(name), log.record(name)),
                "server %d: the real log has another record %s", process.machine().serverId(), name));
        return disk.records.get(name);
    }

    @Override
    public void close() {
        closed = true;
    }
}
