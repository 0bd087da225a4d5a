package org.lockstep.bench.availability;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Sleep;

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
public record BusyReturn(
        double seconds, boolean isBack, double rateBefore, double rateMeanwhile, double largestMebibytes) {
    public static final int LOG_KEPT_BYTES = 256 << 20;

    private static final int VALUE_BYTES = 500_000;
    private static final int MISSED_WRITES = LOG_KEPT_BYTES / VALUE_BYTES * 5 / 4;
    private static final int WARMUP_MILLIS = 3000;
    private static final int BEFORE_MILLIS = 3000;
    private static final int SAMPLE_MILLIS = 400;
    private static final Duration LIMIT = Duration.ofSeconds(35);

    public static BusyReturn measure(Trio trio) throws IOException {
        try (Writers writers =
                Writers.saturating(List.of(trio.address(trio.victim()), trio.address(trio.healthy())), VALUE_BYTES)) {
            writers.awaitFirstWrite();
            Sleep.millis(WARMUP_MILLIS);
            Trio.require("all three servers take part", trio::isComplete);
            Span before = new Span(writers);
            Sleep.millis(BEFORE_MILLIS);
            double rateBefore = before.rate();

            if (!trio.terminate(trio.spare()) || !writers.awaitWrites(MISSED_WRITES)) {
                throw new IOException("the server did not stop, or the others did not go on without it");
            }
            AtomicLong largest = new AtomicLong();
            Span meanwhile = new Span(writers);
            trio.server(trio.spare()).launch();
            boolean isBack = Trio.await(LIMIT, () -> {
                largest.accumulateAndGet(largestKibibytes(trio), Math::max);
                Sleep.millis(SAMPLE_MILLIS);
                return trio.isComplete();
            });
            return new BusyReturn(meanwhile.seconds(), isBack, rateBefore, meanwhile.rate(), largest.get() / 1024.0);
        }
    }

    /** Asks du, because files may be sparse. It complains about files that vanish, and still prints the sums. */
    private static long largestKibibytes(Trio trio) throws IOException {
        ProcessBuilder du = new ProcessBuilder("du", "-sk").redirectError(ProcessBuilder.Redirect.DISCARD);
        for (int server = 0; server < Trio.SIZE; server++) {
            du.command().add(trio.server(server).dataDir().toString());
        }
        return new String(du.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .mapToLong(line -> Long.parseLong(line.substring(0, line.indexOf('\t'))))
                .max()
                .orElseThrow(() -> new IOException("du printed no size for the data directories"));
    }

    /** The time from its creation until now. */
    private record Span(Writers writers, long startNanos, long startCount) {
        Span(Writers writers) {
            this(writers, System.nanoTime(), writers.acknowledged());
        }

        double seconds() {
            return (System.nanoTime() - startNanos) / 1e9;
        }

        double rate() {
            return (writers.acknowledged() - startCount) / seconds();
        }
    }
}
