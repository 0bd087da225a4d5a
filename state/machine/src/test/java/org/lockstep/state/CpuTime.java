package org.lockstep.state;

import static org.junit.jupiter.api.Assertions.fail;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.function.Executable;

/** What something costs, by the time that a processor works on it: on a busy machine it only takes longer. */
public final class CpuTime {
    private static final int LOOK_MILLIS = 20;

    private CpuTime() {}

    /** Runs {@code task} on a thread of its own, and fails with what that does once it has used more than {@code seconds}. */
    public static void assertWithin(int seconds, Executable task) throws Exception {
        FutureTask<Void> run = new FutureTask<>(() -> {
            try {
                task.execute();
            } catch (Error | Exception e) {
                throw e;
            } catch (Throwable e) {
                throw new IllegalStateException(e);
            }
            return null;
        });
        Thread thread = new Thread(run, "measured");
        thread.setDaemon(true);
        thread.start();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        while (thread.isAlive()) {
            thread.join(LOOK_MILLIS);
            if (threads.getThreadCpuTime(thread.threadId()) > TimeUnit.SECONDS.toNanos(seconds)) {
                fail("after " + seconds + " s of a processor's time it is still at " + Arrays.toString(thread.getStackTrace()));
            }
        }
        run.get();
    }
}
