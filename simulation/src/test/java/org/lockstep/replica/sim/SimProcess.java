package org.lockstep.replica.sim;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.Turn;

/** A process: its main loop, its clock and its workers. It can stand still, and die at any moment. */
final class SimProcess implements MainLoop {
    /** What one look at the clock costs: time passes while the loop works, else it would never be late. */
    private static final long LOOK_NANOS = 300;
    private static final long SLOW_NANOS = 12 * World.MILLI;
    /** A little below the server's own limit, because the loop's clock runs ahead of the world's. */
    private static final long LONG_FETCH_NANOS = 1800 * World.MILLI;

    private final World world;
    private final Machine machine;
    private final FatalHandler fatal;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final ArrayDeque<Long> fetchStarts = new ArrayDeque<>();
    private final HeapBuffers buffers = new HeapBuffers();
    private boolean hadLongFetch;
    private boolean awake;
    private boolean running;
    private long spentNanos;
    private long stepNanos;
    private long freeAt;
    private long standsStillUntil;
    private boolean dead;

    /** @param fatal hears what a task of the loop throws */
    SimProcess(World world, Machine machine, FatalHandler fatal) {
        this.world = world;
        this.machine = machine;
        this.fatal = fatal;
    }

    /** What its client connections allocate from. */
    HeapBuffers buffers() {
        return buffers;
    }

    boolean isDead() {
        return dead;
    }

    /** Nothing more is done; who is at work is stopped when it next touches anything outside. */
    void kill() {
        dead = true;
        tasks.clear();
    }

    /** Ends what goes on if the process is dead. */
    void requireAlive() {
        if (dead) {
            throw new Killed();
        }
    }

    /** As by SIGSTOP. */
    void standStill(long nanos) {
        standsStillUntil = Math.max(standsStillUntil, world.now() + nanos);
    }

    /** Whether the main loop would answer a probe promptly. */
    boolean isResponsive() {
        return !dead && Math.max(standsStillUntil, freeAt) < world.now() + 100 * World.MILLI;
    }

    long standsStillUntil() {
        return standsStillUntil;
    }

    Machine machine() {
        return machine;
    }

    /** Whoever is on the loop now takes so long. */
    void spend(long nanos) {
        spentNanos += nanos;
    }

    @Override
    public void execute(Runnable task) {
        if (!dead) {
            tasks.add(task);
            wake();
        }
    }

    private void wake() {
        if (!awake && !tasks.isEmpty()) {
            awake = true;
            world.at(Math.max(Math.max(world.now() + 1000, freeAt), standsStillUntil), this::round);
        }
    }

    /** One round of the loop: the tasks that were there when it began. */
    private void round() {
        awake = false;
        // Before freeAt, the loop's clock would run backwards.
        if (dead || world.now() < Math.max(standsStillUntil, freeAt)) {
            wake();
            return;
        }
        spentNanos = 0;
        running = true;
        for (int left = tasks.size(); left > 0 && !dead; left--) {
            run(tasks.poll());
        }
        running = false;
        freeAt = world.now() + spentNanos;
        spentNanos = 0;
        wake();
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (Killed e) {
            return;
        } catch (SimulationFailure e) {
            throw e;
        } catch (Throwable e) {
            if (!dead) {
                fatal.onFatal("the event loop failed", e);
            }
        }
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        world.after(delayMillis * World.MILLI, () -> execute(task));
    }

    @Override
    public Runnable repeat(Runnable task, long pauseMillis) {
        boolean[] over = new boolean[1];
        world.after(pauseMillis * World.MILLI, () -> again(task, pauseMillis, over));
        return () -> over[0] = true;
    }

    private void again(Runnable task, long pauseMillis, boolean[] over) {
        execute(() -> {
            if (!over[0]) {
                world.after(pauseMillis * World.MILLI, () -> again(task, pauseMillis, over));
                task.run();
            }
        });
    }

    @Override
    public void await(Consumer<Runnable> begin) {
        if (running) {
            throw new SimulationFailure("the loop waits for itself");
        }
        boolean[] over = new boolean[1];
        begin.accept(() -> over[0] = true);
        world.await(() -> over[0] || dead, "what server " + machine.serverId() + " waits for");
        requireAlive();
    }

    /** From now on, long work yields after every step, which takes this long. 0 ends that. */
    void setStepNanos(long nanos) {
        stepNanos = nanos;
    }

    /** They end anywhere, and take long enough for something to come meanwhile. */
    @Override
    public Supplier<Turn> newTurns() {
        return () -> steps -> {
            if (stepNanos > 0) {
                spend(steps > 0 ? stepNanos : 0);
                return steps > 0;
            }
            boolean over = machine.hasLongRequests() && world.oneIn(steps > 0 ? 3 : 20);
            spend(over ? world.some(World.MILLI) : 0);
            return over;
        };
    }

    @Override
    public boolean isCaller() {
        return running;
    }

    @Override
    public boolean isEnding() {
        return dead;
    }

    @Override
    public ExecutorService newWorker(String threadName, boolean inBackground) {
        boolean mayWait = threadName.equals("lockstep-reopen") || machine.disk().files != null && threadName.equals("lockstep-log");
        return new SimWorker(world, this, mayWait, inBackground ? machine::checkpointNanos : machine::diskNanos, fatal);
    }

    @Override
    public Executor newReaders(String threadName, int threads) {
        return task -> {
            Long start = world.now();
            fetchStarts.add(start);
            new SimWorker(world, this, false, machine::fetchNanos, fatal).execute(() -> {
                task.run();
                execute(() -> {
                    hadLongFetch = hasHadLongFetch();
                    fetchStarts.remove(start);
                });
            });
        };
    }

    /** Whether this process has had a reason to read the disk on its main loop. */
    boolean hasHadLongFetch() {
        return hadLongFetch || !fetchStarts.isEmpty() && world.now() - fetchStarts.peek() >= LONG_FETCH_NANOS;
    }

    @Override
    public long nanoTime() {
        if (running) {
            spentNanos += machine.isSlow() && world.oneIn(40) ? world.random().nextLong(SLOW_NANOS) : LOOK_NANOS;
        }
        return world.now() + spentNanos + machine.clockNanos();
    }

    @Override
    public long timeMillis() {
        return WallClocks.EPOCH_MILLIS + (world.now() + spentNanos + machine.wallNanos()) / World.MILLI;
    }
}
