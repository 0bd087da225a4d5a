package org.lockstep.log.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.lockstep.replica.sim.Fiber;

/**
 * Runs the threads of one process, one at a time. The seed decides at every file operation whether another thread goes
 * on, and when the process crashes.
 */
final class Scheduler {
    /** Unwinds the threads of a crashed process. */
    static final class Crash extends RuntimeException {
        Crash() {
            super("the process has crashed", null, false, false);
        }
    }

    /** @param locksLog whether the step holds the monitor of the log's database, for which no other may then wait */
    record Step(Runnable work, boolean locksLog) {}

    private static final class SimulatedThread {
        final Supplier<Step> nextStep;
        final int speed;
        Step step;
        Fiber fiber;

        SimulatedThread(Supplier<Step> nextStep, int speed) {
            this.nextStep = nextStep;
            this.speed = speed;
        }
    }

    private final Random random;
    private final List<SimulatedThread> threads = new ArrayList<>();
    private double switchProbability;
    private long pointsUntilCrash = Long.MAX_VALUE;
    private long pointsUntilInterruption;
    private Runnable interruption;
    private boolean aims;
    private RuntimeException failure;
    private Object monitor = new Object();
    private boolean isMonitorHeldByPausedThread;

    Scheduler(Random random) {
        this.random = random;
    }

    /**
     * Begins a process that crashes at this crash point.
     *
     * @param aimed whether {@link #mayCrashSoon} has any effect
     */
    void reset(long crashPoint, boolean aimed) {
        aims = aimed;
        pointsUntilInterruption = 0;
        threads.clear();
        failure = null;
        isMonitorHeldByPausedThread = false;
        switchProbability = random.nextDouble();
        crashAt(crashPoint);
    }

    void crashAt(long crashPoint) {
        pointsUntilCrash = crashPoint;
    }

    /** Runs {@code event} at this crash point, on the thread that reaches it. */
    void interruptAt(long crashPoint, Runnable event) {
        pointsUntilInterruption = crashPoint;
        interruption = event;
    }

    /** One time in {@code odds}, moves the crash to one of the next few points. */
    void mayCrashSoon(int odds) {
        if (aims && random.nextInt(odds) == 0) {
            pointsUntilCrash = Math.min(pointsUntilCrash, 1 + random.nextInt(3));
        }
    }

    /** Adds a thread, whose speed is up to 32 times that of another. {@code nextStep} returns null while it is idle. */
    void addThread(Supplier<Step> nextStep) {
        threads.add(new SimulatedThread(nextStep, 1 << random.nextInt(6)));
    }

    /** A thread has failed, which ends the process. */
    void fail(RuntimeException e) {
        if (!hasCrashed()) {
            failure = e;
            pointsUntilCrash = 0;
        }
    }

    boolean hasCrashed() {
        return pointsUntilCrash <= 0;
    }

    /** What ended the process; null if it crashed as planned. */
    RuntimeException failure() {
        return failure;
    }

    /** Only a script's event can happen here. Seeds neither crash nor switch threads. */
    void interruptionPoint() {
        if (!hasCrashed() && --pointsUntilInterruption == 0) {
            interruption.run();
        }
    }

    void crashPoint() {
        interruptionPoint();
        Fiber fiber = Fiber.current();
        if (fiber != null && !hasCrashed() && random.nextDouble() < switchProbability) {
            pause(fiber);
        }
        if (--pointsUntilCrash <= 0) {
            throw new Crash();
        }
    }

    private void pause(Fiber fiber) {
        boolean holdsMonitor = Thread.holdsLock(monitor);
        isMonitorHeldByPausedThread |= holdsMonitor;
        fiber.await(() -> true);
        isMonitorHeldByPausedThread &= !holdsMonitor;
    }

    /** Any step may hold this monitor at a crash point. It must call {@link #awaitMonitor} before it enters. */
    void shareMonitor(Object shared) {
        monitor = shared;
    }

    /** Lets the others run until the shared monitor is free. Blocking on it would stop its owner too. */
    void awaitMonitor() {
        while (isMonitorHeldByPausedThread) {
            if (hasCrashed()) {
                throw new Crash();
            }
            pause(Fiber.current());
        }
    }

    /** Returns when all threads have ended. */
    void runUntilCrash() {
        while (--pointsUntilCrash > 0) {
            advance(pick());
        }
        for (SimulatedThread thread : threads) {
            if (thread.fiber != null) {
                thread.fiber.resume();
            }
        }
    }

    private SimulatedThread pick() {
        int ticket =
                random.nextInt(threads.stream().mapToInt(thread -> thread.speed).sum());
        for (SimulatedThread thread : threads) {
            ticket -= thread.speed;
            if (ticket < 0) {
                return thread;
            }
        }
        throw new AssertionError();
    }

    private void advance(SimulatedThread thread) {
        if (thread.fiber != null) {
            thread.fiber.resume();
        } else {
            thread.step = thread.step != null ? thread.step : thread.nextStep.get();
            if (thread.step == null || thread.step.locksLog && isLogLocked()) {
                return;
            }
            thread.fiber = new Fiber(() -> run(thread.step));
            thread.fiber.start();
        }
        if (thread.fiber.isOver()) {
            thread.fiber = null;
            thread.step = null;
        }
    }

    private boolean isLogLocked() {
        return threads.stream().anyMatch(thread -> thread.fiber != null && thread.step.locksLog);
    }

    private void run(Step step) {
        try {
            step.work.run();
        } catch (RuntimeException e) {
            fail(e);
        }
    }
}
