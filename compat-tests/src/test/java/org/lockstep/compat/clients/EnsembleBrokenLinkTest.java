package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.NetworkLab;
import org.lockstep.compat.servers.ServerOptions;

/**
 * One link between two of three servers is broken, and the third hears them both: clients at each of the three go on writing, no
 * session is lost, and the view does not change again and again.
 *
 * <p>{@code -Dlink.seconds=N} (6) sets how long the link is bad. While it is, the clients of all servers must come to
 * write at a similar pace. A run of 60 s or more needs an idle machine, and instead requires a write
 * in 95% of all 100 ms intervals at two servers, and in 85% at the one that leaves the view. The figures are printed.
 * {@code -Dcompat.server=apache} measures Apache ZooKeeper, of which nothing is required.
 */
@Tag("slow")
@Tag("root")
@Tag("release")
class EnsembleBrokenLinkTest {
    private static final Kind KIND = Kind.fromSystemProperty();
    private static final int SECONDS = Integer.getInteger("link.seconds", 6);
    private static final boolean IS_LONG_RUN = SECONDS >= 60;
    private static final double SHARE_MIN = 0.95;
    private static final double SHARE_MIN_PUT_OUT = 0.85;
    private static final int WINDOW_WRITES = 20;
    private static final int SESSION_MILLIS = 10_000;
    private static final int PACE_MILLIS = 30;
    private static final int VIEWS_MAX = 8;
    private static final int FLAP_SECONDS = 2;
    private static final Pattern VIEW = Pattern.compile("(?m)^View: (\\d+) \\(members ([\\d,]+)");

    @TempDir
    Path directory;

    private final List<AcknowledgedWrites> writers = new ArrayList<>();

    /** What is wrong with the link. */
    enum Trouble { CUT, ONE_WAY, FLAPPING }

    private static void settings(ServerOptions options) {
        options.heapMegabytes(128).jvmFlag("-XX:+UseSerialGC").jvmFlag("-XX:TieredStopAtLevel=1");
        options.withoutDemotions(); // every view that is counted must be due to the link
    }

    @Test
    void clientsOfAllServersGoOnWritingWhileALinkIsCut() throws Exception {
        clientsOfAllServersGoOnWriting(Trouble.CUT);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CUT")
    void clientsOfAllServersGoOnWriting(Trouble trouble) throws Exception {
        Optional<String> reason = NetworkLab.unavailableReason();
        assertTrue(reason.isEmpty(), () -> "no network namespaces: " + reason.get());
        try (EnsembleProcesses ensemble = new EnsembleProcesses(KIND, 3, Place.SEPARATE_HOSTS, directory,
                EnsembleBrokenLinkTest::settings)) {
            ensemble.start();
            if (KIND == Kind.LOCKSTEP) {
                Await.view(ensemble.server(2), "1,2,3");
            }
            long viewId = viewId(ensemble);
            for (int i = 0; i < ensemble.size(); i++) {
                writers.add(new AcknowledgedWrites(ensemble.server(i).connectString(), "/at-" + (i + 1), SESSION_MILLIS, PACE_MILLIS));
            }
            suffer(ensemble, trouble);
            List<Double> shares = writers.stream().map(AcknowledgedWrites::share).sorted().toList();
            long views = viewId(ensemble) - viewId;
            System.out.printf("broken link, %s, %s, %d s: %d views; shares %s%n", KIND, trouble, SECONDS, views, shares);
            if (KIND == Kind.LOCKSTEP) {
                assertTrue(views <= VIEWS_MAX, views + " views");
                if (IS_LONG_RUN) {
                    assertTrue(shares.get(0) >= SHARE_MIN_PUT_OUT && shares.get(1) >= SHARE_MIN,
                            "writes succeed in too few intervals: " + shares);
                }
                check(ensemble);
            }
        } finally {
            for (AcknowledgedWrites writer : writers) {
                writer.close();
            }
        }
    }

    /** The link between the first two. */
    private void suffer(EnsembleProcesses ensemble, Trouble trouble) throws Exception {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        while (System.nanoTime() < endNanos) {
            ensemble.cutLink(0, 1);
            if (trouble != Trouble.ONE_WAY) {
                ensemble.cutLink(1, 0);
            }
            TimeUnit.SECONDS.sleep(trouble == Trouble.FLAPPING ? FLAP_SECONDS : SECONDS);
            if (KIND == Kind.LOCKSTEP && !IS_LONG_RUN) {
                Await.until("a similar pace at all servers while the link is cut", this::allKeepPace);
            }
            ensemble.healLink(0, 1);
            if (trouble != Trouble.ONE_WAY) {
                ensemble.healLink(1, 0);
            }
            if (trouble == Trouble.FLAPPING) {
                TimeUnit.SECONDS.sleep(FLAP_SECONDS);
            }
        }
    }

    /** Whether each client writes at least half as often as the fastest. Unlike the shares, this holds on a machine that stalls. */
    private boolean allKeepPace() throws Exception {
        long[] before = writers.stream().mapToLong(AcknowledgedWrites::count).toArray();
        Supplier<LongSummaryStatistics> written = () -> IntStream.range(0, before.length)
                .mapToLong(i -> writers.get(i).count() - before[i]).summaryStatistics();
        Await.until("writes while the link is cut", () -> written.get().getMax() >= WINDOW_WRITES);
        LongSummaryStatistics counts = written.get();
        return 2 * counts.getMin() >= counts.getMax();
    }

    private void check(EnsembleProcesses ensemble) throws Exception {
        Await.view(ensemble.server(2), "1,2,3");
        for (AcknowledgedWrites writer : writers) {
            writer.awaitMore();
            assertEquals(List.of(), writer.missing(writer.client()));
        }
    }

    /** As the third server sees it; 0 elsewhere than at Lockstep. */
    private static long viewId(EnsembleProcesses ensemble) throws IOException {
        Matcher view = VIEW.matcher(ensemble.server(2).word("srvr"));
        return view.find() ? Long.parseLong(view.group(1)) : 0;
    }
}
