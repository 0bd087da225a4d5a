package org.lockstep.ensemble.core.context;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * Keeps servers of different histories apart. Two servers conflict if neither's decided view descends from the other's,
 * or if the other's view has dropped stable writes that this server has. With intact disks that never happens.
 *
 * <p>A conflicting server counts as unreachable: none of its messages is handled. A server gives up its own history
 * only when a majority of its voters has left it, and serves.
 */
@NullMarked
public final class Histories {
    private final Context context;
    private boolean isBound;

    /** What one process has said of its newest decided view. */
    static final class Claim {
        final MemberId process;
        long viewId;
        Lineage lineage = Lineage.NONE;
        boolean conflicts;
        boolean serves;
        long heardAt;

        Claim(MemberId process) {
            this.process = process;
        }
    }

    Histories(Context context) {
        this.context = context;
    }

    /** This server has data of its history, or is about to receive some. Until then it takes any newer view. */
    public void bind() {
        isBound = true;
    }

    public boolean isBound() {
        return isBound;
    }

    /**
     * Takes note of the history that a peer's message shows, and returns whether the message may be handled.
     *
     * @param stable supplies the slots that this server holds and knows to be stable
     */
    public boolean admits(MemberId from, Message message, Supplier<AppliedSlots> stable) {
        Peers.Peer peer = context.peers.of(from.serverId());
        if (peer.claim != null && !peer.claim.process.equals(from)) {
            peer.claim = null;
        }
        ViewRecord decided = decidedViewIn(message);
        ViewRecord proposed = proposedViewIn(message);
        if (message instanceof Message.Status status) {
            note(peer, from, status.decidedViewId(), status.lineage(), stable.get());
            peer.claim.serves = status.liveViewId() == status.decidedViewId() && !status.cutOff();
        } else if (decided != null) {
            note(peer, from, decided.viewId(), decided.lineage(), stable.get());
        } else if (proposed != null) {
            note(peer, from, proposed.viewId() - 1, proposed.lineage(), stable.get());
        }
        return peer.claim == null || !peer.claim.conflicts;
    }

    private static @Nullable ViewRecord decidedViewIn(Message message) {
        if (message instanceof Message.Feed feed && !feed.views().isEmpty()) {
            return feed.views().get(feed.views().size() - 1);
        }
        if (message instanceof Message.Decided decided) {
            return decided.view();
        }
        return message instanceof Message.Prepare prepare ? prepare.previous() : null;
    }

    private static @Nullable ViewRecord proposedViewIn(Message message) {
        if (message instanceof Message.Accept accept) {
            return accept.value();
        }
        return message instanceof Message.Transfer transfer ? transfer.value() : null;
    }

    private void note(Peers.Peer peer, MemberId from, long viewId, Lineage lineage, AppliedSlots stable) {
        if (peer.claim == null) {
            peer.claim = new Claim(from);
        }
        if (viewId >= peer.claim.viewId) {
            peer.claim.viewId = viewId;
            peer.claim.lineage = lineage;
        }
        peer.claim.heardAt = context.running.now();
        judge(peer, stable);
    }

    /** This server has learned a view, which may part it from others. */
    public void viewDecided(AppliedSlots stable) {
        for (int serverId : context.peers.serverIds()) {
            Peers.Peer peer = context.peers.of(serverId);
            if (peer.claim != null) {
                judge(peer, stable);
            }
        }
    }

    private void judge(Peers.Peer peer, AppliedSlots stable) {
        Claim claim = peer.claim;
        ViewRecord own = context.electorate.decided();
        long ownId = own == null ? 0 : own.viewId();
        boolean conflicts = own != null
                        && (isBound || claim.viewId <= ownId)
                        && own.lineage().differsAt(Math.min(ownId, claim.viewId), claim.lineage)
                || claim.lineage.drops(stable, ownId, claim.viewId);
        if (conflicts && !claim.conflicts) {
            context.peers.disregard(peer);
            context.out.warn("ignores server " + peer.serverId + ", whose data is from another history (its view is "
                    + claim.viewId + ", and this server's is " + ownId + "). Some disks were restored from older"
                    + " copies, or one of the two has missed " + Lineage.HISTORIES_MAX + " restarts"
                    + " (docs/tasks/restore-disks.md)");
        }
        claim.conflicts = conflicts;
    }

    /** Whether this server is running with the data of another history. */
    public boolean conflictsWith(int serverId) {
        Peers.Peer peer = context.peers.of(serverId);
        return peer != null
                && peer.claim != null
                && peer.claim.conflicts
                && context.running.now() - peer.claim.heardAt < context.options.failureTimeoutNanos();
    }

    /** Whether that server has forgotten this server's view, so that it may well have later writes of this history. */
    public boolean isFarAhead(int serverId, long ownViewId) {
        return conflictsWith(serverId)
                && !context.peers.of(serverId).claim.lineage.remembers(ownViewId);
    }

    /** Whether this server serves clients in another history. */
    public boolean servesOther(int serverId) {
        return conflictsWith(serverId) && context.peers.of(serverId).claim.serves;
    }

    /** Whether that server has shown that it shares this server's history, as far as the view {@code viewId}. */
    public boolean isShared(int serverId, long viewId) {
        Peers.Peer peer = context.peers.of(serverId);
        return peer != null && peer.claim != null && !peer.claim.conflicts && peer.claim.viewId >= viewId;
    }

    /** Whether this server's history can never decide another view, and another history serves. */
    public boolean isOutvoted() {
        List<Integer> others = context.electorate.countedIds().stream()
                .filter(this::conflictsWith)
                .toList();
        return others.size() >= context.electorate.majority() && others.stream().anyMatch(this::servesOther);
    }
}
