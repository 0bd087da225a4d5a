package org.lockstep.ensemble.core.context;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * What this process knows of the other configured servers, in a view or not: for liveness only, except that {@link Leases} relies on the view that a peer has said it knows. Observers are
 * heard and told, and count for nothing. The same goes for guests: servers that are not in the roster, and that are known only while
 * they keep sending messages.
 */
public final class Peers {
    public static final long NEVER = Long.MIN_VALUE / 2;
    /** No server has this id. */
    public static final int NOBODY = -1;
    private static final int GUEST_SILENCE_TIMEOUTS = 3;

    private final Context context;
    private final MemberId self;
    private final Electorate electorate;
    private final long timeoutNanos;
    private List<Integer> listedIds;
    private List<Integer> serverIds;
    /** The listed servers, followed by the guests. */
    private Peer[] peers = {};

    Peers(Context context) {
        this.context = context;
        self = context.self;
        electorate = context.electorate;
        timeoutNanos = context.options.failureTimeoutNanos();
        followElectorate();
    }

    /** Servers have come or gone: of the others everything is known as before. */
    void followElectorate() {
        listedIds = electorate.serverIds().stream().filter(serverId -> serverId != self.serverId()).toList();
        Stream<Peer> listed = listedIds.stream().map(serverId -> {
            Peer known = of(serverId);
            return known == null ? new Peer(serverId) : known;
        });
        setPeers(Stream.concat(listed, Arrays.stream(peers).filter(peer -> peer.member != null && !isListed(peer.serverId))));
    }

    private void setPeers(Stream<Peer> all) {
        peers = all.toArray(Peer[]::new);
        serverIds = Arrays.stream(peers).map(peer -> peer.serverId).toList();
    }

    /** Adds a server that is not known yet as a guest. Returns false if there are too many guests already. */
    public boolean addGuest(int serverId) {
        boolean hasRoom = peers.length - listedIds.size() < Transport.GUESTS_MAX;
        if (hasRoom) {
            setPeers(Stream.concat(Arrays.stream(peers), Stream.of(new Peer(serverId))));
        }
        return hasRoom;
    }

    /** Forgets the guests that have been silent for a while. */
    public void expireGuests() {
        for (int i = peers.length - 1; i >= listedIds.size(); i--) {
            if (context.running.now() - peers[i].heardAt > GUEST_SILENCE_TIMEOUTS * timeoutNanos
                    && !context.histories.conflictsWith(peers[i].serverId)) {
                forgetIfGuest(peers[i].serverId);
            }
        }
    }

    public void forgetIfGuest(int serverId) {
        if (!isListed(serverId)) {
            setPeers(Arrays.stream(peers).filter(peer -> peer.serverId != serverId));
        }
    }

    /** Whether this is another server of the ensemble, as opposed to a guest. */
    private boolean isListed(int serverId) {
        return listedIds.contains(serverId);
    }

    /** The other servers of the ensemble, ascending. */
    List<Integer> listedIds() {
        return listedIds;
    }

    public Standing.Contacts contacts() {
        List<Integer> all = Stream.concat(Stream.of(self.serverId()), serverIds.stream()).sorted().toList();
        return new Standing.Contacts(all.stream().filter(id -> hears(id)).toList(),
                all.stream().filter(id -> hearsWithoutView(id)).toList(), serverIds.stream().skip(listedIds.size()).sorted().toList(),
                serverIds.stream().filter(id -> hears(id)).map(id -> of(id).member).toList());
    }

    /** {@code heardAt}, {@code statusAt} and {@code answeredMeAt} are by {@link Context#running}. */
    public final class Peer {
        final int serverId;
        public MemberId member;
        public Message.Status status;
        public ServerSettings settings;
        Histories.Claim claim;
        public long heardAt = NEVER;
        public long statusAt = NEVER;
        /** When that process was first heard, and later when it was first seen as a member. */
        long newSince;
        boolean hasBeenMember;
        long joinAt = NEVER;
        long joinViewId;
        Position joinPosition;
        boolean joinsIfNeeded;
        long messages;
        Message.Lag lag;
        long lagAt;
        /** See {@link Message.CommitLimit}; 0 if it has sent none. */
        public long commitLimitNanos;
        boolean isDisconnected;
        public long answeredAt = NEVER;
        public long answeredMeAt = NEVER;

        Peer(int serverId) {
            this.serverId = serverId;
        }
    }

    /** The peer on this server, or null. */
    public Peer of(int serverId) {
        for (Peer peer : peers) {
            if (peer.serverId == serverId) {
                return peer;
            }
        }
        return null;
    }

    /** Of all other servers of the ensemble, ascending, followed by the guests. */
    public List<Integer> serverIds() {
        return serverIds;
    }

    private List<Peer> voters() {
        return Arrays.stream(peers).filter(peer -> electorate.counts(peer.serverId)).toList();
    }

