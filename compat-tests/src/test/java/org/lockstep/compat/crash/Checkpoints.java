package org.lockstep.compat.crash;

import java.io.IOException;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerProcess;

/** What a server tells of the checkpoints of its state. */
final class Checkpoints {
    private Checkpoints() {}

    /** How many have ended since its start. */
    static long countOf(ServerProcess server) throws IOException {
        return FourLetterWord.ask(server.host(), server.port(), "mntr", 30_000).lines()
                .filter(line -> line.startsWith("zk_cnt_state_checkpoint_us\t")).mapToLong(line -> Long.parseLong(line.split("\t")[1]))
                .findFirst().orElseThrow();
    }
}
