package org.lockstep.replica.sim;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerList;

/** Draws the next server list of an ensemble. */
@NullMarked
final class ListDraws {
    /** So many voters can lose one disk. */
    private static final int VOTERS_MIN = 3;

    private final SplittableRandom random;
    private final int machines;

    ListDraws(SplittableRandom random, int machines) {
        this.random = random;
        this.machines = machines;
    }

    /**
     * @param memberIds the servers in the current view
     * @param byEdit whether a majority of the voters must stay listed, because only they can start with the new list
     */
    List<EnsembleServer> next(List<EnsembleServer> now, List<Integer> memberIds, boolean byEdit) {
        List<Integer> voterIds = ServerList.voterIds(now);
        while (true) {
            Map<Integer, EnsembleServer> lines = new TreeMap<>();
            now.forEach(server -> lines.put(server.id(), server));
            if (random.nextInt(3) == 0) {
                replaceAllButOne(lines, voterIds, memberIds);
            } else {
                random.ints(1 + random.nextInt(3), 1, machines + 1).forEach(id -> changeRole(lines, id));
            }
            List<EnsembleServer> next = List.copyOf(lines.values());
            List<Integer> nextVoterIds = ServerList.voterIds(next);
            long stayListed = voterIds.stream().filter(lines::containsKey).count();
            if (!next.equals(now)
                    && nextVoterIds.size() >= VOTERS_MIN
                    && !Collections.disjoint(voterIds, nextVoterIds)
                    && (!byEdit || stayListed > voterIds.size() / 2)) {
                return next;
            }
        }
    }

    private void changeRole(Map<Integer, EnsembleServer> lines, int id) {
        if (random.nextBoolean()) {
            lines.put(id, SimConfigFiles.line(id, false));
        } else {
            dropVote(lines, id);
        }
    }

    private void dropVote(Map<Integer, EnsembleServer> lines, int id) {
        if (random.nextInt(3) == 0) {
            lines.put(id, SimConfigFiles.line(id, true));
        } else {
            lines.remove(id);
        }
    }

    /** The voter that stays must hand over the data, which is hardest for one on standby. */
    private void replaceAllButOne(Map<Integer, EnsembleServer> lines, List<Integer> voterIds, List<Integer> memberIds) {
        int stays = voterIds.stream()
                .filter(id -> !memberIds.contains(id))
                .findFirst()
                .orElseGet(() -> voterIds.get(random.nextInt(voterIds.size())));
        for (int id = 1; id <= machines; id++) {
            if (!voterIds.contains(id)) {
                lines.put(id, SimConfigFiles.line(id, false));
            } else if (id != stays) {
                dropVote(lines, id);
            }
        }
    }
}
