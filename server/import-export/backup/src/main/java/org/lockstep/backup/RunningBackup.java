package org.lockstep.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.SnapshotSource.RefusedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.wire.IoErrors;

/** One backup of a rotation. It follows the log on its own thread, also while its successor is downloaded. */
@NullMarked
final class RunningBackup {
    private static final long RETRY_MILLIS = 1000;

    private final RotationDirectory.Entry entry;
    private final BackupWriter writer;
    private final LogSources sources;
    private final Consumer<String> log;
    private final Thread thread = new Thread(this::run, "backup-writer");

    private volatile @Nullable End end;
    private volatile boolean hasTriedToAppend;
    private final AtomicBoolean isDenied = new AtomicBoolean();

    private record End(Position position, long nanos) {}

    /** Takes over {@code writer} and {@code sources}, and closes them when it ends. */
    RunningBackup(BackupWriter writer, LogSources sources, Consumer<String> log) {
        this.entry = new RotationDirectory.Entry(writer.state(), writer.origin());
        this.writer = writer;
        this.sources = sources;
        this.log = log;
        thread.setDaemon(true);
        thread.start();
    }

    RotationDirectory.Entry entry() {
        return entry;
    }

    BackupExtent extent() {
        return writer.extent();
    }

    boolean isRunning() {
        return thread.isAlive();
    }

    boolean hasTriedToAppend() {
        return hasTriedToAppend;
    }

    /** True once, if it has ended because the servers denied access. */
    boolean takeDenial() {
        return isDenied.getAndSet(false);
    }

    /** Ends once {@code overlap} has passed, and the log is saved up to {@code position}. */
    void endAfter(Position position, Duration overlap) {
        end = new End(position, System.nanoTime() + overlap.toNanos());
    }

    void stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }

    private void run() {
        try (sources;
                writer) {
            follow();
        } catch (RefusedException e) {
            isDenied.set(e.isDenied());
            log.accept(e.isGone() ? writer.gapMessage() : entry.state() + " ends here: " + e.getMessage());
        } catch (IOException e) {
            log.accept("Cannot close the log of " + entry.state() + ": " + IoErrors.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void follow() throws RefusedException, InterruptedException {
        boolean isBlocked = false;
        while (entry.isComplete()) {
            End planned = end;
            boolean isLast = planned != null
                    && System.nanoTime() - planned.nanos() >= 0
                    && extent().position().compareTo(planned.position()) >= 0;
            try {
                hasTriedToAppend |= writer.advance(isLast);
                if (isBlocked) {
                    log.accept("The backup directory can be written again");
                }
                isBlocked = false;
            } catch (TargetException e) {
                // Otherwise the servers would keep their logs until their own disks are full.
                sources.suspend();
                hasTriedToAppend = true;
                Thread.sleep(RETRY_MILLIS);
                if (!isBlocked) {
                    log.accept("The backup is paused: " + e.getMessage());
                }
                isBlocked = true;
            }
            if (isLast) {
                return;
            }
        }
        log.accept(entry.state() + " or its order file has disappeared, so that backup ends");
    }
}
