package org.lockstep.log;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.ViewRecord.Origin;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.fsync.FsyncPolicy;

/** Views for tests. */
public final class Views {
    private static final UUID ENSEMBLE = new UUID(7, 7);

    private Views() {}

    static MemberId member(int serverId, long incarnation) {
        return new MemberId(serverId, new UUID(serverId, 1), incarnation);
    }

    /** A view of servers 1 to {@code ranks} whose predecessor ends at {@code trim}; null for the first view. */
    public static ViewRecord view(long viewId, int ranks, Trim trim) {
        List<MemberId> members = new ArrayList<>();
        List<Voter> voters = new ArrayList<>();
        for (int id = 1; id <= ranks; id++) {
            members.add(member(id, viewId));
            voters.add(new Voter(id, new UUID(id, 1)));
        }
        return new ViewRecord(viewId, ENSEMBLE, members, voters, trim == null ? Origin.BOOTSTRAP : Origin.SURVIVORS,
                trim == null ? null : members.get(0), trim == null ? Trim.nothing(0) : trim);
    }

    /** The same view at feature level 2. */
    public static ViewRecord atLevel2(ViewRecord view, FsyncPolicy policy) {
        return new ViewRecord(view.viewId(), view.ensembleId(), view.members(), view.voters(), view.origin(), view.source(), view.trim(),
                view.roster(), SharedSettings.of(SharedSettings.LEVEL_REPLICATED, policy));
    }

    /** The same view at feature level 5, as a restart from restored disks: its trim ends the view {@code baseViewId}. */
    public static ViewRecord asRestore(ViewRecord view, long baseViewId, FsyncPolicy policy) {
        Position after = Position.of(baseViewId, view.trim().lastOrder());
        return new ViewRecord(view.viewId(), view.ensembleId(), view.members(), view.voters(), Origin.RESTART, view.source(), view.trim(),
                view.roster(), SharedSettings.of(SharedSettings.LEVEL_HISTORIES, policy),
                Lineage.NONE.with(new Lineage.History(view.viewId(), 1, after, Lineage.Loss.RESTORE)));
    }

    public static AcceptorRecord promise(ViewRecord previous, long round) {
        return new AcceptorRecord(previous.viewId() + 1, previous, new Ballot(round, 1, 5), Ballot.NONE, null, null);
    }
}