    public void heard(MemberId from) {
        Peer peer = of(from.serverId());
        if (!from.equals(peer.member)) {
            peer.member = from;
            peer.newSince = context.now;
            peer.hasBeenMember = false;
            peer.status = null;
            peer.settings = null;
            peer.lag = null;
            peer.commitLimitNanos = 0;
            peer.answeredMeAt = NEVER;
            peer.joinAt = NEVER;
        }
        peer.heardAt = context.running.now();
        peer.isDisconnected = false;
        peer.messages++;
    }

    /** This peer has another history, so nothing that it has said counts. */
    void disregard(Peer peer) {
        peer.heardAt = NEVER;
        peer.joinAt = NEVER;
        peer.status = null;
    }

    /** A row has come: the server is a live member of that view, and no learner. */
    public void livesIn(int serverId, long viewId, boolean cutOff) {
        Peer peer = of(serverId);
        if (peer.status == null || peer.status.liveViewId() != viewId || peer.status.cutOff() != cutOff) {
            peer.status = new Message.Status(viewId, viewId, false, cutOff);
            peer.joinAt = NEVER;
            peer.newSince = peer.hasBeenMember ? peer.newSince : context.now;
            peer.hasBeenMember = true;
            context.penalties.joined(serverId);
        }
        peer.statusAt = context.running.now();
    }

    private boolean isFresh(long at) {
        return context.running.now() - at < timeoutNanos;
    }

    public boolean hears(int serverId) {
        Peer peer = of(serverId);
        return serverId == self.serverId() || peer != null && isFresh(peer.heardAt);
    }

    /** Whether a server that votes, or is to, was heard from recently although it is not a member of this view. */
    public boolean hearsVoterOutside(ViewRecord view) {
        for (Peer peer : peers) {
            if (isFresh(peer.heardAt) && view.rankOf(peer.member) < 0 && electorate.isToVote(peer.serverId)) {
                return true;
            }
        }
        return false;
    }

    /** Whether this very process was heard from recently. */
    public boolean hears(MemberId member) {
        Peer peer = of(member.serverId());
        return member.equals(self) || peer != null && member.equals(peer.member) && isFresh(peer.heardAt);
    }

    /** The same, unless its connection has closed since. */
    public boolean isReachable(MemberId member) {
        return member.equals(self) || hears(member) && !of(member.serverId()).isDisconnected;
    }

    /** Whether this server is running, and can be admitted once it has caught up. */
    boolean mayCatchUp(int serverId) {
        return hears(serverId) && !context.clones.isClone(serverId == self.serverId() ? self : of(serverId).member);
    }

    /** Whether this server has recently reported that it knows no view. Always true for the own one. */
    public boolean hearsWithoutView(int serverId) {
        Peer peer = of(serverId);
        return serverId == self.serverId()
                || peer != null && peer.status != null && isFresh(peer.statusAt) && peer.status.decidedViewId() == 0;
    }

    /** Whether a majority of the voters, including this one, was heard from recently. A server with a new disk has no vote yet. */
    public boolean hearsMajority() {
        return hasHeardMajorityWithin(timeoutNanos);
    }

    public boolean hasHeardMajorityWithin(long nanos) {
        int count = electorate.counts(self.serverId()) ? 1 : 0;
        for (Peer peer : peers) {
            count += context.running.now() - peer.heardAt < nanos && electorate.counts(peer.member) ? 1 : 0;
        }
        return count >= electorate.majority();
    }

    /**
     * A server that said of late that it is a live member of a view not older than {@code viewId}, and not that it hears too
     * few to help anybody; {@link #NOBODY} when there is none. {@code turn}: among several, which.
     */
    public int liveMember(long viewId, int turn) {
        List<Peer> best = new ArrayList<>();
        long bestView = Math.max(1, viewId);
        for (Peer peer : peers) {
            long liveIn = peer.isDisconnected || !context.histories.isShared(peer.serverId, liveViewOf(peer)) ? 0 : liveViewOf(peer);
            if (liveIn > bestView) {
                best.clear();
                bestView = liveIn;
            }
            if (liveIn == bestView) {
                best.add(peer);
            }
        }
        return best.isEmpty() ? NOBODY : best.get(Math.floorMod(turn, best.size())).serverId;
    }

    /** The view that this server said of late that it lives in; 0: none, or it hears too few to help anybody. */
    public long liveViewOf(int serverId) {
        Peer peer = of(serverId);
        return peer == null ? 0 : liveViewOf(peer);
    }

    private long liveViewOf(Peer peer) {
        boolean says = peer.status != null && isFresh(peer.statusAt) && !peer.status.cutOff();
        return says ? peer.status.liveViewId() : 0;
    }

    /** When a member of {@code decided} last reported that it is still in the view before; {@link #NEVER} if none does now. */
    public long installReportedAt(ViewRecord decided) {
        long at = NEVER;
        for (Peer peer : peers) {
            long viewId = liveViewOf(peer);
            if (decided != null && viewId > 0 && viewId < decided.viewId() && decided.rankOf(peer.member) >= 0) {
                at = Math.max(at, peer.statusAt);
            }
        }
        return at;
    }

