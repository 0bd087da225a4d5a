package org.lockstep.compat.soak;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.zookeeper.ZKUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.consistency.ConsistencyRun;

/**
 * An hour of faults on three servers that run as shipped. It needs root, {@code ip} and the packaged jars, so run it
 * with {@code mvn verify}. System properties: {@code soak.minutes} (60) and {@code soak.seed} (random).
 *
 * <p>The soak runs in rounds of a few faults. Each round has a {@link ConsistencyRun} of its own, which is judged and
 * then deleted, so that neither the history nor the tree grows. The {@link Applications} and the {@link Backup} last
 * through all rounds. Resources are measured between rounds, when the servers always have the same to do.
 */
@Tag("slow")
@Tag("root")
@Tag("release")
class SoakTest {
    private static final Duration DURATION = Duration.ofMinutes(Integer.getInteger("soak.minutes", 60));
    private static final long SEED = Long.getLong("soak.seed", new Random().nextInt(1_000_000));
    /** A shorter run is still warming up when it ends, so its resources are only printed. */
    private static final Duration LEVEL_OFF_DURATION = Duration.ofMinutes(40);
    /** For one round or the restores, and the most that the run is extended for kinds of fault that are missing. */
    private static final Duration LIMIT = Duration.ofMinutes(15);

    private static final long CALM_MILLIS = Math.min(20_000, DURATION.toMillis() / 180);
    private static final int FAULTS_PER_ROUND = 3;
    private static final int CLIENT_PAUSE_MILLIS = 500;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Map<String, Long> totals = new LinkedHashMap<>();
    private final Applications applications = new Applications();
    private Ensemble ensemble;
    private Backup backup;
    private Faults faults;
    private Usage usage;

    @BeforeEach
    void prepare() throws IOException {
        System.out.println("Soak with -Dsoak.seed=" + SEED + ". A failure leaves the logs in " + directory);
        ensemble = new Ensemble(directory);
        faults = new Faults(ensemble, SEED);
        usage = new Usage(ensemble);
        backup = new Backup(ensemble, directory);
    }

    @AfterEach
    void summarize() {
        if (backup == null) {
            return;
        }
        try {
            System.out.println("Summary of the soak with -Dsoak.seed=" + SEED);
            for (Map<?, ?> counts : List.of(faults.done(), totals, applications.steps())) {
                counts.forEach((name, count) -> System.out.printf("%-24s %9s%n", name, count));
            }
            usage.print();
            System.out.println();
            applications.close();
        } finally {
            backup.close();
            ensemble.close();
        }
    }

    @Test
    void faultsLeaveNoTrace() throws Exception {
        ensemble.start();
        backup.start();
        assertTimeoutPreemptively(LIMIT, () -> applications.connect(ensemble, SEED));
        long began = System.nanoTime();
        boolean isOver = false;
        for (int round = 0; !isOver; round++) {
            long seed = SEED + round;
            assertTimeoutPreemptively(LIMIT, () -> runRound(seed));
            Duration elapsed = Duration.ofNanos(System.nanoTime() - began);
            isOver = elapsed.compareTo(faults.missing().isEmpty() ? DURATION : DURATION.plus(LIMIT)) >= 0;
            if (isOver || backup.moments() == 0 && elapsed.compareTo(DURATION.dividedBy(2)) >= 0) {
                backup.markMoment();
            }
            deleteRound();
            usage.measure();
            totals.put("seconds", elapsed.toSeconds());
            totals.put("views", ensemble.awaitWhole());
        }
        List<String> errors = new ArrayList<>();
        for (Server server : ensemble.servers()) {
            errors.addAll(server.errors());
        }
        boolean isLong = DURATION.compareTo(LEVEL_OFF_DURATION) >= 0;
        assertAll(
                () -> assertEquals(Set.of(), faults.missing(), "faults that never took effect"),
                () -> assertEquals(List.of(), errors, "errors in the servers' logs"),
                () -> assertEquals(List.of(), isLong ? usage.leaks() : List.of(), "resources that do not level off"),
                () -> assertTimeoutPreemptively(LIMIT, backup::checkRestores));
    }

    private void runRound(long seed) throws Exception {
        try (ConsistencyRun run = new ConsistencyRun(ensemble.addresses(), seed, CLIENT_PAUSE_MILLIS)) {
            run.start();
            applications.resume();
            for (int i = 0; i < FAULTS_PER_ROUND; i++) {
                Thread.sleep(CALM_MILLIS);
                long writes = run.writes();
                faults.injectNext();
                run.awaitProgress();
                applications.awaitProgress();
                Await.until("the recorded clients write", () -> run.writes() > writes && run.fencedWrites() > 0);
                backup.assertRunning();
            }
            run.stop();
            applications.stopAndCheck();
            totals.merge("recorded requests", run.requests(), Long::sum);
            totals.merge("  acknowledged writes", run.writes(), Long::sum);
            totals.merge("  under the lock", run.fencedWrites(), Long::sum);
            assertEquals(List.of(), run.judge(true));
        }
    }

    private void deleteRound() throws Exception {
        for (String root : ConsistencyRun.ROOTS) {
            Await.until(
                    root + " is deleted",
                    () -> ensemble.ask(
                            client -> client.exists(root, false) == null || ZKUtil.deleteRecursive(client, root, 100)));
        }
    }
}
