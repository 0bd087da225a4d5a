package org.lockstep.replica.disk;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;

/**
 * The log as the main event loop sees it: hands work to the log thread, and brings what is done back to the loop, in order, in
 * one go. A new incarnation opens the log anew, as a new process would.
 */
public final class LogSide implements LogThread.Listener {
    /** Is told on the main event loop. */
    public interface Listener {
        /** These slots are secured, and perhaps not flushed yet. Called from within {@link LogSide#secure}, or later. */
        void onSecured(List<Effect> slots);

        /** These are done, in order; of slots secured together the last of each sender is named. */
        void onLogDone(List<Effect> effects);
    }

    /** Slots that were held back go on in records of about this size. */
    private static final int TAKEN_BYTES = 1 << 20;
    private static final long BLOCKED_NANOS = 1_000_000_000;

    private final MainLoop loop;
    private final Supplier<MemberLog> opener;
    private Listener listener;
    private final FlushWatch watch;
    private final FatalHandler fatal;
    private boolean lazy;
    private final List<Slot> securing = new ArrayList<>();
    private final ArrayDeque<Effect> heldBack = new ArrayDeque<>();
    private BooleanSupplier isBehind = () -> false;
    private final Object reportLock = new Object();
    private final Runnable reportTask = this::takeReports;
    private List<Effect> reports = new ArrayList<>();
    private List<Effect> taken = new ArrayList<>();
    private MemberLog log;
    private LogThread thread;
    private GroupCommit groupCommit;
    private int unstoredLosses;
    private int unstoredViews;
    private long blockedAt = Long.MIN_VALUE;
    private volatile ExecutorService reopening;

    /**
     * @param log open; closed by {@link #close}
     * @param opener opens it again once it is closed
     * @param lazy whether slots that are secured need not be flushed
     */
    public LogSide(MainLoop loop, MemberLog log, Supplier<MemberLog> opener, boolean lazy, FlushWatch watch, FatalHandler fatal) {
        this.loop = loop;
        this.log = log;
        this.opener = opener;
        this.lazy = lazy;
        this.watch = watch;
        this.fatal = fatal;
    }

    /** Sets whether appended slots go without an fsync: as the policy of the view that the log has installed says. */
    public void setLazy(boolean value) {
        lazy = value;
    }

    /** See {@link MemberLog#hasRoomForLargeWrites}. */
    public boolean hasRoomForLargeWrites() {
        return log.hasRoomForLargeWrites();
    }

    /** See {@link MemberLog#checkpointSkipped}. */
    public void checkpointSkipped() {
        log.checkpointSkipped();
    }

    public void start() {
        log.onFailure(e -> fatal.onFatal("the log failed", e));
        thread = new LogThread("lockstep-log", loop, log, this, watch, fatal);
        groupCommit = new GroupCommit(loop::schedule, thread::lastSyncNanos, thread::add);
    }

    /**
     * To be called before any effect is handed in. No slots are taken while {@code behind} says that the heap would fill with what
     * waits for the disk. Their sender gets no acknowledgement, so its window closes; if that lasts, this server is voted out.
     */
    public void connect(Listener told, BooleanSupplier behind) {
        listener = told;
        isBehind = behind;
    }

    /**
     * Secures {@code slots}, effects of that kind, here and now, unless slots are held back; {@link Listener#onSecured} hears of
     * it. Under {@code durable} they are to be flushed, too: here as well when {@code here} says that nobody waits for this
     * thread, else on the log thread. Returns whether all is done.
     */
    public boolean secure(List<Effect> slots, boolean here) {
        if (!heldBack.isEmpty() || isBehind.getAsBoolean()) {
            heldBack.addAll(slots);
            return false;
        }
        return secureNow(slots, here);
    }

    private boolean secureNow(List<Effect> slots, boolean here) {
        for (int i = 0; i < slots.size(); i++) {
            securing.add(((Effect.Secure) slots.get(i)).slot());
        }
        long startNanos = loop.nanoTime();
        log.secure(securing);
        securing.clear();
        listener.onSecured(slots);
        watch.took(loop.nanoTime() - startNanos);
        boolean flushesHere = !lazy && here && groupCommit.isEmpty() && thread.isIdle();
        if (flushesHere) {
            watch.flushBegins();
            log.sync();
            watch.flushEnds();
        }
        long endNanos = loop.nanoTime();
        if (endNanos - startNanos > BLOCKED_NANOS && !watch.wasPausedWithin(endNanos - startNanos)) {
            blockedAt = endNanos;
        }
        if (!lazy && !flushesHere) {
            groupCommit.add(slots);
            return false;
        }
        return true;
    }

