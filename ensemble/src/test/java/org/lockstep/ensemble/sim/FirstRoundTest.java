package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.Bench;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** A member that has restarted refuses the first round of the election. */
class FirstRoundTest {
    private static Bench inFirstView() {
        Bench bench = new Bench(3);
        SharedSettings newest = SharedSettings.of(SharedSettings.LEVEL_MAX, FsyncPolicy.DURABLE);
        ServerSettings settings = new ServerSettings(newest, ServerSettings.Activation.READY, Map.of());
        bench.members.forEach(member -> member.handle(new Input.Configure(settings)));
        bench.run(3000);
        return bench;
    }

    /** Server 2 promises to servers 1 and 3, which do not hear each other. It restarts before their proposals come. */
    private static void forgetPromises() {
        Bench bench = inFirstView();
        EnsembleMember first = bench.members.get(0);
        EnsembleMember third = bench.members.get(2);
        Set<Integer> proposers = new HashSet<>();
        bench.apart = Set.of(0, 2);
        bench.lostFrom = (from, message) -> message instanceof Message.RowUpdate
                || message instanceof Message.Decided
                || message instanceof Message.Feed
                || message instanceof Message.Prepare prepare
                        && (from.serverId() == 2
                                || prepare.viewId() > 2
                                || proposers.size() == 1 && from.serverId() == 3)
                || message instanceof Message.Accept && !proposers.contains(from.serverId());
        first.handle(new Input.ProcessGone(third.self()));
        third.handle(new Input.ProcessGone(first.self()));
        bench.run(700);
        bench.restart(1);
        proposers.add(1);
        bench.run(2000);
        proposers.add(3);
        bench.run(10_000);
        assertEquals(2, first.status().decided().viewId());
        ViewRecord other = third.status().decided();
        if (other.viewId() == 2 && !other.equals(first.status().decided())) {
            throw new IllegalStateException("view 1 has two successors");
        }
    }

    @Test
    void aForgottenPromiseCausesNoSecondSuccessor() {
        forgetPromises();
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void itFindsARestartedMemberThatAnswersInTheFirstRound() {
        PlantedCore planted = PlantedCore.with(PlantedBug.FIRST_ROUND_NOT_REFUSED);
        IllegalStateException failure =
                assertThrows(IllegalStateException.class, () -> planted.run(FirstRoundTest::forgetPromises));
        assertEquals("view 1 has two successors", failure.getMessage());
    }

    @Test
    void theCoordinatorBeginsTheNextRoundWithoutBackingOff() {
        Bench bench = inFirstView();
        Set<Long> rounds = new TreeSet<>();
        bench.lost = message -> {
            if (message instanceof Message.Prepare prepare) {
                rounds.add(prepare.ballot().round());
            }
            return false;
        };

        bench.stuck = 1; // so the restarted server's vote is needed
        bench.restart(2);
        bench.run(300);

        assertEquals(Set.of(1L, 3L), rounds);
    }
}
