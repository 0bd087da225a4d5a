package org.lockstep.ensemble.core;

import java.util.List;
import java.util.UUID;
import org.lockstep.fsync.FsyncPolicy;

/**
 * A view of an ensemble as it is proposed, accepted and decided: views form a chain, each has exactly one successor.
 *
 * @param viewId its number, one more than its predecessor's; the high half of the zxids given in it
 * @param ensembleId drawn with the first view; every connection checks it
 * @param members in rank order; the member of rank k owns the slots (index, k)
 * @param voters the configured voters, in the view or not, each with the disk that may vote on the successor
 * @param origin how it came about
 * @param source the member whose log is the base: a survivor, the restart source, or null for the first view
 * @param trim where the predecessor ends; the base of this view is the predecessor's base and its final sequence by this trim
 * @param roster the one that the voters are from; null for that of the configuration
 * @param settings what all servers use for the slots of this view; null at feature level 1, where each uses its own
 * @param lineage its history and the earlier ones
 */
public record ViewRecord(long viewId, UUID ensembleId, List<MemberId> members, List<Voter> voters, Origin origin,
        MemberId source, Trim trim, Roster roster, SharedSettings settings, Lineage lineage) {
    /** Views are the high half of a zxid, which clients read as a signed number. */
    public static final long VIEW_ID_MAX = Integer.MAX_VALUE;

    /** How a view came about. */
    public enum Origin {
        /** The first view: all its members were blank. */
        BOOTSTRAP,
        /** Live members of the predecessor carried it over: their clients see only a pause. */
        SURVIVORS,
        /** No member of the predecessor was alive; one disk that had everything carried it over. */
        RESTART,
        /** As RESTART, but every disk may have lost its unsynced tail: what followed the cut is forgotten. Said loudly. */
        RESTART_CUT
    }

    public ViewRecord {
        members = List.copyOf(members);
        voters = List.copyOf(voters);
    }

    /** Without a history. */
    public ViewRecord(long viewId, UUID ensembleId, List<MemberId> members, List<Voter> voters, Origin origin,
            MemberId source, Trim trim, Roster roster, SharedSettings settings) {
        this(viewId, ensembleId, members, voters, origin, source, trim, roster, settings, Lineage.NONE);
    }

    /** At feature level 1. */
    public ViewRecord(long viewId, UUID ensembleId, List<MemberId> members, List<Voter> voters, Origin origin,
            MemberId source, Trim trim, Roster roster) {
        this(viewId, ensembleId, members, voters, origin, source, trim, roster, null);
    }

    /** With the voters that the ensemble began with. */
    public ViewRecord(long viewId, UUID ensembleId, List<MemberId> members, List<Voter> voters, Origin origin, MemberId source,
            Trim trim) {
        this(viewId, ensembleId, members, voters, origin, source, trim, null);
    }

    /** Which formats and rules the servers may use in this view. */
    public int featureLevel() {
        return settings == null ? SharedSettings.LEVEL_MIN : settings.featureLevel();
    }

    /** The feature level of {@code view}; the lowest if that is null. */
    public static int levelOf(ViewRecord view) {
        return view == null ? SharedSettings.LEVEL_MIN : view.featureLevel();
    }

    /** Whether {@code view}, which may be null, has a feature level with histories. */
    public static boolean hasHistories(ViewRecord view) {
        return levelOf(view) >= SharedSettings.LEVEL_HISTORIES;
    }

    /** The history that this view begins; null if it continues that of its predecessor. */
    public Lineage.History newHistory() {
        Lineage.History own = lineage.at(viewId);
        return own != null && own.firstViewId() == viewId ? own : null;
    }

    /** Names the history of this view or an earlier one, for backups. Null for a later view, or one that is too old to tell. */
    public String historyName(long ofViewId) {
        if (ofViewId > viewId || !lineage.remembers(ofViewId)) {
            return null;
        }
        Lineage.History history = lineage.at(ofViewId);
        return Long.toHexString(history == null ? 0 : history.id());
    }

    /** Whether it continues from the newest of the restored disks. */
    public boolean isRestore() {
        return newHistory() != null && newHistory().loss() == Lineage.Loss.RESTORE;
    }

    /** The view that {@link #trim} ends. That is the predecessor, unless no restored disk had anything of it. */
    public long baseViewId() {
        return isRestore() ? newHistory().after().viewId() : viewId - 1;
    }

    /**
     * Whether an older release has made {@code view}, which may be null, at a level that this one does not serve. Paxos may still have to
     * decide such a view, and a disk to install it. But no process of this release lives in it or follows it.
     */
    public static boolean isOutdated(ViewRecord view) {
        return view != null && view.featureLevel() < SharedSettings.LEVEL_OLDEST_SERVED;
    }

    /**
     * The fsync policy of {@code view}, which may be null, on a server that started with {@code configured}. All members must use it:
     * one that fsynced less than the others expect would lose their writes.
     */
    public static FsyncPolicy policyOf(ViewRecord view, FsyncPolicy configured) {
        return view == null || view.settings == null ? configured : view.settings.fsyncPolicy();
    }

    /** The version of the roster that the voters are from. */
    public long rosterVersion() {
        return roster == null ? 0 : roster.version();
    }

    /** The rank of exactly this incarnation, or -1. */
    public int rankOf(MemberId member) {
        return members.indexOf(member);
    }

    /** The member that runs on this server, whatever its incarnation, or null. */
    public MemberId memberOn(int serverId) {
        for (MemberId member : members) {
            if (member.serverId() == serverId) {
                return member;
            }
        }
        return null;
    }

    /** The member with the server id and the disk of {@code process}, whatever its incarnation, or null. A cloned disk does not match. */
    public MemberId memberOf(MemberId process) {
        MemberId member = memberOn(process.serverId());
        return member != null && member.diskId().equals(process.diskId()) ? member : null;
    }

    /** Whether this process may vote on the successor. Only a listed disk may, because a blank one has forgotten its promises. */
    public boolean mayVote(MemberId process) {
        return listsDisk(process.serverId(), process.diskId());
    }

    /** Whether this disk may vote on the successor. */
    public boolean listsDisk(int serverId, UUID diskId) {
        for (int i = 0; i < voters.size(); i++) { // checked for every row, so without allocating
            if (voters.get(i).serverId() == serverId && voters.get(i).diskId().equals(diskId)) {
                return true;
            }
        }
        return false;
    }

    /** Whether this view's base has every slot of that state. It has not if a restart has given up some. */
    public boolean mayFollow(AppliedSlots state) {
        return state.isWithin(baseViewId(), trim);
    }

    /** Whether this view can begin next in a log that has been read up to {@code position}. */
    public boolean continues(Position position) {
        return position.viewId() == baseViewId() && mayFollow(AppliedSlots.at(position));
    }

    /** The smallest number of voters of which any two sets share one. */
    public int majority() {
        return countedVoterIds().size() / 2 + 1;
    }

    /**
     * The voters that majorities are counted among. That excludes those without a disk: they cannot vote,
     * so they must not raise the majority either.
     */
    public List<Integer> countedVoterIds() {
        return countedIds(voters);
    }

    /** What {@link #countedVoterIds} would be in a view with these voters. */
    public static List<Integer> countedIds(List<Voter> voters) {
        return voters.stream().filter(Voter::hasDisk).map(Voter::serverId).toList();
    }

    /** Whether what a live member or a disk of the predecessor holds, is carried over without a loss. */
    public boolean keepsEverything() {
        return origin != Origin.RESTART_CUT && !isRestore();
    }
}
