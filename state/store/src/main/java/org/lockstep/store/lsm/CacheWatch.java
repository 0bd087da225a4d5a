package org.lockstep.store.lsm;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether the whole state was in the page cache a moment ago, so that a busy server need not ask the kernel for
 * each request. Its thread runs only while it is asked often.
 */
@NullMarked
final class CacheWatch implements AutoCloseable {
    /** Fewer questions between two checks cost less than a check does. */
    private static final int MIN_QUESTIONS = 50;

    private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A pause is at least this many times as long as the check before it. */
    private static final int PAUSE_FACTOR = 50;

    private final BooleanSupplier check;
    private volatile boolean allInMemory;
    private volatile int questions;
    private volatile boolean closed;
    private volatile @Nullable Thread thread;

    /** @param check asks the kernel about every file */
    CacheWatch(BooleanSupplier check) {
        this.check = check;
    }

    /** False if in doubt. Only one thread may ask. */
    boolean isAllInMemory() {
        int asked = questions;
        if (asked < MIN_QUESTIONS) {
            questions = asked + 1; // a lost reset only causes one more check
        } else if (thread == null && !closed) {
            Thread started = new Thread(this::run, "lockstep-cache-watch");
            started.setDaemon(true);
            thread = started;
            started.start();
        }
        return allInMemory;
    }

    private void run() {
        do {
            questions = 0;
            long startNanos = System.nanoTime();
            allInMemory = check.getAsBoolean();
            LockSupport.parkNanos(Math.max(MIN_PAUSE_NANOS, PAUSE_FACTOR * (System.nanoTime() - startNanos)));
        } while (questions >= MIN_QUESTIONS && !closed);
        allInMemory = false;
        thread = null;
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
