package org.lockstep.node.host;

import com.codahale.metrics.MetricRegistry;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.replica.view.ViewListener;
import org.lockstep.server.config.EnsembleConfig;

/**
 * The clock, randomness, storage, network and client service of one opening of a node. The methods that open or start
 * something are called in the order of their declaration, and not on the main event loop.
 */
@NullMarked
public interface Platform {
    MainLoop loop();

    MetricRegistry metrics();

    /** A number that no other incarnation of this server has. */
    long newIncarnation();

    /** The core's options among these servers, with an id for the ensemble in case this server founds one. */
    EnsembleOptions coreOptions(EnsembleConfig servers);

    ReplicaOptions replicaOptions(int slotBytesMax);

    /** @param reopen closes this opening as a planned stop does, and begins another. Any thread; returns at once */
    default void setReopener(Runnable reopen) {}

    /** Whether a server without any data may start a new tree. It may always join one. */
    default boolean mayStartEmpty() {
        return true;
    }

    /** This server knows a view, so it has no further use for a permission to start empty. On the main event loop. */
    default void viewDecided() {}

    /** Can be read before the storage is open. */
    OwnerRecord owner();

    /** @param hasPeers whether other servers can supply the data, so that damaged files may be quarantined */
    Storage openStorage(boolean hasPeers);

    PeerNetwork openNetwork();

    /** Connects the front end to a replica that has not started yet, and returns its listener for views. */
    ViewListener attach(Backend backend);

    /** The replica has started: accepts clients. May wait for {@link Host#ready}. */
    void serve();

    /** Called on the main event loop after {@link #attach}: periodically, and often after a change. */
    default void checkSettings() {}

    /** @param planned whether the requests in flight are to be answered before anything is closed */
    void beforeClose(boolean planned);
}
