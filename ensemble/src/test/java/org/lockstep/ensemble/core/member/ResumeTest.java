package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Message;

class ResumeTest {
    /**
     * Servers ask with every heartbeat until they are answered. A copy for each answer would fill the sender's memory.
     */
    @Test
    void aSlowNewConnectionGetsEachLostSlotOnce() {
        Bench bench = new Bench(2);
        bench.run(1000);
        bench.lost = Message.Data.class::isInstance;
        bench.submit(0, 7);
        bench.settle();

        bench.lost = message -> false;
        bench.effects.clear();
        bench.connect(0, 1);
        for (int i = 0; i < 3; i++) {
            bench.tick(60);
        }
        bench.settle();

        assertEquals(List.of(7), bench.values(1));
        long copies = bench.effects.stream()
                .filter(effect -> effect instanceof Effect.Send send && send.message() instanceof Message.Data)
                .count();
        assertEquals(1, copies);
    }
}
