package org.lockstep.replica;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.digest.DigestCheck;

/** Connects the comparison of digests to a replica. The reports travel with the servers' settings. */
@NullMarked
final class DigestHost implements DigestCheck.Host {
    private static final String REPORT_KEY = "digests";

    private final Replica replica;
    private final ReplicaResources resources;
    private final IntSupplier serverId;

    DigestHost(Replica replica, ReplicaResources resources, IntSupplier serverId) {
        this.replica = replica;
        this.resources = resources;
        this.serverId = serverId;
    }

    @Override
    public int serverId() {
        return serverId.getAsInt();
    }

    @Override
    public List<Integer> memberIds() {
        ViewRecord view = replica.decided();
        return view == null
                ? List.of()
                : view.members().stream().map(MemberId::serverId).toList();
    }

    @Override
    public boolean isLive() {
        return replica.view() != null;
    }

    @Override
    public boolean isOnlyVoter() {
        ViewRecord view = replica.view();
        return view != null && view.voters().size() == 1;
    }

    @Override
    public void publish(String report) {
        replica.announce(REPORT_KEY, report);
    }

    @Override
    public Map<Integer, String> reports() {
        Set<Integer> others = new TreeSet<>(resources.otherServerIds());
        others.addAll(memberIds());
        others.remove(serverId());
        Map<Integer, String> reports = new TreeMap<>();
        for (int id : others) {
            ServerSettings settings = replica.announced(id);
            String report = settings == null ? null : settings.details().get(REPORT_KEY);
            if (report != null) {
                reports.put(id, report);
            }
        }
        return reports;
    }

    @Override
    public void checkpoint() {
        replica.checkpoint();
    }

    @Override
    public void diverged(Position at, List<Integer> fromServerIds) {
        replica.fail("the comparison of states failed", new StateDiffersException(at, fromServerIds));
    }
}
