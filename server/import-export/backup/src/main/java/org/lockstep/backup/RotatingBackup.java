package org.lockstep.backup;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.IoErrors;

/** Runs a series of overlapping continuous backups, verifies each, and deletes the oldest. Retries all failures. */
@NullMarked
public final class RotatingBackup {
    private static final long POLL_MILLIS = 500;
    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final Duration LONGEST_RETRY = Duration.ofMinutes(1);
    /** For failures that show only after a state was saved, where quick retries would fill the disk. */
    private static final Duration SLOW_RETRY = Duration.ofMinutes(30);

    private final List<SnapshotSource> servers;
    private final long bytesPerSecond;
    private final Duration period;
    private final int keep;
    private final Consumer<String> log;
    private final Backoff starts = new Backoff();
    private final Backoff checks = new Backoff();

    private @Nullable RunningBackup current;
    private @Nullable RunningBackup previous;
    private Stage stage = Stage.UNVERIFIED;
    private boolean lastWasDamaged;
    private @Nullable String credentials;
    /** The newest backup that is not suspected of damage. */
    private volatile @Nullable RunningBackup restorable;

    /** What has been done with the current backup. */
    private enum Stage {
        UNVERIFIED,
        DAMAGED,
        VERIFIED,
        PRUNED
    }

    /** @param log receives messages for the operator, from several threads */
    public RotatingBackup(
            List<SnapshotSource> servers, long bytesPerSecond, Duration period, int keep, Consumer<String> log) {
        this.servers = List.copyOf(servers);
        this.bytesPerSecond = bytesPerSecond;
        this.period = period;
        this.keep = keep;
        this.log = log;
    }

    /** The ensemble's time of the newest restorable moment, or 0 if none is known. Any thread may call this. */
    public long restorableMillis() {
        RunningBackup backup = restorable;
        return backup == null ? 0 : backup.extent().last().timeMillis();
    }

    /**
     * Runs until the thread is interrupted.
     *
     * @throws IOException if the directory cannot be created or locked
     */
    public void run(Path path) throws IOException, InterruptedException {
        try (RotationDirectory directory = new RotationDirectory(path)) {
            try {
                checks.attempt("delete old temporary files", directory::deleteLeftovers);
                takeNewPassword();
                tryToResume(directory);
                while (true) {
                    step(directory);
                    Thread.sleep(POLL_MILLIS);
                }
            } finally {
                stop(previous);
                stop(current);
            }
        }
    }

    private static void stop(@Nullable RunningBackup backup) throws InterruptedException {
        if (backup != null) {
            backup.stop();
        }
    }

    private void step(RotationDirectory directory) throws InterruptedException {
        if (previous != null && !previous.isRunning()) {
            previous = null;
        }
        if (current != null && !current.isRunning() && current.takeDenial()) {
            postponeNextStart("the password file changes or ");
        }
        if (isStopped() && takeNewPassword()) {
            starts.postpone(Duration.ZERO);
            tryToResume(directory);
        }
        if (isStopped()) {
            tryToStartNext(directory);
        }
        RunningBackup backup = current;
        // The first segment has the digest that the state is checked against.
        if (backup == null || backup.isRunning() && !backup.hasTriedToAppend()) {
            return;
        }
        verifyAndPrune(directory, backup);
        if (backup.isRunning() && previous == null && (stage == Stage.DAMAGED || isDue(backup))) {
            tryToStartNext(directory);
        }
    }

    private boolean isStopped() {
        return current == null || !current.isRunning();
    }

    /** Whether the configured password has changed since the last call. */
    private boolean takeNewPassword() {
        String before = credentials;
        credentials = servers.get(0).configuredCredentials();
        return !Objects.equals(before, credentials);
    }

    private void tryToResume(RotationDirectory directory) throws InterruptedException {
        starts.attempt("resume the last backup, so a new one starts", () -> resume(directory));
    }

    private void tryToStartNext(RotationDirectory directory) throws InterruptedException {
        starts.attempt("start a new backup of " + servers + " yet", () -> startNext(directory));
    }

    /** Also for a backup that has ended, because its successor may need the space. */
    private void verifyAndPrune(RotationDirectory directory, RunningBackup backup) throws InterruptedException {
        if (stage == Stage.UNVERIFIED) {
            checks.attempt(
                    "verify " + backup.entry().state() + ", so no backup is deleted", () -> verify(directory, backup));
        }
        if (stage == Stage.VERIFIED && previous == null) {
            checks.attempt("delete old backups", () -> {
                directory.prune(backup.entry(), keep, period, log);
                stage = Stage.PRUNED;
            });
        }
    }