    /** The voters' processes outside any view that were heard from recently, by server id. Clones are left out. */
    public List<MemberId> outsiders() {
        List<MemberId> found = outside(voters());
        found.removeIf(context.clones::isClone);
        return found;
    }

    /** The same of those, too, that are to vote. */
    public List<MemberId> learners() {
        return outside(Arrays.stream(peers).filter(peer -> electorate.isToVote(peer.serverId)).toList());
    }

    private List<MemberId> outside(List<Peer> those) {
        List<MemberId> found = new ArrayList<>();
        for (Peer peer : those) {
            if (peer.status != null && isFresh(peer.statusAt) && peer.status.liveViewId() == 0) {
                found.add(peer.member);
            }
        }
        return found;
    }

    /** The observers that said of late that they serve clients. */
    public List<Integer> servingObservers() {
        List<Integer> found = new ArrayList<>();
        for (Peer peer : peers) {
            if (!electorate.isToVote(peer.serverId) && peer.status != null && isFresh(peer.statusAt) && !peer.status.cutOff()) {
                found.add(peer.serverId);
            }
        }
        found.sort(null);
        return found;
    }

    /** The newest decided view that a recently heard server knows and {@linkplain Electorate#mayReportViews may report}. */
    public long newestDecided() {
        long newest = 0;
        for (Peer peer : peers) {
            if (peer.status != null && isFresh(peer.statusAt) && electorate.mayReportViews(peer.member)) {
                newest = Math.max(newest, peer.status.decidedViewId());
            }
        }
        return newest;
    }

    /** Whether every outsider heard of late is blank; true when there is none. */
    public boolean allBlank() {
        for (Peer peer : voters()) {
            if (peer.status != null && isFresh(peer.statusAt) && !peer.status.blank()) {
                return false;
            }
        }
        return true;
    }

    /** A learner that has caught up asks to be admitted. */
    public void asksToJoin(int serverId, Message.JoinRequest request) {
        Peer peer = of(serverId);
        peer.joinAt = context.now;
        peer.joinViewId = request.decidedViewId();
        peer.joinPosition = request.applied();
        peer.joinsIfNeeded = request.ifNeeded();
    }

    /** The connection to this server is lost, so it could not be admitted or followed now. */
    public void disconnected(int serverId) {
        Peer peer = of(serverId);
        if (peer != null) {
            peer.joinAt = NEVER;
            peer.isDisconnected = true;
        }
    }

    /** The lowest {@link Message.CommitLimit} of the live members; 0 if none has sent one. */
    public long commitLimitNanos() {
        return Arrays.stream(peers).filter(peer -> peer.commitLimitNanos > 0 && liveViewOf(peer) > 0)
                .mapToLong(peer -> peer.commitLimitNanos).min().orElse(0);
    }

    /** Whether the process on this server and this one hear each other: it has answered of late. */
    public boolean answers(int serverId) {
        Peer peer = of(serverId);
        return peer == null || isFresh(peer.answeredMeAt);
    }

    /**
     * Learners that have caught up and ask to be admitted, by server id. Each of them hears this ensemble: it knows the view
     * {@code viewId}. {@code needed}: also those that are to wait because they could not be admitted before, or because of a
     * broken link.
     */
    public List<MemberId> joinCandidates(long viewId, boolean needed) {
        List<MemberId> found = new ArrayList<>();
        for (Peer peer : peers) {
            if (asksToJoin(peer, viewId) && (needed || !context.penalties.delaysAdmission(peer.serverId)
                    && (!joinsOnlyIfNeeded(peer) || electorate.needsAsMember(peer.serverId)))) {
                found.add(peer.member);
            }
        }
        return found;
    }

    private boolean joinsOnlyIfNeeded(Peer peer) {
        return peer.joinsIfNeeded || context.lagReports.keepsOut(peer.serverId);
    }

    /** The servers outside the view that could replace a member now: they have nearly all of the log, and a working disk. */
    public List<MemberId> spares() {
        return electorate.decided() == null ? List.of() : joinCandidates(electorate.decided().viewId(), true);
    }

    private boolean asksToJoin(Peer peer, long viewId) {
        return electorate.isToVote(peer.serverId) && context.now - peer.joinAt < timeoutNanos && peer.joinViewId == viewId
                && context.joinHorizon.isReachedBy(peer.joinPosition) && !context.clones.isClone(peer.member);
    }

    /** Whether this server asks to be admitted to the view after {@code viewId}, and was not tried in vain of late. */
    boolean asksToJoin(int serverId, long viewId) {
        Peer peer = of(serverId);
        return peer != null && asksToJoin(peer, viewId) && !context.penalties.delaysAdmission(serverId);
    }
}
