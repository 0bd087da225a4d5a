package org.lockstep.log.sim;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.ServerDirectories;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.log.order.LogRebuild;
import org.lockstep.log.order.TailMedium;
import org.lockstep.log.sim.ExpectedLog.Promise;
import org.lockstep.log.sim.Scheduler.Step;

/**
 * One process, from its start to its crash. It recovers the real log and state and checks them. Then it uses them as a
 * server's main, log, fold, checkpoint and transfer threads do.
 */
final class StorageProcess implements TailMedium, AutoCloseable {
    private static final int MAX_CUT_INDEXES = 7;

    private final Random random;
    private final Workload workload;
    private final VolatileDisk disk;
    private final Scheduler scheduler;
    private final History history;
    private final StateThreads state;
    private final Queue<Runnable> foldTasks = new ArrayDeque<>();
    private String bootId;
    private ServerDirectories directories;
    private DataDirectory directory;
    private LmdbLog log;
    /** Each sender's last index; null while no slots may be appended, because a view is due. */
    private long[] lastIndexes;

    private int idleSteps;
    private boolean skipsViews;

    StorageProcess(Random random, Workload workload, VolatileDisk disk, Scheduler scheduler, History history) {
        this.random = random;
        this.workload = workload;
        this.disk = disk;
        this.scheduler = scheduler;
        this.history = history;
        state = new StateThreads(random, workload, disk, history);
    }

    void recover(Path dataDir, String bootId) {
        this.bootId = bootId;
        directories = new ServerDirectories(dataDir, dataDir);
        open();
    }

    /** Closes the log and the state, and opens them again as a server does, until no file is deleted meanwhile. */
    void reopen() {
        do {
            directories.beginReopening();
            closeAll(log, state, directory);
            directories.restore();
        } while (!tryOpen());
    }

    /** Whether the storage has found other data in place of its own. */
    boolean isReplaced() {
        return directories.check() != null;
    }

    private boolean tryOpen() {
        try {
            open();
            return true;
        } catch (RuntimeException e) {
            if (!directories.lacksFiles()) {
                throw e;
            }
            return false;
        }
    }

    private void open() {
        directory = directories.open(workload.options(), false, bootId);
        scheduler.shareMonitor(directory.heldFiles());
        if (history.rebuildsLog) {
            rebuildLog();
        }
        log = LmdbLog.openMember(
                directory, workload.configuredPolicy(), workload.options(), new MetricRegistry(), this);
        log.onFailure(scheduler::fail);
        Violation.require(!log.recovered().damaged(), "a crash has damaged the log");
        if (history.nextView != null && history.nextView.equals(log.installed())) {
            history.installed();
        }
        Violation.require(Objects.equals(history.view, log.installed()), "the installed view is lost");
        verifyStagedView();
        state.recover(directory);
        directories.opened();
        List<Slot> found = readLog();
        history.log.verify(found);
        verifyViews();
        verifyClosingMark();
        history.log.keepOnly(found, isLazy() ? Promise.SURVIVES_KILL : Promise.SURVIVES_POWER_LOSS);
    }

