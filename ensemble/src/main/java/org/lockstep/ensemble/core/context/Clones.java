package org.lockstep.ensemble.core.context;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;

/**
 * Detects servers whose data directory is a copy of another server's, for example from a VM image. Both then have the
 * same disk id.
 *
 * <p>The original is the server that the last decided view lists with that disk, or the one with the lower id if the
 * view lists neither. The other is the clone. It may follow the log, but it does not coordinate and is admitted to no
 * view.
 */
@NullMarked
public final class Clones {
    private final Context context;
    /** The process that was last reported, by server id. */
    private final Map<Integer, MemberId> reported = new HashMap<>();

    Clones(Context context) {
        this.context = context;
    }

    public boolean isClone(MemberId process) {
        return originalOf(process) != Peers.NOBODY;
    }

    /** These processes without the clones among them, by server id. For the first view, when no disk is listed yet. */
    public List<MemberId> originals(List<MemberId> processes) {
        return processes.stream()
                .filter(process -> processes.stream().noneMatch(other -> takesPrecedence(other, process)))
                .sorted(Comparator.comparingInt(MemberId::serverId))
                .toList();
    }

    /**
     * The id of the server that owns the disk id of {@code process}, or {@link Peers#NOBODY} if that is its own server.
     */
    private int originalOf(MemberId process) {
        ViewRecord decided = context.electorate.decided();
        if (decided != null) {
            if (decided.listsDisk(process.serverId(), process.diskId())) {
                return Peers.NOBODY;
            }
            for (Voter voter : decided.voters()) {
                if (voter.diskId().equals(process.diskId())) {
                    return voter.serverId();
                }
            }
        }
        if (takesPrecedence(context.self, process)) {
            return context.self.serverId();
        }
        for (int serverId : context.peers.listedIds()) {
            if (context.peers.hears(serverId) && takesPrecedence(context.peers.of(serverId).member, process)) {
                return serverId;
            }
        }
        return Peers.NOBODY;
    }

    private boolean takesPrecedence(MemberId one, MemberId other) {
        return one.serverId() < other.serverId()
                && one.diskId().equals(other.diskId())
                && context.electorate.isToVote(one.serverId());
    }

    /** Logs a warning, once per process, if {@code process} is a clone that is meant to vote. */
    public void report(MemberId process) {
        int original = context.electorate.isToVote(process.serverId()) ? originalOf(process) : Peers.NOBODY;
        if (original != Peers.NOBODY && !process.equals(reported.put(process.serverId(), process))) {
            context.out.warn(
                    process.equals(context.self)
                            ? "cannot join a view: it " + problem(process, original)
                            : "will not admit server " + process.serverId() + ", which " + problem(process, original));
        }
    }

    /** The cause and the remedy, as a predicate. Only for a clone. */
    public String problem(MemberId clone) {
        return problem(clone, originalOf(clone));
    }

    private static String problem(MemberId clone, int original) {
        return "has the same disk id as server " + original + " (" + clone.diskId()
                + "). If its myid was changed, change it back."
                + " If its data directory was copied from server " + original + ", stop server " + clone.serverId()
                + ", empty its dataDir and dataLogDir except for myid, and start it again";
    }
}
