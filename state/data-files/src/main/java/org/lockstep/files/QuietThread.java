package org.lockstep.files;

import java.io.IOException;
import org.lockstep.metrics.OptionalFacility;

/**
 * Makes a thread stand back behind the others of the process: work in the background must not take the processor from those that
 * clients wait for. Java's own priorities are without effect on Linux.
 */
public final class QuietThread {
    static final int NICE = 10;
    private static final int NICE_MAX = 19;

    private QuietThread() {}

    /** Lowers the calling thread for the rest of its life. Where that cannot be done it stays as it is. */
    public static void lowerCaller() {
        lowerCaller(System.getProperty("os.name"));
    }

    static void lowerCaller(String osName) {
        if (!osName.equals("Linux")) {
            return; // elsewhere nice(2) lowers the whole process
        }
        if (!OptionalFacility.PRIORITY.hasFailed() && !OptionalFacility.PRIORITY.attempt(QuietThread::tryLower).orElse(false)) {
            OptionalFacility.PRIORITY.reportFailure("the thread's priority has not changed");
        }
    }

    /** Compares two results, because -1 is both an error and a valid priority. */
    private static boolean tryLower() throws IOException {
        int before = LibC.nice(0);
        return before == NICE_MAX || LibC.nice(NICE) > before;
    }
}
