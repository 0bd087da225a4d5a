package org.lockstep.replica;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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

    private final ReplicaParts parts;

    DigestHost(ReplicaParts parts) {
        this.parts = parts;
    }

    @Override
    public int serverId() {
        return parts.core().self().serverId();
    }

    @Override
    public List<Integer> memberIds() {
        ViewRecord view = parts.status.decided();
        return view == null
                ? List.of()
                : view.members().stream().map(MemberId::serverId).toList();
    }

    @Override
    public boolean isLive() {
        return parts.status.view() != null;
    }

    @Override
    public boolean isOnlyVoter() {
        ViewRecord view = parts.status.view();
        return view != null && view.voters().size() == 1;
    }

    @Override
    public void publish(String report) {
        parts.settings.announce(REPORT_KEY, report);
    }

    @Override
    public Map<Integer, String> reports() {
        Set<Integer> others = new TreeSet<>(parts.resources.otherServerIds());
        others.addAll(memberIds());
        others.remove(serverId());
        Map<Integer, String> reports = new TreeMap<>();
        for (int id : others) {
            ServerSettings settings = parts.settings.announced(id);
            String report = settings == null ? null : settings.details().get(REPORT_KEY);
            if (report != null) {
                reports.put(id, report);
            }
        }
        return reports;
    }

    @Override
    public void checkpoint() {
        parts.background.checkpoint();
    }

    @Override
    public void diverged(Position at, List<Integer> fromServerIds) {
        parts.fatal.onFatal("the comparison of states failed", new StateDiffersException(at, fromServerIds));
    }
}
