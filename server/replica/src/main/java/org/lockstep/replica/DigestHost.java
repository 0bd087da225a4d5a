package org.lockstep.replica;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.replica.checkpoint.Checkpoints;
import org.lockstep.replica.digest.DigestCheck;
import org.lockstep.replica.digest.StateDiffersException;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.settings.ReplicaSettings;
import org.lockstep.replica.view.CurrentView;

/** Connects the comparison of digests to a replica. The reports travel with the servers' settings. */
@NullMarked
record DigestHost(
        CurrentIncarnation current,
        CurrentView view,
        ReplicaSettings settings,
        Supplier<Set<Integer>> otherServerIds,
        Checkpoints checkpoints,
        LogSide log,
        FatalHandler fatal)
        implements DigestCheck.Host {

    @Override
    public int serverId() {
        return current.core().self().serverId();
    }

    @Override
    public List<Integer> memberIds() {
        ViewRecord decided = current.core().status().decided();
        return decided == null
                ? List.of()
                : decided.members().stream().map(MemberId::serverId).toList();
    }

    @Override
    public List<Integer> voterIds() {
        ViewRecord decided = current.core().status().decided();
        return decided == null
                ? List.of()
                : decided.voters().stream().map(Voter::serverId).toList();
    }

    @Override
    public boolean isLive() {
        return view.record() != null;
    }

    @Override
    public boolean isOnlyVoter() {
        ViewRecord record = view.record();
        return record != null && record.voters().size() == 1;
    }

    @Override
    public void publish(String report) {
        settings.announce(ServerSettings.DIGESTS, report);
    }

    @Override
    public Map<Integer, String> reports() {
        Set<Integer> others = new TreeSet<>(otherServerIds.get());
        others.addAll(memberIds());
        others.remove(serverId());
        Map<Integer, String> reports = new TreeMap<>();
        for (int id : others) {
            ServerSettings announced = settings.announced(id);
            String report = announced == null ? null : announced.details().get(ServerSettings.DIGESTS);
            if (report != null) {
                reports.put(id, report);
            }
        }
        return reports;
    }

    @Override
    public void checkpoint() {
        checkpoints.request();
    }

    @Override
    public void store(String name, byte[] record) {
        log.execute(held -> held.putRecord(name, record));
    }

    @Override
    public void diverged(Position at, List<Integer> fromServerIds) {
        fatal.onFatal("the comparison of states failed", new StateDiffersException(at, fromServerIds));
    }
}
