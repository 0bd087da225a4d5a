package org.lockstep.server;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntConsumer;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.log.DataDirectory;
import org.lockstep.log.ExpectedEnsemble;
import org.lockstep.log.files.DataDirectoryException;
import org.lockstep.log.files.ReserveFile;
import org.lockstep.log.files.StorageOptions;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.log.znodes.LmdbState;
import org.lockstep.log.znodes.StateImport;
import org.lockstep.replica.DeadlyRequests;
import org.lockstep.replica.ReplicaResources;
import org.lockstep.replica.StateDiffersException;
import org.lockstep.replica.catchup.LogFit;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.membership.StandaloneGrowth;
import org.lockstep.state.IncomingState;
import org.lockstep.state.Membership;
import org.lockstep.state.OutgoingState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What each incarnation of this server in the ensemble begins with: its log, its core, and connections to the others. */
final class ServerResources implements ReplicaResources {
    private static final Logger LOG = LoggerFactory.getLogger(ServerResources.class);

    private final ServerConfig config;
    private final ServerMembership membership;
    private final PeerPort port;
    private final DataDirectory directory;
    private final MetricRegistry metrics;
    private final SecureRandom random = new SecureRandom();
    private final IntConsumer restart;
    private EnsembleMember core;
    private int exclusions;
    private LmdbState store;
    private DiskRoom room;
    private DeadlyRequests deadlyRequests;

    /**
     * @param exclusions what the core before has left to the first one here
     * @param restart opens everything again, and is told the same of the last core; called from a thread that it must not wait for
     */
    ServerResources(ServerConfig config, ServerMembership membership, PeerPort port, DataDirectory directory, MetricRegistry metrics,
            int exclusions, IntConsumer restart) {
        this.exclusions = exclusions;
        this.restart = restart;
        this.config = config;
        this.membership = membership;
        this.port = port;
        this.directory = directory;
        this.metrics = metrics;
    }

    @Override
    public Roster adopt(Membership next) {
        return membership.adopt(next);
    }

    @Override
    public boolean hasOtherRole(ViewRecord known) {
        return membership.hasOtherRole(known);
    }

    /** Opens the data directory; what a member of an ensemble finds damaged there is set aside. */
    static DataDirectory openDirectory(ServerConfig config, EnsembleConfig configured) {
        new ReserveFile(config.dataDir()).releaseIfNeeded();
        new ReserveFile(config.dataLogDir()).releaseIfNeeded();
        return !ServerMembership.hasPeers(config, configured)
                ? DataDirectory.open(config.dataDir(), config.dataLogDir(), StorageOptions.DEFAULT)
                : DataDirectory.openMember(config.dataDir(), config.dataLogDir(), StorageOptions.DEFAULT);
    }

    @Override
    public MemberLog openLog() {
        if (!membership.hasPeers()) {
            return LmdbLog.open(directory, config.fsyncPolicy(), StorageOptions.DEFAULT, metrics);
        }
        try {
            return LmdbLog.openMember(directory, config.fsyncPolicy(), StorageOptions.DEFAULT, metrics);
        } catch (DataDirectoryException e) {
            if (!e.isDamage() || store != null) {
                throw e;
            }
            directory.replaceDisk(StorageOptions.DEFAULT, e.getMessage());
            return LmdbLog.openMember(directory, config.fsyncPolicy(), StorageOptions.DEFAULT, metrics);
        }
    }

    /** Opens the log for the first time. The files of another server are replaced first, if they hold no votes. */
    MemberLog openOwnLog(DiskOwnership ownership) {
        MemberLog log = openLog();
        OptionalInt other;
        try {
            other = ownership.replaceableOwner(log.recovered());
        } catch (RuntimeException e) {
            log.close();
            throw e;
        }
        if (other.isEmpty()) {
            return log;
        }
        log.close();
        directory.replaceCopy(StorageOptions.DEFAULT, other.getAsInt());
        return openLog();
    }

    /** Opens the state; a member of an ensemble sets a damaged one aside and begins with an empty one. */
    LmdbState openState() {
        try {
            return LmdbState.open(directory, StorageOptions.DEFAULT, metrics);
        } catch (DataDirectoryException e) {
            if (!e.isDamage() || !membership.othersHaveState()) {
                throw e;
            }
            directory.replaceState(StorageOptions.DEFAULT, e.getMessage());
            return LmdbState.open(directory, StorageOptions.DEFAULT, metrics);
        }
    }

    /**
     * A member of an ensemble whose state turns out to be damaged sets it aside when it opens its directory again. Returns whether
     * that is so.
     */
    boolean noteDamage(Throwable cause) {
        boolean damage = cause instanceof DataDirectoryException e && e.isDamage() || cause instanceof StateDiffersException;
        return damage && membership.othersHaveState() && directory.condemnState();
    }

