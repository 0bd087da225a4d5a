package org.lockstep.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.lockstep.replica.ThreadLoop;

/** With a handler that returns, as that of a member does which mends its state. */
class FailStopTest {
    private final ThreadLoop loop = new ThreadLoop("fail-stop", (what, cause) -> {});
    private final AtomicInteger abandoned = new AtomicInteger();

    /** Else it would go on in the middle of the slot whose request has failed. */
    @Test
    void theLoopAbandonsAtOnceThoughAnotherThreadHasFailedFirstAndLingers() throws InterruptedException {
        Semaphore inHandler = new Semaphore(0);
        Semaphore goOn = new Semaphore(0);
        FailStop stop = new FailStop(loop, (what, cause) -> {
            if (!loop.isCaller()) {
                inHandler.release();
                goOn.acquireUninterruptibly();
            }
        }, abandoned::incrementAndGet);
        Thread checkpoint = new Thread(() -> stop.onFatal("a checkpoint", null));
        checkpoint.start();
        inHandler.acquire();

        loop.runAndWait(() -> stop.onFatal("a request", null));
        int atOnce = abandoned.get();
        goOn.release();
        checkpoint.join();
        loop.runAndWait(() -> {});
        loop.end();

        assertEquals(1, atOnce);
        assertEquals(1, abandoned.get(), "and only once");
    }
}
