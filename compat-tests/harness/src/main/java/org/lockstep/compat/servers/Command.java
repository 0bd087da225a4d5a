package org.lockstep.compat.servers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Short commands of the operating system. */
public final class Command {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SLOW_TIMEOUT = Duration.ofHours(1);

    private Command() {}

    /**
     * Runs a command to its end.
     *
     * @throws IOException when there is no such command, it fails, or does not end in time; with what it printed
     */
    public static void run(String... words) throws IOException {
        output(words);
    }

    /** As {@link #run}, for a command that computes much or waits for a throttled disk. */
    public static void runSlow(String... words) throws IOException {
        output(SLOW_TIMEOUT, words);
    }

    /** As {@link #run}, and returns what the command printed. */
    public static String output(String... words) throws IOException {
        return output(TIMEOUT, words);
    }

    /** As {@link #runSlow}, and returns what the command printed. */
    public static String slowOutput(String... words) throws IOException {
        return output(SLOW_TIMEOUT, words);
    }

    static String output(Duration timeout, String... words) throws IOException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        try {
            process.getOutputStream().close();
            FutureTask<byte[]> reading = new FutureTask<>(process.getInputStream()::readAllBytes);
            Thread reader = new Thread(reading, "command-output");
            reader.setDaemon(true);
            reader.start();
            String printed = new String(reading.get(timeout.toNanos(), TimeUnit.NANOSECONDS), StandardCharsets.UTF_8).strip();
            if (!process.waitFor(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new TimeoutException();
            }
            if (process.exitValue() != 0) {
                throw new IOException(List.of(words) + " failed: " + printed);
            }
            return printed;
        } catch (TimeoutException e) {
            throw new IOException(List.of(words) + " does not end", e);
        } catch (ExecutionException e) {
            throw new IOException("cannot read the output of " + List.of(words), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted in " + List.of(words), e);
        } finally {
            process.destroyForcibly();
        }
    }
}
