package org.lockstep.bench.scenarios;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerProcess;

/** One server's turn as the sick one. Lockstep has no leader; its member of rank 0 reports that mode. */
@NullMarked
record Turn(int server, boolean isLeader) {
    private static final int LEADER_NUMBER = 3;

    /** @param numbers 1 and 2 for two servers that are followers now, 3 for the leader */
    static List<Turn> of(EnsembleProcesses ensemble, List<Integer> numbers) throws IOException {
        int leader = ensemble.leader(ServerProcess.PATIENCE);
        if (leader < 0) {
            throw new IOException("no server reports the mode leader:\n" + ensemble.logTails());
        }
        List<Turn> turns = new ArrayList<>();
        for (int number : numbers) {
            boolean isLeader = number == LEADER_NUMBER;
            turns.add(new Turn(isLeader ? leader : (leader + number) % ensemble.size(), isLeader));
        }
        return turns;
    }

    String role() {
        return isLeader ? "leader" : "follower";
    }

    String describe() {
        return "server " + (server + 1) + " (" + role() + ")";
    }
}