    /**
     * What the core is told of this disk. A log that does not go on from where the state stands is no base for this server: one
     * of them was damaged, or is an older copy. And a disk made in place of a damaged one is not blank like a new one.
     *
     * @param applied where the state stands
     */
    Recovered fitted(MemberLog log, Position applied) {
        Recovered found = log.recovered();
        if (membership.isAlone() || found.damaged()) {
            return found;
        }
        if (found.installed() == null && found.staged().isEmpty()) {
            return directory.isReplacement() ? asReplacement(found) : found;
        }
        Recovered fitted = LogFit.of(log, applied, config.fsyncPolicy().isLazy());
        if (fitted == null) {
            directory.condemnDisk();
            throw new SetAsideException(directory.logFile() + " has no view after " + found.installed().viewId()
                    + ", but the state is at " + applied + ": the log is an older copy and has lost its Paxos promises");
        }
        if (membership.follows()) {
            LogFit.leaveBehind(log, applied);
        }
        if (fitted.damaged() && fitted.staged().isEmpty() && LogFit.hasFollowed(log, applied)) {
            LOG.info("This server was outside the view when it stopped, at {}: it catches up from the other servers", applied);
        } else if (fitted.damaged() && fitted.staged().isEmpty()) {
            LOG.warn("The state is at {}, and the log does not continue from there: this server rejoins by state transfer", applied);
        }
        return fitted;
    }

    private Recovered asReplacement(Recovered found) {
        LOG.warn("This data directory is empty and belongs to an existing ensemble: waiting for data from the other servers. To "
                + "let it take part in the first view of a new ensemble, remove REPLACES-DAMAGED from {}", directory.path());
        return found.withoutBase(false);
    }

    /**
     * Refuses a start that can never come to a view: a server alone waits for nobody.
     *
     * @param applied where the state stands
     */
    void requireStart(Recovered found, Position applied) throws StartException {
        membership.requireStart(directory, newSelf(), found, applied);
        // A member whose state is in a later view than its log repairs itself: see fitted().
        if (membership.isAlone() || found.installed() == null || applied.viewId() <= found.installed().viewId()) {
            LossGuard.check(directory, found, applied, config.fsyncPolicy());
        }
    }

    @Override
    public EnsembleMember begin(Recovered found) {
        core = membership.newCore(newSelf(), found);
        core.setExclusions(exclusions);
        exclusions = 0;
        return core;
    }

    /** The core of the current incarnation. */
    EnsembleMember core() {
        return core;
    }

    /** See {@link StandaloneGrowth#formerId}. */
    int formerServerId(MemberLog log) {
        return new StandaloneGrowth(newSelf()).formerId(log);
    }

    private MemberId newSelf() {
        return new MemberId(membership.ensemble().myId(), UUID.fromString(directory.diskId()), random.nextLong());
    }

    /** Finds out whether the process before died over a request; what is left out for that, the log knows from now on. */
    void lookAtLastDeath(MemberLog log) throws StartException {
        Path file = directory.path().resolve(DeadlyRequests.FILE);
        try {
            List<DeadlyRequests.Request> leftOut =
                    config.leaveOutRequests().stream().map(DeadlyRequests.Request::parse).toList();
            deadlyRequests = DeadlyRequests.open(file, directory.bootId(), log.record(DeadlyRequests.RECORD),
                    log.record(DeadlyRequests.HELD_RECORD), leftOut, membership.isAlone());
        } catch (IOException e) {
            throw new StartException(ExitCode.UNABLE_TO_ACCESS_DATADIR, file + " cannot be used (" + e.getMessage()
                    + "); give this server's user write access to it, or delete the file", e);
        }
        if (deadlyRequests.hasChanged()) {
            log.putRecord(DeadlyRequests.RECORD, deadlyRequests.encode());
        }
    }

    @Override
    public DeadlyRequests deadlyRequests() {
        return deadlyRequests;
    }

    /** From now on this is the state that others may copy. */
    void setState(LmdbState opened, DiskRoom itsRoom) {
        store = opened;
        room = itsRoom;
        room.reportTo(store::setDiskSpace);
    }

    @Override
    public OutgoingState exportState(int chunkBytes, long growthBytesMax) {
        return store.export(chunkBytes, growthBytesMax);
    }

    /** By how much the state's file may grow while it is checked: no client is to be refused for that. */
    long scrubGrowthBytesMax() {
        return Math.max(0, room.sizes().usableBytes() - config.diskReserveBytes()) / 2;
    }

    @Override
    public IncomingState importState(byte[] header) {
        return StateImport.open(directory, StorageOptions.DEFAULT, header);
    }

    @Override
    public void startOver(int exclusionsNow) {
        restart.accept(exclusionsNow);
    }

    @Override
    public Set<Integer> otherServerIds() {
        return membership.otherServerIds(core.decided());
    }

    @Override
    public boolean isObserver() {
        return membership.follows();
    }

    @Override
    public Transport connect(EnsembleMember core, TransportListener listener) {
        UUID ensembleId = core.decided() == null ? ExpectedEnsemble.of(directory) : core.decided().ensembleId();
        return port.connect(membership, core.self(), ensembleId, listener);
    }

    /** What is damaged on this disk will be set aside when it is opened again. */
    static final class SetAsideException extends RuntimeException {
        private static final long serialVersionUID = 1;

        SetAsideException(String message) {
            super(message);
        }
    }
}
