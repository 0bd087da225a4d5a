package org.lockstep.replica.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;

/**
 * The log thread: everything that waits for the medium on the log's side, done in the order in which it was asked. All slots
 * that have come while the last flush was under way share the next one.
 *
 * <p>Work is handed in from the main event loop; the {@link Listener} is told on the log thread.
 */
final class LogThread {
    /** Hears what the log thread has done. */
    interface Listener {
        /** Done, in order; of slots flushed together only the last of each sender is named. Called on the log thread. */
        void onDone(List<Effect> effects);
    }

    private static final String PROBE_RECORD = "probe";

    private final MainLoop loop;
    private final MemberLog log;
    private final Listener listener;
    private final FlushWatch watch;
    private final FatalHandler fatal;
    private final ExecutorService thread;
    private final Runnable workTask = this::workAll;
    private final Object lock = new Object();
    /** Effects and jobs, in the order in which they came. */
    private List<Object> incoming = new ArrayList<>();
    private List<Object> working = new ArrayList<>();
    private Position deleteWanted;
    private boolean busy;
    private boolean stopping;
    private volatile boolean failed;
    private volatile long lastSyncNanos;

    LogThread(String threadName, MainLoop loop, MemberLog log, Listener listener, FlushWatch watch, FatalHandler fatal) {
        this.loop = loop;
        this.log = log;
        this.listener = listener;
        this.watch = watch;
        this.fatal = fatal;
        this.thread = loop.newWorker(threadName, false);
    }

    /** Hands in effects that concern the log, behind all that were handed in before. The list stays the caller's. */
    void add(List<Effect> effects) {
        synchronized (lock) {
            incoming.addAll(effects);
            wake();
        }
    }

    /** Runs {@code job} on the log thread, behind all that was handed in before, and before all that comes after it. */
    void execute(Runnable job) {
        synchronized (lock) {
            incoming.add(job);
            wake();
        }
    }

    /** Slots up to {@code upTo} are no longer needed. */
    void deleteBelow(Position upTo) {
        synchronized (lock) {
            deleteWanted = upTo;
            wake();
        }
    }

    /** True when the log thread has nothing to do; it stays so until the caller, the only one who hands work in, changes that. */
    boolean isIdle() {
        synchronized (lock) {
            return !busy;
        }
    }

    /** How long the last fsync of slots took. */
    long lastSyncNanos() {
        return lastSyncNanos;
    }

    /** Runs {@code task} when all that was handed in is done, or has failed. */
    void whenDone(Runnable task) {
        synchronized (lock) {
            if (!stopping) {
                thread.execute(task);
                return;
            }
        }
        task.run();
    }

    /** Finishes what was handed in, then ends the thread; false when it could not, or had failed before. */
    boolean stop() throws InterruptedException {
        synchronized (lock) {
            stopping = true;
        }
        thread.shutdown();
        thread.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        return !failed;
    }

    /** After a failure the thread stays busy, and does nothing any more; nor is anything new done once it is to stop. */
    private void wake() {
        if (!busy && !stopping) {
            busy = true;
            thread.execute(workTask);
        }
    }

    private void workAll() {
        try {
            while (hasWork()) {
                work();
            }
        } catch (Throwable e) {
            failed = true;
            fatal.onFatal("the log thread failed", e);
        }
    }

    private boolean hasWork() {
        synchronized (lock) {
            busy = !incoming.isEmpty() || deleteWanted != null;
            return busy;
        }
    }

    private void work() {
        Position delete;
        synchronized (lock) {
            List<Object> swapped = incoming;
            incoming = working;
            working = swapped;
            delete = deleteWanted;
            deleteWanted = null;
        }
        for (int i = 0; i < working.size();) {
            if (working.get(i) instanceof Effect) {
                i = perform(i);
            } else {
                ((Runnable) working.get(i++)).run();
            }
        }
        working.clear();
        if (delete != null) {
            log.deleteBelow(delete); // what is left goes with the appends to come
        }
    }

    /** Does the effect at {@code first}, with the slots behind it if it is one; returns where to go on. */
    private int perform(int first) {
        watch.flushBegins();
        Effect.Log effect = (Effect.Log) working.get(first);
        write(effect);
        if (effect instanceof Effect.Secure) {
            int next = endOfSlots(first); // one fsync has covered them all
            lastSyncNanos = watch.flushEnds();
            listener.onDone(lastOfEachSender(first, next));
            return next;
        }
        watch.flushEnds();
        listener.onDone(List.of(effect));
        return first + 1;
    }

    /** Each effect ends with an fsync. */
    private void write(Effect.Log effect) {
        switch (effect) {
            case Effect.Secure _ -> log.sync(); // the main loop has appended the slot
            case Effect.Flush flush -> log.flush(flush.viewId(), flush.upTo());
            case Effect.FlushAll flush -> {
                log.flushAll();
                if (flush.isProbe()) {
                    log.putRecord(PROBE_RECORD, new byte[1]);
                }
            }
            case Effect.Store store -> log.store(store.value());
            case Effect.Install install -> log.install(install.view(), install.as(), install.base(), install.view().trim());
        }
    }

    private int endOfSlots(int first) {
        int next = first + 1;
        while (next < working.size() && working.get(next) instanceof Effect.Secure) {
            next++;
        }
        return next;
    }

    private List<Effect> lastOfEachSender(int first, int end) {
        List<Effect> last = new ArrayList<>(1);
        long seen = 0;
        for (int i = end - 1; i >= first; i--) {
            long bit = 1L << ((Effect.Secure) working.get(i)).slot().position().rank();
            if ((seen & bit) == 0) {
                seen |= bit;
                last.add((Effect) working.get(i));
            }
        }
        return last;
    }
}
