package org.lockstep.node;

import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input.CarryOver;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.ReplicaResources;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.state.IncomingState;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.membership.Membership;

/** Gives each incarnation of a replica its log, its core and its connections. */
@NullMarked
final class Incarnations implements ReplicaResources {
    private final ServerMembership membership;
    private final OpenDisk disk;
    private final Consumer<CarryOver> reopen;
    private final CarryOver carried;
    private @Nullable EnsembleMember core;

    /**
     * @param carried what the last core of the previous opening passes on to the first one here
     * @param reopen receives the same of the last core here, and must return at once
     */
    Incarnations(ServerMembership membership, OpenDisk disk, CarryOver carried, Consumer<CarryOver> reopen) {
        this.membership = membership;
        this.disk = disk;
        this.carried = carried;
        this.reopen = reopen;
    }

    /** The core of the current incarnation. There is one once the replica has started. */
    EnsembleMember core() {
        return Objects.requireNonNull(core);
    }

    @Override
    public MemberLog openLog() {
        return disk.storage().openLog(membership.hasPeers());
    }

    @Override
    public EnsembleMember begin(Recovered found) {
        EnsembleMember next = membership.newCore(membership.newSelf(disk.storage()), found);
        next.handle(core == null ? carried : core.carryOver());
        if (core == null) {
            next.handle(disk.describe());
        }
        core = next;
        return next;
    }

    @Override
    public @Nullable Transport connect(EnsembleMember member, TransportListener listener) {
        ViewRecord decided = member.status().decided();
        UUID ensembleId = decided == null ? disk.storage().expectedEnsembleId() : decided.ensembleId();
        return membership.connect(member.self(), ensembleId, listener);
    }

    @Override
    public DeadlyRequests deadlyRequests() {
        return disk.deadlyRequests();
    }

    @Override
    public Roster adopt(Membership next) {
        return membership.adopt(next);
    }

    @Override
    public boolean hasOtherRole(@Nullable ViewRecord decided) {
        return membership.hasOtherRole(decided);
    }

    @Override
    public Set<Integer> otherServerIds() {
        return membership.otherServerIds(core().status().decided());
    }

    @Override
    public boolean isObserver() {
        return membership.follows();
    }

    @Override
    public @Nullable OutgoingState exportState(int chunkBytes, long growthBytesMax) {
        return disk.stored().export(chunkBytes, growthBytesMax);
    }

    @Override
    public IncomingState importState(byte[] header, int featureLevel) {
        return disk.storage().importState(header, featureLevel);
    }

    @Override
    public void discardImport() {
        disk.storage().discardImport();
    }

    @Override
    public void discardStateOnClose() {
        disk.storage().discardStateOnClose();
    }

    @Override
    public void startOver() {
        reopen.accept(core().carryOver());
    }
}
