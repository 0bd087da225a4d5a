package org.lockstep.node.membership;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ForeignServer;
import org.lockstep.node.host.PeerNetwork;
import org.lockstep.replica.Replica;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.state.machine.UserData;

/**
 * Lets copies of one standalone server become one ensemble. Each starts as the only voter of an ensemble of its own,
 * and tells the others its origin: a digest of its znodes, and the id of the keeper. That is the server with the data's
 * own id or, if none is listed, the lowest voter.
 *
 * <p>A copy gives way to the keeper's ensemble if that began with the znodes that the copy has now. Equal origins name
 * the same keeper, which never gives way, so one copy always stays. On the main event loop, with no slot half applied.
 */
@NullMarked
final class IdenticalCopies {
    private final Replica replica;
    private final PeerNetwork network;
    private final EnsembleConfig configured;
    private final int formerId;
    private @Nullable String origin;

    /** @param formerId see {@link StandaloneGrowth#formerId} */
    IdenticalCopies(Replica replica, PeerNetwork network, EnsembleConfig configured, int formerId) {
        this.replica = replica;
        this.network = network;
        this.configured = configured;
        this.formerId = formerId;
    }

    int keeperId() {
        if (formerId == StandaloneGrowth.NONE) {
            return configured.myId();
        }
        return configured.voterIds().contains(formerId) ? formerId : Collections.min(configured.voterIds());
    }

    /** For the only voter, once a view has begun, so that its whole log is applied. */
    void announce() {
        if (origin == null && replica.state().isContentDigestKnown()) {
            origin = keeperId() + digestSuffix();
            network.setOrigin(origin);
        }
    }

    private String digestSuffix() {
        return "/" + Long.toHexString(replica.state().znodeDigest());
    }

    /** Whether all these servers have announced the same origin as this one. */
    boolean areIdentical(List<Integer> serverIds) {
        return origin != null
                && network.foreignServers().stream()
                        .filter(server -> serverIds.contains(server.serverId()))
                        .allMatch(server -> Objects.equals(origin, server.origin()));
    }

    /**
     * The ensemble that has all the znodes of this server, and that it is to join. Null if there is none.
     *
     * @param voterId the only voter of this server's ensemble. Its followers go where it has gone
     */
    @Nullable
    UUID ensembleToJoin(int voterId) {
        boolean isVoter = voterId == configured.myId();
        UUID target = ensembleOf(isVoter ? keeperId() : voterId);
        if (target == null || !replica.state().isContentDigestKnown()) {
            return null;
        }
        boolean hasAll = network.foreignServers().stream()
                .filter(server -> target.equals(server.ensembleId()))
                .map(ForeignServer::origin)
                .filter(Objects::nonNull)
                .anyMatch(theirs -> isVoter
                        ? theirs.equals(origin) && theirs.endsWith(digestSuffix())
                        : theirs.endsWith(digestSuffix()) || !UserData.isIn(replica.state()));
        return hasAll ? target : null;
    }

    private @Nullable UUID ensembleOf(int serverId) {
        for (ForeignServer server : network.foreignServers()) {
            if (server.serverId() == serverId) {
                return server.ensembleId();
            }
        }
        return null;
    }
}
