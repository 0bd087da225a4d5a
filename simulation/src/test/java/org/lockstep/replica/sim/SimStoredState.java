package org.lockstep.replica.sim;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.node.host.StoredState;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;

/** The stored state as one process has opened it. The process may crash before or after each checkpoint. */
@NullMarked
record SimStoredState(Simulation simulation, Machine machine, StateDisk stored) implements StoredState {
    /** For cold caches: about one znode stays on the heap. */
    private static final int CACHE_BYTES = 2048;

    @Override
    public StateMachine load() {
        if (!simulation.hasColdCaches()) {
            return machine.storedState();
        }
        StateOptions usual = simulation.settings().stateOptions(machine.serverId());
        StateOptions withoutCache = new StateOptions(
                usual.skipAcl(),
                usual.extendedTypes(),
                usual.enforceQuota(),
                usual.reconfigEnabled(),
                usual.digestAuth(),
                CACHE_BYTES);
        return new StateMachine(new ColdCache(simulation.world(), machine, stored), withoutCache);
    }

    @Override
    public CheckpointStore checkpoints() {
        SimConfig config = simulation.config();
        CheckpointStore store = new CheckpointStore() {
            @Override
            public void write(Checkpoint checkpoint) {
                SimStoredState.this.write(checkpoint);
            }

            @Override
            public long extraLogBytesMax() {
                return Math.min(
                        machine.directory().extraLogBytesMax(),
                        machine.volume().diskSpace().extraLogBytesMax());
            }

            @Override
            public long changeBytesMax() {
                return machine.volume().diskSpace().changeBytesMax();
            }
        };
        store = machine.overrides.store.apply(store);
        return config.hasBacklogs() ? new CompactedStore(store, config.hasLowDisk(machine.serverId())) : store;
    }

    private void write(Checkpoint checkpoint) {
        machine.maybeCrash();
        simulation.checker().checkpointed(machine, Positions.ofMark(checkpoint.mark()));
        if (machine.disk().files != null) {
            machine.disk().files.mayRefuseState();
        }
        stored.write(checkpoint);
        machine.volume().written();
        machine.maybeCrash();
    }

    @Override
    public @Nullable OutgoingState export(int chunkBytes, long growthBytesMax) {
        if (stored.mark() != null) {
            simulation.offeredBytes().put(ByteBuffer.wrap(stored.mark()), stored.bytes());
        }
        return stored.copyOut();
    }

    /** An open state is never damaged here, so a contradiction in it fails the run. */
    @Override
    public @Nullable Throwable findDamage() {
        return null;
    }

    @Override
    public boolean explains(Throwable failure) {
        return failure instanceof SimDirectory.Damaged;
    }

    @Override
    public String reasonOf(Throwable failure) {
        return String.valueOf(failure.getMessage());
    }
}
