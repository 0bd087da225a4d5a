package org.lockstep.replica.catchup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.replica.ThreadLoop;
import org.lockstep.replica.disk.FlushWatch;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.FatalHandler;

/** The copy that a joiner keeps of what it follows, on the real log. */
class FollowedCopyTest {
    private static final UUID DISK = new UUID(1, 1);
    private static final ViewRecord VIEW = new ViewRecord(
            1,
            new UUID(2, 2),
            List.of(new MemberId(1, DISK, 1)),
            List.of(new Voter(1, DISK)),
            ViewRecord.Origin.BOOTSTRAP,
            null,
            Trim.nothing(0));

    @TempDir
    Path temp;

    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final FatalHandler fatal = (what, cause) -> failure.completeExceptionally(new AssertionError(what, cause));
    private final ThreadLoop loop = new ThreadLoop("copy", fatal);

    /** No checkpoint begins while the state is ahead of the copy, and a joiner that needs one would wait for ever. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlotThatIsAppliedAfterTheInstallReachesTheLog(boolean logIsBusy) throws Exception {
        try (DataDirectory directory = DataDirectory.open(temp, StorageOptions.DEFAULT)) {
            MetricRegistry metrics = new MetricRegistry();
            LmdbLog stored = LmdbLog.openMember(directory, FsyncPolicy.DURABLE, StorageOptions.DEFAULT, metrics);
            LogSide log =
                    new LogSide(loop, stored, null, false, new FlushWatch(60_000, loop::nanoTime, metrics), fatal);
            log.start();
            try {
                FollowedCopy copy =
                        new FollowedCopy(log, null, () -> Position.START, Position.START, () -> {}, 1 << 20);
                onLoop(log, () -> copy.add(VIEW));
                onLoop(log, () -> {
                    copy.add(new Slot(new Position(1, 0, 0), new byte[10]));
                    copy.flush();
                });
                onLoop(log, () -> {
                    if (logIsBusy) {
                        copy.beginAt(new Position(1, 0, 0));
                    } else {
                        assertNotNull(copy.holdForStaging());
                    }
                    copy.installed();
                    copy.add(new Slot(new Position(1, 1, 0), new byte[10]));
                    copy.flush();
                });
                onLoop(log, () -> {}); // the first callback may start more work
                onLoop(log, () -> assertFalse(copy.isAhead()));
            } finally {
                log.close();
                loop.end();
            }
        }
    }

    /** Runs {@code task} on the loop, and waits for the work that it has given the log. */
    private void onLoop(LogSide log, Runnable task) throws Exception {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> {
            task.run();
            log.execute(held -> {}, () -> done.complete(null));
        });
        CompletableFuture.anyOf(done, failure).get(60, TimeUnit.SECONDS);
    }
}
