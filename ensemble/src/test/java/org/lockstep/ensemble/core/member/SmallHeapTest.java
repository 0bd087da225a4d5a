package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.fsync.FsyncPolicy;

/** Voters whose heap is too small for ClickHouse Keeper's extensions. */
class SmallHeapTest {
    private final Bench bench =
            new Bench(id -> EnsembleOptions.of(Bench.ids(3), FsyncPolicy.DURABLE, new UUID(9, 9)), 3);

    private enum Wish {
        ON,
        OFF,
        SMALL_HEAP
    }

    @Test
    void onlyAMajorityOfThemTurnsTheExtensionsOff() {
        assertTrue(areOnWith(Wish.ON, Wish.ON, Wish.ON));
        assertTrue(areOnWith(Wish.SMALL_HEAP, Wish.ON, Wish.ON));
        assertFalse(areOnWith(Wish.SMALL_HEAP, Wish.SMALL_HEAP, Wish.ON));
        assertFalse(areOnWith(Wish.SMALL_HEAP, Wish.ON, Wish.ON), "turning them on takes all voters");
    }

    @Test
    void oneVoterCanStillAskForThat() {
        assertTrue(areOnWith(Wish.ON, Wish.ON, Wish.ON));
        assertFalse(areOnWith(Wish.SMALL_HEAP, Wish.OFF, Wish.ON));
    }

    private boolean areOnWith(Wish... wishes) {
        for (int i = 0; i < wishes.length; i++) {
            SharedSettings wanted = SharedSettings.of(SharedSettings.LEVEL_MAX, FsyncPolicy.DURABLE)
                    .withLevel3Settings(0, wishes[i] == Wish.ON);
            var details = Map.of(ServerSettings.LACKS_HEAP_FOR_KEEPER, Boolean.toString(wishes[i] == Wish.SMALL_HEAP));
            bench.members
                    .get(i)
                    .handle(new Input.Configure(new ServerSettings(wanted, ServerSettings.Activation.READY, details)));
        }
        bench.run(5000);
        return bench.members.get(0).status().view().settings().keeperExtensions();
    }
}
