package org.lockstep.node.host;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ForeignServer;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerFilter;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;

/** The port on which a server talks to the others. It stays open across incarnations. */
@NullMarked
public interface PeerNetwork {
    /**
     * What the port is opened for.
     *
     * @param optional whether the server starts even if it cannot listen
     */
    record Use(EnsembleConfig servers, int slotBytesMax, boolean optional, PeerFilter filter) {}

    /**
     * Returns the connections of a new incarnation, and ends those of the previous one. The first call opens the port,
     * and is not made on the main event loop.
     *
     * @return null if an optional port cannot be opened
     */
    @Nullable
    Transport connect(Use use, MemberId self, @Nullable UUID ensembleId, TransportListener listener);

    /** Listens at another address from now on, if the port is open. Returns at once. */
    void move(EnsembleServer self);

    /** The servers that have answered as another ensemble, and have not connected since. On the main event loop. */
    default List<ForeignServer> foreignServers() {
        return List.of();
    }

    /** Sets the {@link ForeignServer#origin} that servers of other ensembles are told. On the main event loop. */
    default void setOrigin(String origin) {}

    void close();
}
