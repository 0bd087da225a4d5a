package org.lockstep.server;

import io.netty.channel.DefaultEventLoop;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class PulseTest {
    /** Ends when both have been seen. */
    @Test
    void aLoopThatIsAtOneTaskForLongStandsStill() throws Exception {
        DefaultEventLoop loop = new DefaultEventLoop();
        CountDownLatch hangs = new CountDownLatch(1);
        try {
            Pulse pulse = new Pulse(loop);
            loop.execute(() -> {
                try {
                    hangs.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            while (pulse.standsStillMillis() == 0) {
                Thread.sleep(10);
            }
            hangs.countDown();
            while (pulse.standsStillMillis() > 0) {
                Thread.sleep(10);
            }
        } finally {
            hangs.countDown();
            loop.shutdownGracefully();
        }
    }
}
