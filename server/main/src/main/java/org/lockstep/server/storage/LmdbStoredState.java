package org.lockstep.server.storage;

import com.codahale.metrics.MetricRegistry;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.node.host.Closer;
import org.lockstep.node.host.StoredState;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateStore;
import org.lockstep.wire.MalformedRecordException;

/** A node's stored state, with the watcher of its free space. */
@NullMarked
public final class LmdbStoredState implements StoredState {
    private final StateStore store;
    private final DataDirectory directory;
    private final Supplier<ServerConfig> config;
    private final MetricRegistry metrics;
    private final Closer closer;
    private volatile @Nullable DiskRoom room;
    private volatile @Nullable StateMachine loaded;

    LmdbStoredState(
            StateStore store,
            DataDirectory directory,
            Supplier<ServerConfig> config,
            MetricRegistry metrics,
            Closer closer) {
        this.store = store;
        this.directory = directory;
        this.config = config;
        this.metrics = metrics;
        this.closer = closer;
    }

    public StateStore store() {
        return store;
    }

    /** Only after {@link #load}. */
    public DiskRoom room() {
        return Objects.requireNonNull(room);
    }

    /** By how much the state's files may grow while it is checked, so that no client is refused because of that. */
    public long scrubGrowthBytesMax() {
        return store.diskSpace().spareBytes();
    }

    @Override
    public StateMachine load() {
        StateMachine machine = newStateMachine(store, config.get());
        // The watcher reads the count without synchronization: an outdated one is good enough.
        room = closer.add(new DiskRoom(
                directory,
                store,
                () -> config.get().diskReserveBytes(),
                () -> config.get().hasDefaultDiskReserve(),
                machine::ephemeralCount,
                () -> config.get().ensemble().size(),
                metrics));
        loaded = machine;
        return machine;
    }

    static StateMachine newStateMachine(StateStore store, ServerConfig now) {
        StateOptions options = new StateOptions(
                now.skipAcl(),
                now.extendedTypesEnabled(),
                now.enforceQuota(),
                now.reconfigEnabled(),
                now.digestAuthEnabled(),
                now.cacheBytes());
        try {
            return new StateMachine(store, options);
        } catch (RuntimeException e) {
            store.check(); // tables that contradict each other may have lost entries to a damaged page
            if (e.getCause() instanceof MalformedRecordException unreadable) { // its checksum was right
                throw DirectoryFormat.otherVersion(now.dataDir(), unreadable.getMessage());
            }
            throw e;
        }
    }

    @Override
    public CheckpointStore checkpoints() {
        // The checkpoint thread reads the level without synchronization, but sees at least that of its checkpoint.
        StateMachine machine = Objects.requireNonNull(loaded);
        return new StoredCheckpoints(store, () -> directory.markFeatureLevel(machine.featureLevel()), room());
    }

    @Override
    public @Nullable OutgoingState export(int chunkBytes, long growthBytesMax) {
        return store.export(chunkBytes, growthBytesMax);
    }

    @Override
    public @Nullable Throwable findDamage() {
        try {
            store.check();
            return null;
        } catch (DataDirectoryException damage) {
            return damage;
        }
    }

    @Override
    public boolean explains(Throwable failure) {
        return failure instanceof DataDirectoryException && store.health().isDamaged();
    }

    @Override
    public String reasonOf(Throwable failure) {
        return Damage.reason(failure.getMessage());
    }
}