    private void rebuildLog() {
        history.deletable = history.state.position();
        history.log.forgetUpTo(history.deletable);
        try {
            Violation.require(LogRebuild.repair(directory, history.deletable, Set.of()), "the log cannot be rebuilt");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Each view must continue the one before it in the log. */
    private void verifyViews() {
        if (history.view == null || !history.view.isRestore()) {
            return;
        }
        long previous = history.deletable.viewId();
        LogRange all = log.read(history.deletable, history.view.viewId(), Trim.nothing(0), Integer.MAX_VALUE);
        for (ViewRecord view : all.views()) {
            Violation.require(
                    view.baseViewId() == previous, "view %s does not continue view %s", view.viewId(), previous);
            previous = view.viewId();
        }
        Violation.require(previous == history.view.viewId(), "the log lacks the installed view");
    }

    private void verifyClosingMark() {
        boolean isMarked = log.recovered().closedAt() != null;
        Violation.require(!isMarked || history.isClosing, "the log counts as closed, but its writer has not closed it");
        Violation.require(isMarked || !history.isClosed, "the mark of an orderly stop is lost");
        Violation.require(!isMarked || log.recovered().kept() == Kept.ALL, "a closed log does not count as whole");
    }

    /** Perhaps writes in a new view, and then stops in an orderly way, unless it crashes first. */
    void runUntilStop() {
        if (random.nextInt(3) > 0) {
            installView();
            for (int batches = random.nextInt(4); batches > 0; batches--) {
                append();
            }
        }
        scheduler.crashAt(1 + random.nextInt(12));
        stop();
    }

    void stop() {
        boolean isWriter = lastIndexes != null;
        history.isClosing |= isWriter;
        if (history.view != null) {
            log.markClosed(history.view.members().get(0));
        }
        if (isWriter) {
            history.isClosed = true;
            history.log.promise(history.log.having(Promise.SURVIVES_KILL), Promise.SURVIVES_POWER_LOSS);
        }
    }

    /** Installs views as after restarts from restored disks, and writes in them, unless it crashes first. */
    void runRestores() {
        skipViews();
        scheduler.crashAt(1 + random.nextInt(60));
        for (int views = 0; views < 2; views++) {
            installView();
            append();
        }
        scheduler.crashAt(1);
        fsyncAll(log::flushAll);
    }

    /** Makes all further views restores. */
    void skipViews() {
        skipsViews = true;
    }

    StateThreads state() {
        return state;
    }

    /** Wakes the fold thread, and does its work. */
    void fold() {
        log.checkpointSkipped();
        while (!foldTasks.isEmpty()) {
            foldTasks.remove().run();
        }
    }

    /** A view that counts as staged must have all of its base in the copy. */
    private void verifyStagedView() {
        List<ViewRecord> staged = log.recovered().staged();
        boolean hasOnlyRivals = staged.stream().allMatch(view -> view.baseViewId() > history.view.viewId());
        if (hasOnlyRivals) {
            Violation.require(!history.isStaged, "a staged view is lost");
            history.forgetNextView();
            return;
        }
        Violation.require(
                history.copiedBase != null && staged.equals(List.of(history.nextView)), "an unknown view is staged");
        ExpectedLog base = new ExpectedLog();
        base.add(history.copiedBase);
        List<Slot> found = read(after -> log.readCopy(after, Long.MAX_VALUE, Trim.nothing(0), 1 << 20));
        base.verify(found);
        Violation.require(found.size() == history.copiedBase.size(), "a staged view lacks a part of its base");
        history.isStaged = true;
    }

    private List<Slot> readLog() {
        Violation.require(log.reachesBackTo(history.deletable), "the log does not reach back to %s", history.deletable);
        return read(after -> log.read(after, Long.MAX_VALUE, Trim.nothing(0), 1 << 20));
    }

    private List<Slot> read(Function<Position, LogRange> reader) {
        Position after = history.deletable;
        List<Slot> found = new ArrayList<>();
        while (true) {
            LogRange part = reader.apply(after);
            if (part.slots().isEmpty()) {
                return found;
            }
            found.addAll(part.slots());
            after = found.get(found.size() - 1).position();
        }
    }

    void runUntilCrash() {
        scheduler.addThread(this::nextOnMainThread);
        scheduler.addThread(this::nextOnLogThread);
        scheduler.addThread(() -> foldTasks.isEmpty() ? null : new Step(foldTasks.remove(), true));
        scheduler.addThread(() -> state.nextOnCheckpointThread(lastDurable()));
        scheduler.addThread(() -> state.nextOnTransferThread(lastDurable()));
        scheduler.runUntilCrash();
    }

    private boolean isLazy() {
        return ViewRecord.policyOf(history.view, workload.configuredPolicy()).isLazy();
    }

    // ---- main thread

    private Step nextOnMainThread() {
        if (lastIndexes == null) {
            return null;
        }
        if (idleSteps > 0) {
            idleSteps--;
            return new Step(log::checkpointSkipped, false);
        }
        int choice = random.nextInt(100);
        if (choice < 6) {
            idleSteps = random.nextInt(40);
        } else if (choice < 8) {
            lastIndexes = null;
        } else if (choice < 10) {
            disk.setFreeBytes(workload.freeBytes());
        } else if (choice < 13) {
            return new Step(() -> history.log.verify(readLog()), false);
        } else {
            return new Step(this::append, false);
        }
        return null;
    }

    private void append() {
        append(workload.batch());
    }

    void append(List<Integer> sizes) {
        List<Slot> batch = new ArrayList<>();
        for (int size : sizes) {
            int rank = random.nextInt(lastIndexes.length);
            lastIndexes[rank] += 1 + random.nextInt(2);
            byte[] payload = new byte[size];
            for (int i = 0; i < size; i += 101) {
                payload[i] = (byte) random.nextInt();
            }
            batch.add(new Slot(new Position(history.view.viewId(), lastIndexes[rank], rank), payload));
        }
        batch.sort(Comparator.comparing(Slot::position));
        history.log.add(batch);
        log.secure(batch);
        history.log.promise(batch, Promise.SURVIVES_KILL);
    }

    // ---- log thread

    private Step nextOnLogThread() {
        if (lastIndexes == null) {
            return new Step(this::installView, true);
        }
        int choice = random.nextInt(10);
        if (choice < 2) {
            return new Step(this::deleteCheckpointedSlots, false);
        }
        if (!isLazy()) {
            return new Step(this::fsync, false);
        }
        return new Step(choice < 3 ? () -> fsyncAll(log::flushAll) : this::fsyncStableSlots, true);
    }

    void fsync() {
        fsyncAll(log::sync);
    }

    private void fsyncAll(Runnable fsync) {
        List<Slot> appended = history.log.having(Promise.SURVIVES_KILL);
        fsync.run();
        history.log.promise(appended, Promise.SURVIVES_POWER_LOSS);
    }

    private void fsyncStableSlots() {
        Position end = lastStable(Promise.SURVIVES_KILL);
        if (end != null && end.viewId() == history.view.viewId()) {
            List<Slot> stable = history.log.between(Position.START, end);
            log.flush(end.viewId(), Order.of(end));
            history.log.promise(stable, Promise.SURVIVES_POWER_LOSS);
        }
    }

    private Position lastStable(Promise promise) {
        return history.log.lastStable(
                history.view.viewId(), history.view.members().size(), promise);
    }

    /** Up to here, slots may be applied. Null while there is no view. */
    Position lastDurable() {
        return lastIndexes == null ? null : lastStable(Promise.SURVIVES_POWER_LOSS);
    }

    void deleteCheckpointedSlots() {
        history.deletable = history.oldestState();
        history.log.forgetUpTo(history.deletable);
        log.deleteBelow(history.deletable);
    }

    void stageView() {
        history.nextView = nextView();
        copyAndStage(history.nextView);
    }

    void installView() {
        if (!history.isStaged) {
            history.nextView = nextView();
            if (history.view != null && random.nextInt(skipsViews ? 2 : 5) == 0) {
                copyAndStage(history.nextView);
            }
        }
        ViewRecord view = history.nextView;
        Effect.Base own = history.view == null ? Effect.Base.EMPTY : Effect.Base.LOG;
        log.install(view, view.members().get(0), history.isStaged ? Effect.Base.STAGED : own, view.trim());
        history.installed();
        lastIndexes = Trim.nothing(view.members().size()).toArray();
    }

    /** As a standby does: it copies the stable slots from a member, and stages the rest with the view. */
    private void copyAndStage(ViewRecord view) {
        List<Slot> base = history.log.baseOf(view.baseViewId(), view.trim());
        history.copiedBase = base;
        log.beginCopy(history.deletable);
        Position after = history.deletable;
        List<ViewRecord> views = List.of();
        if (after.viewId() > 0 && history.view.continues(after)) {
            // It has copied a slot that a restart then lost.
            Slot lost = new Slot(new Position(after.viewId(), Integer.MAX_VALUE, 0), new byte[1]);
            log.copy(new LogRange(after, List.of(), List.of(lost)));
            views = List.of(history.view);
        }
        if (view.isRestore() && random.nextBoolean()) {
            stageRival(view, views);
        }
        int from = 0;
        boolean staging = false;
        do {
            int to = random.nextBoolean() ? base.size() : from + random.nextInt(base.size() - from + 1);
            LogRange part = new LogRange(after, from == 0 ? views : List.of(), base.subList(from, to));
            staging |= to == base.size() || part.end().compareTo(history.applied) > 0;
            if (staging) {
                scheduler.mayCrashSoon(2);
                log.stage(view, part, to == base.size());
            } else {
                log.copy(part);
            }
            after = part.end();
            from = to;
        } while (from < base.size());
        history.isStaged = true;
    }

    /** An earlier proposal for the same view id, whose base has a slot of a view that {@code view} skips. */
    private void stageRival(ViewRecord view, List<ViewRecord> earlierViews) {
        ViewRecord skipped = successor(random.nextBoolean() ? 0 : MAX_CUT_INDEXES);
        List<ViewRecord> views = new ArrayList<>(earlierViews);
        views.add(skipped);
        List<Slot> slots = new ArrayList<>(history.log.baseOf(skipped.baseViewId(), skipped.trim()));
        slots.add(new Slot(new Position(skipped.viewId(), 0, 0), new byte[1]));
        ViewRecord rival = Workload.restore(view, view.viewId(), skipped.viewId(), Trim.of(0));
        log.stage(rival, new LogRange(history.deletable, views, slots), true);
    }

    private ViewRecord nextView() {
        ViewRecord next = successor(MAX_CUT_INDEXES);
        return skipsViews && history.view != null
                ? Workload.restore(next, next.viewId() + 2, next.baseViewId(), next.trim())
                : next;
    }

    /** The new view may cut off slots, but none that a state has applied. */
    private ViewRecord successor(int maxCutIndexes) {
        ViewRecord old = history.view;
        Trim cut = Trim.nothing(0);
        if (old != null) {
            long[] last = history.log
                    .end(old.viewId(), old.members().size(), Promise.SURVIVES_KILL)
                    .toArray();
            Position applied = history.applied;
            for (int rank = 0; rank < last.length; rank++) {
                last[rank] -= random.nextInt(2) * random.nextInt(maxCutIndexes + 1);
                last[rank] = Math.max(last[rank], applied.viewId() == old.viewId() ? applied.index() : -1);
            }
            cut = Trim.of(last);
        }
        return workload.nextView(old, cut);
    }

    // ---- what the log runs on

    @Override
    public FileChannel open(Path file) throws IOException {
        return MACHINE.open(file);
    }

    @Override
    public long usableBytes(Path logDirectory) {
        return disk.freeBytes();
    }

    @Override
    public ExecutorService newFoldThread() {
        return new AbstractExecutorService() {
            @Override
            public void execute(Runnable task) {
                foldTasks.add(task);
            }

            @Override
            public void shutdown() {
                foldTasks.clear();
            }

            @Override
            public List<Runnable> shutdownNow() {
                throw new UnsupportedOperationException();
            }

            @Override
            public boolean isShutdown() {
                return scheduler.hasCrashed();
            }

            @Override
            public boolean isTerminated() {
                return scheduler.hasCrashed();
            }

            @Override
            public boolean awaitTermination(long timeout, TimeUnit unit) {
                return true;
            }
        };
    }

    /** Frees what the kernel would free. After the crash, no file operation succeeds. */
    @Override
    public void close() {
        closeAll(log, state, directory, directories);
    }

    private void closeAll(AutoCloseable... resources) {
        for (AutoCloseable resource : resources) {
            try {
                if (resource != null) {
                    resource.close();
                }
            } catch (Scheduler.Crash e) {
                continue;
            } catch (Exception e) {
                // A crash right after a rename leaves a file that the dead process does not know as its own.
                if (!scheduler.hasCrashed() || !(e instanceof DataDirectoryException)) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }
}