    private void postponeNextStart(String otherEvent) {
        Duration pause = shorter(period, SLOW_RETRY);
        starts.postpone(pause);
        log.accept("The next backup starts in " + pause.toSeconds() + " s, or when " + otherEvent
                + "this command is restarted");
    }

    /** Without a transaction, the new backup would be the same as this one, and have its name. */
    private boolean isDue(RunningBackup backup) {
        BackupExtent extent = backup.extent();
        return extent.hasChanges()
                && Math.abs(extent.last().timeMillis() - backup.entry().origin().startMillis()) >= period.toMillis();
    }

    private void resume(RotationDirectory directory) throws IOException {
        List<RotationDirectory.Entry> entries = directory.list().stream()
                .filter(RotationDirectory.Entry::isComplete)
                .toList();
        if (entries.isEmpty()) {
            return;
        }
        RotationDirectory.Entry newest = entries.get(entries.size() - 1);
        ResumeFile origin = newest.origin();
        BackupExtent extent = BackupExtent.read(newest.state());
        Path order = BackupFiles.orderOf(newest.state());
        try (FileChannel file = FileChannel.open(order, StandardOpenOption.WRITE)) {
            file.truncate(extent.length());
        }
        LogSources sources = new LogSources(servers, origin.reader(), log);
        BackupWriter writer = new BackupWriter(directory.path(), newest.state(), origin, extent, sources);
        log.accept("Resuming " + order + " after " + extent.last());
        sources.begin(
                origin.source() % servers.size(),
                extent.position(),
                origin.ensembleId(),
                extent.view() != null ? extent.view() : origin.view());
        switchTo(new RunningBackup(writer, sources, log));
    }

    private void startNext(RotationDirectory directory) throws IOException, InterruptedException {
        if (stage == Stage.DAMAGED) {
            stop(current); // the new files may replace its own
        }
        LogSources sources = new LogSources(servers, log);
        try {
            BackupWriter writer = SnapshotSource.fromAny(
                    servers, log, server -> BackupWriter.download(server, sources, directory, bytesPerSecond));
            log.accept(writer.startMessage());
            switchTo(new RunningBackup(writer, sources, log));
        } catch (IOException | InterruptedException | RuntimeException e) {
            sources.close();
            throw e;
        }
    }

    private void switchTo(RunningBackup next) {
        if (current != null && current.isRunning()) {
            // A restore to a time just before the new state reads this far in the old backup.
            current.endAfter(next.extent().position(), shorter(period, Duration.ofMillis(PastState.APPLY_LAG_MILLIS)));
            previous = current;
        }
        current = next;
        restorable = lastWasDamaged ? null : next;
        stage = Stage.UNVERIFIED;
    }

    private void verify(RotationDirectory directory, RunningBackup backup) throws IOException {
        BackupReport report = directory.verify(backup.entry().state());
        if (report.problem() == null) {
            restorable = backup;
            stage = Stage.VERIFIED;
            log.accept("Verified " + report.file() + ": restorable " + report.range());
        } else {
            restorable = null;
            stage = Stage.DAMAGED;
            log.accept("Verification failed, so no backup is deleted: " + report.problem());
            if (lastWasDamaged) {
                postponeNextStart("");
            }
        }
        lastWasDamaged = stage == Stage.DAMAGED;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** Logs a failure, and then skips attempts for a time that doubles with each further failure. */
    private final class Backoff {
        private Duration pause = FIRST_RETRY;
        private long notBeforeNanos = System.nanoTime();

        void attempt(String what, Task task) throws InterruptedException {
            if (System.nanoTime() - notBeforeNanos < 0) {
                return;
            }
            try {
                task.run();
                pause = FIRST_RETRY;
            } catch (IOException | RuntimeException e) { // the store reports a full scratch disk unchecked
                log.accept("Cannot " + what + ": " + (e instanceof IOException io ? IoErrors.reason(io) : e));
                postpone(pause);
                pause = shorter(pause.multipliedBy(2), shorter(period, LONGEST_RETRY));
            }
        }

        void postpone(Duration delay) {
            notBeforeNanos = System.nanoTime() + delay.toNanos();
        }
    }
}
