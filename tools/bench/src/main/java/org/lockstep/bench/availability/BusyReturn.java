package org.lockstep.bench.availability;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.Clients;
import org.lockstep.bench.client.PacedClient;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/**
 * How a server came back while the other two were saturated with large writes. It stays down until they have written
 * more than Lockstep keeps of its log.
 *
 * @param seconds from its start until it was a member or follower again; a lower bound if it is not back
 * @param rateBefore writes per second with all three servers
 * @param rateMeanwhile writes per second while it came back
 * @param largestMebibytes the most disk space that any data directory took meanwhile
 */
@NullMarked
record BusyReturn(double seconds, boolean isBack, double rateBefore, double rateMeanwhile, double largestMebibytes) {
    static final int LOG_KEPT_BYTES = 256 << 20;

    private static final int VALUE_BYTES = 500_000;
    private static final int MISSED_WRITES = LOG_KEPT_BYTES / VALUE_BYTES * 5 / 4;
    private static final int WARMUP_MILLIS = 3000;
    private static final int BEFORE_MILLIS = 3000;
    private static final int SAMPLE_MILLIS = 400;
    private static final int POLL_MILLIS = 10;
    private static final Duration LIMIT = Duration.ofSeconds(35);

    static BusyReturn measure(Testbed testbed) throws IOException {
        Service service = testbed.service();
        try (Clients writers = testbed.saturate(VALUE_BYTES)) {
            writers.awaitFirstReply();
            Sleep.millis(WARMUP_MILLIS);
            testbed.requireComplete();
            Span before = new Span(writers);
            Sleep.millis(BEFORE_MILLIS);
            double rateBefore = before.rate();

            testbed.inflict(Fault.STOP, testbed.last());
            Span missed = new Span(writers);
            if (!Sleep.until(ServerProcess.PATIENCE, POLL_MILLIS, () -> missed.count() >= MISSED_WRITES)) {
                throw new IOException("the other servers did not go on without the stopped one");
            }
            AtomicLong largest = new AtomicLong();
            Span meanwhile = new Span(writers);
            testbed.revive(testbed.last());
            boolean isBack = Sleep.until(LIMIT, SAMPLE_MILLIS, () -> {
                largest.accumulateAndGet(largestKibibytes(service), Math::max);
                return testbed.isComplete();
            });
            return new BusyReturn(meanwhile.seconds(), isBack, rateBefore, meanwhile.rate(), largest.get() / 1024.0);
        }
    }

    /** Asks du, because files may be sparse. It complains about files that vanish, and still prints the sums. */
    private static long largestKibibytes(Service service) throws IOException {
        ProcessBuilder du = new ProcessBuilder("du", "-sk").redirectError(ProcessBuilder.Redirect.DISCARD);
        service.servers().forEach(server -> du.command().add(server.dataDir().toString()));
        return new String(du.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .mapToLong(line -> Long.parseLong(line.substring(0, line.indexOf('\t'))))
                .max()
                .orElseThrow(() -> new IOException("du printed no size for the data directories"));
    }

    /** The time from its creation until now. */
    private record Span(Clients writers, long startNanos, long startCount) {
        Span(Clients writers) {
            this(writers, System.nanoTime(), writers.sum(PacedClient::acknowledged));
        }

        double seconds() {
            return (System.nanoTime() - startNanos) / 1e9;
        }

        long count() {
            return writers.sum(PacedClient::acknowledged) - startCount;
        }

        double rate() {
            return count() / seconds();
        }
    }
}
