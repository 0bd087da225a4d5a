package org.lockstep.bench.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.lockstep.bench.support.Sleep;

/** How busy this machine's processors are (Linux), so that a comparison on a machine with other work says so. */
public final class Processors {
    private static final int IDLE_FIELD = 4;
    private static final int IO_WAIT_FIELD = 5;
    private static final int SAMPLE_MILLIS = 100;
    private static final double IDLE_BUSY_SHARE = 0.25;

    private Processors() {}

    /** The share of processor time, 0 to 1, that is not idle during the next {@code millis} milliseconds. */
    static double busyShare(int millis) throws IOException {
        long[] before = read();
        Sleep.millis(millis);
        long[] after = read();
        return 1 - (after[1] - before[1]) / (double) Math.max(1, after[0] - before[0]);
    }

    /** Waits until the machine is nearly idle, but not much longer than {@code seconds}. */
    public static void awaitIdle(double seconds) throws IOException {
        long deadlineNanos = System.nanoTime() + (long) (seconds * 1e9);
        boolean idle = false;
        while (!idle && System.nanoTime() < deadlineNanos) {
            idle = busyShare(SAMPLE_MILLIS) <= IDLE_BUSY_SHARE;
        }
    }

    /** All and idle time of all processors since boot, in ticks. */
    private static long[] read() throws IOException {
        String[] fields = Files.readAllLines(Path.of("/proc/stat")).get(0).split("\\s+");
        long all = 0;
        for (int i = 1; i < fields.length; i++) {
            all += Long.parseLong(fields[i]);
        }
        return new long[] {all, Long.parseLong(fields[IDLE_FIELD]) + Long.parseLong(fields[IO_WAIT_FIELD])};
    }
}
