package org.lockstep.server.storage;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.ExpectedEnsemble;
import org.lockstep.directory.ServerDirectories;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.files.OwnerOnly;
import org.lockstep.files.ReserveFile;
import org.lockstep.files.StorageOptions;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.node.host.Closer;
import org.lockstep.node.host.Storage;
import org.lockstep.node.host.StoredState;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.apply.MissingWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.IncomingState;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateFiles;
import org.lockstep.store.StateStore;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.upgrade.Conversion;

/** A node's storage in a {@link DataDirectory}. */
@NullMarked
public final class LmdbStorage implements Storage {
    private static final StorageOptions OPTIONS = StorageOptions.DEFAULT;

    private final Supplier<ServerConfig> liveConfig;
    private final ServerConfig config;
    private final MetricRegistry metrics;
    private final Closer closer;
    private final ServerDirectories directories;
    private final DataDirectory directory;
    private @Nullable ReceivedState imported;
    private volatile @Nullable LmdbStoredState state;
    private volatile @Nullable LmdbLog log;
    private volatile boolean discardsState;

    /** @param hasPeers whether damaged files may be quarantined */
    public LmdbStorage(
            Supplier<ServerConfig> liveConfig,
            DataCustody custody,
            boolean hasPeers,
            MetricRegistry metrics,
            Closer closer) {
        this.liveConfig = liveConfig;
        this.config = liveConfig.get();
        this.metrics = metrics;
        this.closer = closer;
        new ReserveFile(config.dataDir()).releaseIfNeeded();
        new ReserveFile(config.dataLogDir()).releaseIfNeeded();
        directories = custody.take(config);
        directory = closer.add(directories.open(OPTIONS, hasPeers));
        closer.add(this::afterStateClosed);
    }

    private void afterStateClosed() throws IOException {
        if (discardsState) {
            StateFiles.discard(directory);
        }
    }

    public DataDirectory directory() {
        return directory;
    }

    /** Only after {@link #openState}. */
    public LmdbStoredState state() {
        return Objects.requireNonNull(state);
    }

    @Override
    public UUID diskId() {
        return UUID.fromString(directory.diskId());
    }

    @Override
    public Path path() {
        return directory.path();
    }

    @Override
    public Path logPath() {
        return directory.logPath();
    }

    @Override
    public Path logFile() {
        return directory.logFile();
    }

    @Override
    public MemberLog openLog(boolean hasPeers) {
        LmdbLog opened = hasPeers
                ? LmdbLog.openMember(directory, config.fsyncPolicy(), OPTIONS, metrics)
                : LogRepair.open(directory, () -> LmdbLog.open(directory, config.fsyncPolicy(), OPTIONS, metrics));
        log = opened;
        return opened;
    }

    /** Whether this server's log, as a member, has slots after {@code applied}. It may have been closed. */
    boolean hasSlotsAfter(Position applied) {
        LmdbLog last = Objects.requireNonNull(log);
        return last.copiedUpTo() == null && last.last().compareTo(applied) > 0;
    }

    /** Every use of the state begins here, so the data of an older release is converted before the first. */
    private DataDirectory converted() {
        Conversion.run(directory, StateFiles.limits());
        return directory;
    }

    @Override
    public StoredState openState() {
        StateStore store = closer.add(StateStore.open(converted(), metrics));
        LmdbStoredState opened = new LmdbStoredState(store, directory, liveConfig, metrics, closer);
        state = opened;
        return opened;
    }

    @Override
    public boolean testState(Predicate<StateMachine> test) {
        try (StateStore store = StateStore.open(converted(), new MetricRegistry())) {
            return test.test(LmdbStoredState.newStateMachine(store, config));
        }
    }

    @Override
    public IncomingState importState(byte[] header, int featureLevel) {
        directory.markFeatureLevel(featureLevel);
        return state().store().receive(header);
    }

    @Override
    public @Nullable Position importedPosition() {
        imported = StateFiles.received(converted());
        return imported == null ? null : Positions.ofMark(imported.mark());
    }

    @Override
    public void activateImport() {
        Objects.requireNonNull(imported).activate();
    }

    @Override
    public void discardImport() {
        if (imported != null) {
            imported.close();
        }
        StateFiles.discardReceived(directory);
    }

    @Override
    public void discardStateOnClose() {
        discardsState = true;
    }

    @Override
    public boolean isDamage(Throwable failure) {
        return failure instanceof DataDirectoryException e && e.isDamage();
    }

    @Override
    public void replaceDisk(String reason) {
        directory.replaceDisk(OPTIONS, reason);
    }

    @Override
    public void replaceHistory() {
        directory.replaceHistory(OPTIONS);
    }

    @Override
    public void replaceCopy(int ownerId, boolean hasView) {
        directory.replaceCopy(OPTIONS, ownerId, hasView || mayHaveData());
    }

    /** Below feature level 5, an observer's log is empty, so only its state shows that it had joined an ensemble. */
    private boolean mayHaveData() {
        if (directory.featureLevel() > FeatureLevelMark.TABLES || directory.setAsideCount() > 0) {
            return true; // a blank state may have replaced a damaged or discarded one
        }
        try (StateStore store = StateStore.open(converted(), new MetricRegistry())) {
            return !Positions.ofMark(store.mark()).equals(Position.START);
        } catch (DataDirectoryException unreadable) {
            return true;
        }
    }

    @Override
    public void replaceUnused() {
        directory.replaceUnused(OPTIONS);
    }

    @Override
    public void replaceToJoin(UUID ensembleId) {
        directory.replaceToJoin(OPTIONS, ensembleId);
    }

    @Override
    public void replaceState(String reason) {
        directory.replaceState(reason);
    }

    @Override
    public void condemnDisk() {
        directory.condemnDisk();
    }

    @Override
    public boolean condemnState() {
        return directory.condemnState();
    }

    @Override
    public boolean isReplacement() {
        return directory.isReplacement();
    }

    @Override
    public @Nullable UUID expectedEnsembleId() {
        return ExpectedEnsemble.of(directory);
    }

    @Override
    public @Nullable MissingWrites findMissingWrites(Recovered log, Position applied) {
        try {
            return MissingWrites.find(log, applied, directory.path());
        } catch (IOException e) {
            throw directory.unusable("cannot read a file in " + directory.path(), e);
        }
    }

    @Override
    public DeadlyRequests openDeadlyRequests(MemberLog log, boolean alone) {
        directories.opened(); // this is the last step of an opening that reads the directory
        Path file = directory.path().resolve(DeadlyRequests.FILE);
        List<DeadlyRequests.Request> leftOut = config.leaveOutRequests().stream()
                .map(DeadlyRequests.Request::parse)
                .toList();
        try {
            return DeadlyRequests.open(
                    OwnerOnly.ensureFile(file),
                    directory.bootId(),
                    log.record(DeadlyRequests.RECORD),
                    log.record(DeadlyRequests.HELD_RECORD),
                    leftOut,
                    alone);
        } catch (IOException e) {
            throw new StartException(
                    ExitCode.UNABLE_TO_ACCESS_DATADIR,
                    file + " cannot be used (" + e.getMessage()
                            + "); give this server's user write access to it, or delete the file",
                    e);
        }
    }
}
