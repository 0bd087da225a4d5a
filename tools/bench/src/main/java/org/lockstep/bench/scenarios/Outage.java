package org.lockstep.bench.scenarios;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.FailoverWriter;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerProcess;

/**
 * What writers at all servers saw when one server went away.
 *
 * @param connectionsLost by the clients of the other servers
 * @param gapMillis the longest time that one of those clients waited from one acknowledged write to the next
 * @param calmGapMillis the same just before the failure
 * @param missing acknowledged writes of any client that do not exist afterwards
 * @param unanswered writes that were applied, but that the failed server never answered
 */
@NullMarked
record Outage(
        int connectionsLost, double gapMillis, double calmGapMillis, int acknowledged, int missing, int unanswered) {
    private static final int POLL_MILLIS = 20;
    private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);

    enum Kind {
        FREEZE,
        KILL,
        STOP
    }

    /**
     * Takes one server away under load and then brings it back.
     *
     * @param round must differ for each call on one ensemble
     * @param warmupMillis how long the clients write before anything is measured
     * @param marginMillis how long they are measured before the failure, and after they have recovered
     */
    static Outage measure(
            EnsembleProcesses ensemble, int victim, Kind kind, int round, int warmupMillis, int marginMillis)
            throws IOException {
        ServerProcess server = ensemble.server(victim);
        List<FailoverWriter> writers = FailoverWriter.atEachServer(ensemble, round);
        List<FailoverWriter> survivors =
                writers.stream().filter(writer -> writer.server() != victim).toList();
        double calmGapMillis;
        try {
            writers.forEach(FailoverWriter::start);
            Sleep.millis(warmupMillis);
            takeGapMillis(survivors);
            Sleep.millis(marginMillis);
            calmGapMillis = takeGapMillis(survivors);
            switch (kind) {
                case FREEZE -> server.freeze();
                case KILL -> server.kill();
                case STOP -> server.stop();
            }
            awaitWrites(survivors, ensemble);
            Sleep.millis(marginMillis);
        } finally {
            writers.forEach(FailoverWriter::stop);
        }
        InetSocketAddress survivor = ensemble.addresses().get((victim + 1) % ensemble.size());
        int missing = 0;
        int unanswered = 0;
        for (FailoverWriter writer : writers) {
            missing += writer.missing(survivor);
            unanswered += writer.server() == victim ? writer.appliedUnanswered(survivor) : 0;
        }
        if (kind == Kind.FREEZE) {
            server.thaw();
        } else {
            server.launch();
        }
        ensemble.awaitServing(ServerProcess.PATIENCE);
        return new Outage(
                survivors.stream().mapToInt(FailoverWriter::connectionsLost).sum(),
                takeGapMillis(survivors),
                calmGapMillis,
                writers.stream().mapToInt(FailoverWriter::acknowledged).sum(),
                missing,
                unanswered);
    }

    private static double takeGapMillis(List<FailoverWriter> writers) {
        return writers.stream()
                        .mapToLong(FailoverWriter::takeLongestGapNanos)
                        .max()
                        .orElse(0)
                / 1e6;
    }

    String describe() {
        return String.format(
                Locale.ROOT,
                "%d connections lost, longest gap %.0f ms (calm %.0f), %d of %d writes missing, %d applied but unanswered",
                connectionsLost,
                gapMillis,
                calmGapMillis,
                missing,
                acknowledged,
                unanswered);
    }

    /** Waits until each writer has an answer to a write that it sent after this call began. */
    private static void awaitWrites(List<FailoverWriter> survivors, EnsembleProcesses ensemble) throws IOException {
        long failedNanos = System.nanoTime();
        Sleep.Condition resumed = () -> survivors.stream().allMatch(writer -> writer.lastBegunNanos() > failedNanos);
        if (!Sleep.until(MAX_OUTAGE, POLL_MILLIS, resumed)) {
            throw new IOException(
                    "writes did not resume within a minute after a server failed:\n" + ensemble.logTails());
        }
    }
}
