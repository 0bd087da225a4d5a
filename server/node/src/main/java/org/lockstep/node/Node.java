package org.lockstep.node;

import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input.CarryOver;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.node.host.Closer;
import org.lockstep.node.host.Host;
import org.lockstep.node.host.NodeOptions;
import org.lockstep.node.host.PeerNetwork;
import org.lockstep.node.host.Platform;
import org.lockstep.node.host.Storage;
import org.lockstep.node.membership.MembershipReporter;
import org.lockstep.server.config.EnsembleConfig;

/**
 * One server of an ensemble, from its start to its end. It opens and repairs the storage, runs a replica on it, keeps
 * the membership, and opens everything again after a state transfer, damage or a change of role.
 *
 * <p>A node makes no thread, reads no clock and touches no file: all that comes from its {@link Host}. The host must
 * not let {@link #start}, {@link #close} and a {@linkplain Host#runExclusively reopening} overlap.
 */
@NullMarked
public final class Node {
    private final Host host;
    private final MembershipReporter reporter;
    private final Closer closer = new Closer();
    private @Nullable Platform platform;
    private boolean closed;
    private volatile boolean reopenPending;
    private volatile int reopenCount;
    private volatile EnsembleConfig ensemble;
    /** The disk knows nothing of a view without this server, so that is carried over to the next opening. */
    private volatile @Nullable ViewRecord lastDecided;

    /** Whether the data is from a history that the ensemble has left. After a crash, the next process notices too. */
    private volatile boolean outvoted;

    /** The ensemble that has all the znodes of this server, which is therefore about to get a blank disk. */
    private volatile @Nullable UUID joins;

    public Node(Host host) {
        this.host = host;
        NodeOptions options = host.options();
        ensemble = options.configured();
        reporter = new MembershipReporter(options, host.files());
    }

    /**
     * Opens the node. It must be closed even if this fails.
     *
     * @throws StartRefusedException if the data cannot be used; also whatever the host throws
     */
    public void start() {
        openRepaired(CarryOver.NONE);
    }

    private void openRepaired(CarryOver carried) {
        try {
            openWithAllFiles(carried);
        } catch (CondemnedException e) {
            closeForReopening(false);
            openWithAllFiles(carried);
        }
    }

    private void openWithAllFiles(CarryOver carried) {
        while (true) {
            try {
                open(carried);
                return;
            } catch (RuntimeException e) {
                if (!host.hasFilesToRestore()) {
                    throw e;
                }
                closeForReopening(false);
            }
        }
    }

    private void closeForReopening(boolean planned) {
        host.beforeReopening();
        closeOpening(planned);
    }

    private void open(CarryOver carried) {
        Platform opened = host.open(closer);
        platform = opened;
        opened.setReopener(() -> restartLater(opened));
        NodeOptions options = host.options();
        Storage storage = opened.openStorage(ServerMembership.hasPeers(ensemble, options.configured(), opened.owner()));
        UUID target = joins;
        if (target != null || outvoted) {
            if (target != null) {
                storage.replaceToJoin(target);
            } else {
                storage.replaceHistory();
            }
            joins = null;
            outvoted = false;
            lastDecided = null;
            ensembleChanged(options.configured());
        }
        PeerNetwork network = opened.openNetwork();
        ServerMembership membership =
                new ServerMembership(options, ensemble, opened, network, host.files(), this::ensembleChanged);
        DiskRepair repair = new DiskRepair(opened, storage, membership);
        OpenDisk disk = repair.open(lastDecided);
        Opening opening = repair.closingOnFailure(
                disk.log(),
                () -> new Opening(host, opened, membership, disk, repair, reporter, carried, new Reopener()));
        opening.start(closer);
    }

    private void ensembleChanged(EnsembleConfig next) {
        ensemble = next;
        host.ensembleChanged(next);
    }

    private final class Reopener implements Opening.Reopener {
        @Override
        public void reopen(@Nullable ViewRecord decided, CarryOver carried, boolean isOutvoted) {
            lastDecided = decided;
            outvoted = isOutvoted;
            reopenLater(carried);
        }

        @Override
        public void join(UUID ensembleId) {
            joins = ensembleId;
            reopenLater(CarryOver.NONE);
        }
    }

    private void reopenLater(CarryOver carried) {
        reopenPending = true;
        runLater(() -> {
            reopenPending = false;
            reopen(carried, false);
        });
    }

    /** Does nothing if that opening ends for another reason first. */
    private void restartLater(Platform requester) {
        runLater(() -> {
            if (platform == requester && !reopenPending) {
                reopen(CarryOver.NONE, true);
            }
        });
    }

    private void runLater(Runnable reopening) {
        host.runExclusively(() -> {
            try {
                reopening.run();
            } catch (RuntimeException e) {
                host.onFatal("the server could not be reopened", e);
            }
        });
    }

    private void reopen(CarryOver carried, boolean planned) {
        if (!closed) {
            closeForReopening(planned);
            reopenCount++;
            openRepaired(carried);
        }
    }

    /** Any thread. */
    public int reopenCount() {
        return reopenCount;
    }

    /**
     * Puts everything on disk and releases the storage.
     *
     * @param planned whether to leave the view and answer the requests in flight first; a failed node cannot
     */
    public void close(boolean planned) {
        closed = true;
        closeOpening(planned);
    }

    private void closeOpening(boolean planned) {
        Platform opened = platform;
        platform = null;
        if (opened != null) {
            closer.add(() -> opened.beforeClose(planned));
        }
        closer.closeAll(host::closeFailed);
    }
}
