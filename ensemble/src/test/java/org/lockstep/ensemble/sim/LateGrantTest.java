package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.member.Bench;
import org.lockstep.ensemble.core.member.PlantedBug;

/** A voter that has accepted a view, and has missed the decision, grants no lease to the member that it omits. */
class LateGrantTest {
    /** Only leases pass to and from server 1. Server 2 decides a view without it, and server 3 never hears of that. */
    private static void run() {
        Bench bench = new Bench(3);
        bench.run(1000);
        bench.isolated = 0;
        bench.lostFrom = (from, message) ->
                message instanceof Message.Decided || from.serverId() == 1 && !(message instanceof Message.Lease);
        for (int i = 0; i < 500 && bench.members.get(1).status().decided().viewId() == 1; i++) {
            bench.run(10);
        }
        assertEquals(2, bench.members.get(1).status().decided().viewId());
        assertEquals(1, bench.members.get(2).status().decided().viewId());

        if (bench.reads(0)) {
            throw new SimulationFailure("server 1 may read, although a view without it is decided");
        }
    }

    @Test
    void theOmittedMemberCannotRead() {
        run();
    }

    @Tag("slow")
    @Test
    void itFindsAGrantAfterTheAcceptance() {
        PlantedCore planted = PlantedCore.with(PlantedBug.GRANTS_AFTER_ACCEPTANCE);

        assertThrows(SimulationFailure.class, () -> planted.run(LateGrantTest::run));
    }
}
