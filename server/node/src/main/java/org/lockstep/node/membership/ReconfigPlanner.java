package org.lockstep.node.membership;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.ServerLists;
import org.lockstep.replica.Replica;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerList;
import org.lockstep.state.membership.Membership;
import org.lockstep.state.membership.MembershipChange;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Works out the server list that a client's reconfig asks for. On the main event loop. */
@NullMarked
public final class ReconfigPlanner implements ServerLists {
    private static final Logger LOG = LoggerFactory.getLogger(ReconfigPlanner.class);
    private static final long ANY_VERSION = -1;

    private final Supplier<EnsembleConfig> ensemble;
    private final TrustedAddresses trusted;
    private final Replica replica;
    private final int votersMin;

    /**
     * @param ensemble the servers and the version that clients are shown
     * @param votersMin how many voters must remain
     */
    public ReconfigPlanner(Supplier<EnsembleConfig> ensemble, TrustedAddresses trusted, Replica replica, int votersMin) {
        this.trusted = trusted;
        this.ensemble = ensemble;
        this.replica = replica;
        this.votersMin = votersMin;
    }

    @Override
    public MembershipChange plan(byte[] record, int offset, int length, Membership now) {
        EnsembleConfig shown = ensemble.get();
        List<EnsembleServer> servers = now.version() == 0 ? shown.servers() : ServerList.readOrdered(now.text());
        byte[] before = write(servers);
        int err = ErrorCode.OK;
        byte[] next = before;
        try {
            JuteReader in = new JuteReader().wrap(record, offset, length);
            String joining = in.readString();
            String leaving = in.readString();
            String all = in.readString();
            long version = in.readLong();
            // Before the first change, the published version is 0, which a client may have read too.
            if (version != ANY_VERSION && version != shown.version() && version != now.publishedVersion()) {
                err = ErrorCode.BAD_VERSION;
            } else {
                next = write(ServerList.change(trusted.localized(servers), joining, leaving, all, votersMin));
            }
        } catch (MalformedRecordException | NumberFormatException e) { // ZooKeeper treats both alike
            err = ErrorCode.MARSHALLING_ERROR;
        } catch (ConfigException e) {
            LOG.warn("Reconfig refused: {}", e.getMessage());
            err = ErrorCode.BAD_ARGUMENTS;
        }
        return new MembershipChange(err, now.version(), before, next, MembershipChange.Kind.RECONFIG);
    }

    private static byte[] write(List<EnsembleServer> servers) {
        return ServerList.write(servers).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean isInForce(long version) {
        return replica.status().decided() != null && replica.status().decided().rosterVersion() == version;
    }
}
