package org.lockstep.log.order;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.DataFiles;
import org.lockstep.files.HeldFiles;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log over LMDB. The main log is one environment, every commit of which is flushed ({@link DiskLog}), with two tables of
 * slots: one holds the order, the other, at a process that follows the ensemble from outside, the copy. What is secured goes to
 * two plain files first, the {@link Tail}, and from there to the main log many slots at a time ({@link UnfoldedSlots}).
 *
 * <p><b>Threads.</b> {@link #secure} may run on one thread while all else that writes runs on another: the first only enters the
 * tail, the others only the main log, and slots pass between them in the heap. What reads is for any thread.
 * {@link #close} comes after all of them have ended.
 *
 * <p>A log in which no view is installed takes slots of any view, in the order of views: that of a server alone, which names its
 * views in a record of its own.
 */
public final class LmdbLog implements MemberLog {
    private static final Logger LOG = LoggerFactory.getLogger(LmdbLog.class);
    private static final Comparator<Slot> BY_PLACE = Comparator.comparing(Slot::position);

    private final FsyncPolicy configured;
    private final DataFiles directory;
    private final HeldFiles heldFiles;
    private final StorageOptions options;
    private final String bootId;
    private final DiskLog disk;
    private final LogMetrics metrics;
    private final LogCopy copy;
    private final Segments segments;
    private final UnfoldedSlots unfolded;
    private final OrderReader reader;
    private Recovered recovered;
    private boolean closed;
    /** Who has installed the current view, if that happened since the log was opened; else null. */
    private MemberId installedAs;

    private LmdbLog(FsyncPolicy configured, DiskLog disk, LogMetrics metrics, DataFiles directory, StorageOptions options,
            TailMedium medium) {
        this.configured = configured;
        this.directory = directory;
        this.heldFiles = directory.heldFiles();
        this.options = options;
        this.bootId = directory.bootId();
        this.disk = disk;
        this.metrics = metrics;
        this.copy = new LogCopy(disk);
        this.segments = new Segments(disk, new OpenSegments(disk, directory, medium, options.segmentBytes(), metrics),
                options.segmentBytes());
        this.unfolded = new UnfoldedSlots(ViewRecord.policyOf(disk.member().installed(), configured), disk, metrics, medium, segments);
        this.reader = new OrderReader(disk, unfolded.slots());
    }

    /**
     * Opens the log of {@code directory} and checks every slot in it. A tail left by a lazy policy is taken over when the machine
     * has not rebooted since, whatever {@code policy} is now, and discarded otherwise. If the installed view has
     * settings, their policy applies instead of {@code policy}.
     *
     * @throws DataDirectoryException when a file is missing or foreign, a page is damaged, or the disk is full
     * @throws LogDamagedException when a slot fails its checks
     */
    public static LmdbLog open(DataFiles directory, FsyncPolicy policy, StorageOptions options, MetricRegistry registry) {
        return open(directory, policy, options, registry, TailMedium.MACHINE, false);
    }

    /**
     * As {@link #open}, for a member of an ensemble: a slot that fails its checks is told by {@link Recovered#damaged}. Records
     * can be used then, and a copy be made and installed; reading the order is refused until that is done.
     */
    public static LmdbLog openMember(DataFiles directory, FsyncPolicy policy, StorageOptions options,
            MetricRegistry registry) {
        return openMember(directory, policy, options, registry, TailMedium.MACHINE);
    }

    /** As {@link #openMember}, with a medium of the caller's. */
    public static LmdbLog openMember(DataFiles directory, FsyncPolicy policy, StorageOptions options,
            MetricRegistry registry, TailMedium medium) {
        return open(directory, policy, options, registry, medium, true);
    }

    private static LmdbLog open(DataFiles directory, FsyncPolicy policy, StorageOptions options, MetricRegistry registry,
            TailMedium medium, boolean toleratesDamage) {
        LogMetrics metrics = new LogMetrics(registry, directory.ioBudget());
        DiskLog disk = DiskLog.open(directory.logFile(), directory.diskId(), options, toleratesDamage, metrics);
        LmdbLog log = new LmdbLog(policy, disk, metrics, directory, options, medium);
        try {
            if (!log.heldFiles.restorer().missing().isEmpty()) {
                Tail.requirePresent(directory); // if it could not be restored, an empty file must not hide that
            }
            log.heldFiles.holdLog(directory.logFile());
            disk.segmentFiles().holdIn(log.heldFiles);
            log.unfolded.open(directory, options, toleratesDamage);
            log.heldFiles.remember(directory.tailBootFile());
            log.recovered = log.recover();
            log.mark(log.recovered.decided());
            return log;
        } catch (IOException e) {
            log.close();
            throw directory.unusable("cannot prepare " + directory.tailFile(0), e);
        } catch (RuntimeException e) {
            log.close();
            throw e;
        }
    }

    private Recovered recover() {
        MemberRecords member = disk.member();
        ViewRecord view = member.installed();
        boolean damaged = disk.damage() != null;
        List<ViewRecord> staged = damaged ? List.of() : member.staged();
        if (view == null) {
            return new Recovered(null, null, null, Kept.ALL, damaged, Order.NONE, member.acceptor(), staged);
        }
        Trim end = endOf(view);
        Trim mark = member.closingMark(view.viewId());
        if (mark != null && !damaged && !end.reaches(mark)) {
            LOG.warn("The log in {} ends earlier than it did when this server stopped: the volume has lost data. The missing writes are "
                    + "lost, unless another server has them", directory.logFile().getParent());
        }
        return new Recovered(view, member.writer(), end, kept(view.viewId()), damaged, flushedMark(), member.acceptor(), staged)
                .withClosingMark(mark);
    }

    /** Each sender's last slot in the installed view. */
    private Trim endOf(ViewRecord view) {
        long[] lastIndexes = new long[view.members().size()];
        for (int k = 0; k < lastIndexes.length; k++) {
            lastIndexes[k] = disk.order().chain().last(view.viewId(), k);
        }
        for (Position place : unfolded.slots().tailMap(startOf(view.viewId())).keySet()) {
            lastIndexes[place.rank()] = Math.max(lastIndexes[place.rank()], place.index());
        }
        return Trim.of(lastIndexes);
    }

    private Kept kept(long viewId) {
        if (disk.member().hasLost(viewId)) {
            return Kept.STABLE;
        }
        return disk.member().isShort(viewId) || !disk.member().isOfBoot(bootId) ? Kept.FLUSHED : Kept.ALL;
    }

    private long flushedMark() {
        long viewId = disk.member().installedId();
        return Math.max(disk.order().flushedMark().in(viewId), disk.member().flushedMark(viewId));
    }

    @Override
    public Recovered recovered() {
        return recovered;
    }

    @Override
    public ViewRecord installed() {
        return disk.member().installed();
    }

    @Override
    public void secure(List<Slot> given) {
        List<Slot> slots = ofInstalledInOrder(given);
        if (slots.isEmpty()) {
            return;
        }
        slots.forEach(slot -> SlotKey.requireValid(slot.position()));
        Timer.Context timer = metrics.secure.time();
        unfolded.secure(slots);
        timer.stop();
        metrics.secured(slots);
    }

    /** The slots of the installed view by place, which fills pages best; the list itself when that is what it holds. */
    private List<Slot> ofInstalledInOrder(List<Slot> given) {
        long viewId = disk.member().installedId();
        boolean asIs = true;
        Position before = Position.START;
        for (int i = 0; i < given.size() && asIs; i++) {
            Position position = given.get(i).position();
            asIs = (viewId == 0 || position.viewId() == viewId) && (i == 0 || position.compareTo(before) > 0);
            before = position;
        }
        return asIs ? given
                : given.stream().filter(slot -> viewId == 0 || slot.position().viewId() == viewId).sorted(BY_PLACE).toList();
    }

    @Override
    public void sync() {
        if (!unfolded.policy().isLazy()) {
            unfolded.sync();
        }
    }

    @Override
    public void flush(long viewId, long upTo) {
        synchronized (disk) {
            if (!unfolded.policy().isLazy() || viewId != disk.member().installedId() || upTo == Order.NONE) {
                return;
            }
            Position end = new Position(viewId, Order.index(upTo), Order.rank(upTo));
            unfolded.foldStable(startOf(viewId), end);
            if (flushedMark() < upTo) {
                // All of it was here already: no slot tells that it is stable.
                disk.change("write a record to", disk.member().changes().flushed(end), txn -> { });
            }
        }
    }

    private static Position startOf(long viewId) {
        return new Position(viewId, -1, 0);
    }

    @Override
    public void flushAll() {
        if (unfolded.policy().isLazy()) {
            unfolded.foldAll();
        } else {
            unfolded.sync();
        }
    }

    @Override
    public void markClosed(MemberId writer) {
        synchronized (disk) {
            if (writer.equals(installedAs)) {
                flushAll();
                ViewRecord view = installed();
                disk.change("write a record to", disk.member().changes().closed(view.viewId(), endOf(view)), txn -> { });
            }
        }
    }

    /** Moves everything from the write-ahead files into the main log, under every policy. */
    void foldAll() {
        unfolded.foldAll();
    }

    @Override
    public void onFailure(Consumer<RuntimeException> listener) {
        unfolded.onFailure(listener);
    }

    @Override
    public void store(AcceptorRecord value) {
        mark(value.accepted()); // the newer view first, because the first mark decides the format of the state
        mark(value.previous());
        synchronized (disk) {
            disk.change("store a promise in", disk.member().changes().promise(value), txn -> { });
        }
    }

    @Override
    public void install(ViewRecord view, MemberId as, Effect.Base base, Trim cut) {
        mark(view);
        synchronized (disk) {
            List<Slot> secured = new ArrayList<>();
            if (base == Effect.Base.LOG) {
                if (disk.damage() != null || disk.member().installedId() != view.baseViewId()) {
                    throw new IllegalStateException("the log lacks the catch-up data for view " + view.viewId());
                }
                for (Slot slot : unfolded.slots().tailMap(startOf(view.baseViewId()), false).values()) {
                    if (cut.covers(slot.position().index(), slot.position().rank())) {
                        secured.add(slot);
                    }
                }
            }
            if (!secured.stream().allMatch(segments.open()::mayFold)) {
                unfolded.sync();
            }
            new Installation(disk, view, as, cut, bootId).run(base, secured);
            installedAs = as;
            unfolded.installed();
            try {
                unfolded.changePolicy(ViewRecord.policyOf(view, configured), directory, options);
            } catch (IOException e) {
                throw LmdbEnv.failed(directory.tailFile(0), "change the fsync policy of", e);
            }
        }
    }

    private void mark(ViewRecord view) {
        if (view != null) {
            directory.markFeatureLevel(view.featureLevel());
        }
    }

    @Override
    public void beginCopy(Position from) {
        synchronized (disk) {
            copy.begin(from);
        }
    }

    @Override
    public Position copyFrom() {
        return copy.from();
    }

    @Override
    public Position copiedUpTo() {
        return copy.upTo();
    }

    @Override
    public void copy(LogRange range) {
        range.views().forEach(this::mark);
        synchronized (disk) {
            copy.append(range);
        }
    }

    @Override
    public void stage(ViewRecord value, LogRange range, boolean whole) {
        mark(value);
        synchronized (disk) {
            copy.stage(value, range, whole);
        }
    }

    @Override
    public long fileBytes() {
        return disk.fileBytes();
    }

    @Override
    public long reusableBytes() {
        return disk.reusableBytes();
    }

    @Override
    public List<ViewRecord> staged() {
        return copy.upTo() == null ? List.of() : disk.member().staged();
    }

    @Override
    public boolean reachesBackTo(Position after) {
        return reader.reachesBackTo(after);
    }

    @Override
    public LogRange read(Position after, long viewId, Trim cut, int bytesMax) {
        return disk.keepingSegments(() -> reader.read(after, viewId, cut, bytesMax));
    }

    @Override
    public LogRange readCopy(Position after, long viewId, Trim cut, int bytesMax) {
        OrderReader copyReader = OrderReader.ofCopy(disk);
        return copy.upTo() != null && copyReader.reachesBackTo(after)
                ? disk.keepingSegments(() -> copyReader.read(after, viewId, cut, bytesMax)) : null;
    }

    @Override
    public List<Slot> readMissing(Trim has, Trim end, int bytesMax) {
        return disk.keepingSegments(() -> reader.readMissing(has, end, bytesMax));
    }

    @Override
    public boolean hasRoomForLargeWrites() {
        return segments.isInUse();
    }

    @Override
    public void checkpointSkipped() {
        unfolded.checkpointed();
    }

    /** True when opening found a tail that could not be trusted: slots that were acknowledged may be gone. */
    public boolean tailDiscarded() {
        return unfolded.discarded();
    }

    @Override
    public void putRecord(String name, byte[] value) {
        synchronized (disk) {
            disk.putRecord(name, value);
        }
    }

    @Override
    public byte[] record(String name) {
        return disk.record(name);
    }

    @Override
    public boolean deleteBelow(Position position) {
        copy.deleteBelow(position);
        boolean someAreLeft = disk.order().deleteBelow(position);
        unfolded.checkpointed();
        return someAreLeft;
    }

    /** The position of the last slot in the log; {@link Position#START} when there is none. */
    public Position last() {
        var lastUnfolded = unfolded.slots().lastEntry(); // before the look at the main log, where it may go meanwhile
        Position flushed = disk.order().last();
        return lastUnfolded == null || lastUnfolded.getKey().compareTo(flushed) < 0 ? flushed : lastUnfolded.getKey();
    }

    @Override
    public void close() {
        unfolded.close();
        disk.close();
        if (!closed) { // another instance may have opened the files since
            closed = true;
            heldFiles.restoreAndRelease(file -> file.equals(directory.logFile()) || file.getFileName().toString().startsWith("tail."));
        }
    }
}
