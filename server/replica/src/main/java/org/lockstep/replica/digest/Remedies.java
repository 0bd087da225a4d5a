package org.lockstep.replica.digest;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.replica.digest.DigestReport.FileStatus;

/** What an operator can do for a server whose state may be wrong. It depends on which voters are running. */
@NullMarked
final class Remedies {
    static final String WAIT_FOR_COPY = "Wait: it is about to copy another server's state";
    static final String WAIT_FOR_COMPARISON = "Wait until the servers have compared their states";

    private Remedies() {}

    /** @param tally null if no other server reports a different digest at present */
    static String forDispute(@Nullable Tally tally, DigestCheck.Host host, Map<Integer, DigestReport> reports) {
        if (tally != null && tally.isLostAmongVoters()) {
            return "Wait: it copies another server's state once the state files have been checked";
        }
        String byHand = "stop the server that is wrong, move its state.* files away and start it again";
        List<Integer> missing = missingVoters(host, reports);
        if (tally == null) {
            return missing.isEmpty() ? WAIT_FOR_COMPARISON : "Start servers " + missing;
        }
        return missing.isEmpty()
                ? "All voters are running, so you must decide: " + byHand
                : "Start servers " + missing + "; or " + byHand;
    }

    /** For a server whose file contradicts its digest, while no member has a sound state to copy. */
    static String forMismatch(DigestCheck.Host host, Map<Integer, DigestReport> reports) {
        Set<Integer> members = new TreeSet<>(host.memberIds());
        for (int id : host.voterIds()) {
            DigestReport report = reports.get(id);
            if (report != null && report.file() != FileStatus.MISMATCH && !members.contains(id)) {
                return "Stop one of servers " + members + ", so that server " + id
                        + " takes its place. Start it again once the others serve";
            }
        }
        List<Integer> missing = missingVoters(host, reports);
        return missing.isEmpty() ? "Restore a backup" : "Start servers " + missing + ", or restore a backup";
    }

    private static List<Integer> missingVoters(DigestCheck.Host host, Map<Integer, DigestReport> reports) {
        return host.voterIds().stream()
                .filter(id -> id != host.serverId() && !reports.containsKey(id))
                .toList();
    }
}
