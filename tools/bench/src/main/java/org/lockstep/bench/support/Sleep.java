package org.lockstep.bench.support;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Sleeps, and reports an interrupt like any other failure of a measurement. */
@NullMarked
public final class Sleep {
    public interface Condition {
        boolean holds() throws IOException;
    }

    public interface Attempt<T> {
        T run() throws IOException;
    }

    private Sleep() {}

    /** Repeats the attempt until it succeeds. After the limit, it fails with this message and the last cause. */
    public static <T> T retry(Duration limit, int pauseMillis, String failure, Attempt<T> attempt) throws IOException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                return attempt.run();
            } catch (IOException e) {
                if (System.nanoTime() - startNanos > limit.toNanos()) {
                    throw new IOException(failure + ": " + e, e);
                }
            }
            millis(pauseMillis);
        }
    }

    /** Polls the condition until it holds. Returns false if it does not within the limit. */
    public static boolean until(Duration limit, int pollMillis, Condition condition) throws IOException {
        long startNanos = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - startNanos > limit.toNanos()) {
                return false;
            }
            millis(pollMillis);
        }
        return true;
    }

    public static void millis(int millis) throws IOException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
