package org.lockstep.server.jmx;

import com.codahale.metrics.Sampling;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.SummarySnapshot;
import org.lockstep.server.admin.EnsembleStatus;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.EnsembleServer;

/** The attributes that a server's bean has only as a leader, a follower or an observer. */
@NullMarked
final class RoleAttributes {
    private static final int NONE = -1;

    private RoleAttributes() {}

    /** The last part of the bean's name. */
    static String name(String mode) {
        return switch (mode) {
            case "leader" -> "Leader";
            case "follower" -> "Follower";
            case "observer" -> "Observer";
            default -> "ReadOnlyServer";
        };
    }

    static Bean<ServerFacts> addTo(Bean<ServerFacts> bean, String mode) {
        return switch (mode) {
            case "leader" ->
                voter(bean)
                        .with("CurrentZxid", String.class, RoleAttributes::lastZxid)
                        .with("LastProposalSize", int.class, self -> batchBytes(self, SummarySnapshot::last))
                        .with("MinProposalSize", int.class, self -> batchBytes(self, SummarySnapshot::lowest))
                        .with("MaxProposalSize", int.class, self -> batchBytes(self, SummarySnapshot::highest));
            case "follower" ->
                learner(voter(bean))
                        .with("LastQueuedZxid", String.class, RoleAttributes::lastZxid)
                        .with("ObserverMasterPacketSizeLimit", int.class, self -> NONE);
            case "observer" -> learner(bean).with("LearnerMaster", String.class, RoleAttributes::followedAddress);
            default -> bean;
        };
    }

    private static Bean<ServerFacts> voter(Bean<ServerFacts> bean) {
        return bean.with("ElectionTimeTaken", long.class, self -> lastMillis(self, "view.change"))
                .with("MaxConcurrentSnapSyncs", int.class, self -> NONE)
                .with("MaxConcurrentDiffSyncs", int.class, self -> NONE);
    }

    private static Bean<ServerFacts> learner(Bean<ServerFacts> bean) {
        return bean.with("QuorumAddress", String.class, RoleAttributes::followedAddress)
                .with("PendingRevalidationCount", int.class, self -> 0);
    }

    private static String lastZxid(ServerFacts self) {
        return "0x" + Long.toHexString(self.lastZxid());
    }

    /** The server that feeds this one, or else the one with rank 0. */
    private static String followedAddress(ServerFacts self) {
        EnsembleStatus status = self.isServing() ? self.ensemble() : null;
        List<Integer> members = status == null ? List.of() : status.members();
        EnsembleServer followed = status == null || members.isEmpty()
                ? null
                : self.config().ensemble().server(status.followsId() >= 0 ? status.followsId() : members.get(0));
        return followed == null ? "Unknown" : PeerBeans.addresses(followed, EnsembleServer.Address::quorumPort);
    }

    private static int batchBytes(ServerFacts self, ToLongFunction<SummarySnapshot> part) {
        return (int) summary(self, "write.batch_bytes", part);
    }

    /** The latest value of a timer; -1 before the first. */
    static long lastMillis(ServerFacts self, String timer) {
        return summary(self, timer, values -> TimeUnit.NANOSECONDS.toMillis(values.last()));
    }

    private static long summary(ServerFacts self, String metric, ToLongFunction<SummarySnapshot> part) {
        return self.metrics().getMetrics().get(metric) instanceof Sampling sampling
                        && sampling.getSnapshot() instanceof SummarySnapshot values
                        && values.count() > 0
                ? part.applyAsLong(values)
                : NONE;
    }
}