    /** When the main loop last returned from waiting over a second for the disk, by the monotonic clock. */
    public long blockedAt() {
        return blockedAt;
    }

    /** Takes what was held back, if there is room. */
    public void takeHeldBack() {
        if (!isBehind.getAsBoolean()) {
            takeAllHeldBack();
        }
    }

    private void takeAllHeldBack() {
        while (!heldBack.isEmpty()) {
            List<Effect> slots = new ArrayList<>();
            for (long bytes = 0; bytes < TAKEN_BYTES && !heldBack.isEmpty();) {
                slots.add(heldBack.poll());
                bytes += ((Effect.Secure) slots.get(slots.size() - 1)).slot().payload().length;
            }
            if (secureNow(slots, false)) {
                onDone(slots);
            }
        }
    }

    /** Hands effects to the log thread, behind all slots: a promise or an install is about those, too. */
    public void add(List<Effect> effects) {
        if (!heldBack.isEmpty() && !effects.stream().allMatch(effect -> effect instanceof Effect.Flush)) {
            takeAllHeldBack();
        }
        stopGathering();
        unstoredViews += countStores(effects);
        thread.add(effects);
    }

    /** Whether a view that this server has learned, or its vote on one, may not be on disk yet. */
    public boolean hasUnstoredView() {
        return unstoredViews > 0;
    }

    private static int countStores(List<Effect> effects) {
        int count = 0;
        for (int i = 0; i < effects.size(); i++) {
            count += effects.get(i) instanceof Effect.Store ? 1 : 0;
        }
        return count;
    }

    /** Hands the slots that wait for a {@link GroupCommit} to the log thread now. */
    public void stopGathering() {
        groupCommit.release();
    }

    public void deleteBelow(Position position) {
        thread.deleteBelow(position);
    }

    /** Runs {@code job} on the log thread, behind all that was handed in before. */
    public void execute(Consumer<MemberLog> job) {
        stopGathering();
        thread.execute(() -> job.accept(log));
    }

    /** As {@link #execute}; {@code then} runs on the main event loop. */
    public void execute(Consumer<MemberLog> job, Runnable then) {
        execute(held -> {
            job.accept(held);
            loop.execute(then);
        });
    }

    /** Stores {@code lostWrites} if it has changed. */
    public void storeLosses(LostWrites lostWrites) {
        if (lostWrites.takeChange()) {
            byte[] lost = lostWrites.encode();
            unstoredLosses++;
            execute(held -> held.putRecord(LostWrites.RECORD, lost), () -> unstoredLosses--);
        }
    }

    /** Whether checkpoints must wait for {@link #storeLosses}: after a crash, only an older state would reveal the loss again. */
    public boolean hasUnstoredLosses() {
        return unstoredLosses > 0;
    }

    /** Slots that were held back are of no use any more: this incarnation is over. */
    public void dropHeldBack() {
        heldBack.clear();
        stopGathering();
    }

    /** Ends the log thread, opens the log anew, and hands what is found to {@code then} on the main event loop. */
    public void reopen(Consumer<Recovered> then) {
        dropHeldBack();
        LogThread old = thread;
        ExecutorService opening = loop.newWorker("lockstep-reopen", false);
        reopening = opening;
        opening.execute(() -> {
            try {
                old.stop();
                log.close();
                MemberLog opened = opener.get();
                loop.execute(() -> {
                    log = opened;
                    start();
                    then.accept(opened.recovered());
                });
            } catch (Throwable e) {
                fatal.onFatal("the log could not be reopened", e);
            }
        });
        opening.shutdown();
    }

    /** Waits until the log thread has done what was handed in, and the main event loop knows. Not on the main event loop. */
    public void settle() {
        loop.await(thread::whenDone);
        loop.runAndWait(() -> {});
    }

    /** Finishes what was handed in, and closes the log; false when that failed, or had before. Not on the main event loop. */
    public boolean close() throws InterruptedException {
        if (reopening != null) {
            reopening.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
            loop.runAndWait(() -> {}); // what it had for the loop is done
        }
        boolean whole = thread.stop();
        log.close();
        return whole;
    }

    @Override
    public void onDone(List<Effect> effects) {
        boolean first;
        synchronized (reportLock) {
            first = reports.isEmpty();
            reports.addAll(effects);
        }
        if (first) {
            loop.execute(reportTask);
        }
    }

    private void takeReports() {
        synchronized (reportLock) {
            List<Effect> swapped = reports;
            reports = taken;
            taken = swapped;
        }
        try {
            groupCommit.onDone(taken);
            unstoredViews -= countStores(taken);
            listener.onLogDone(taken);
        } catch (Throwable e) {
            fatal.onFatal("the main loop failed", e);
        }
        taken.clear();
    }
}
