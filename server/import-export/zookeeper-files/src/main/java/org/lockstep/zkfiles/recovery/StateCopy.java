package org.lockstep.zkfiles.recovery;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.directory.StoppedDirectory;
import org.lockstep.ensemble.core.Position;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.OutgoingState;
import org.lockstep.store.StateFiles;
import org.lockstep.store.StateStore;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.upgrade.Conversion;
import org.lockstep.store.upgrade.OldFiles;
import org.lockstep.store.upgrade.OldState;

/** Checks a stopped server's checkpoint and copies it into a blank data directory, as a state transfer does. */
@NullMarked
final class StateCopy {
    /** A state that the server had received from a peer and was about to use. It has a position once it is complete. */
    private static final String RECEIVED_FILE = DataFiles.MANIFEST_FILE + ".import";

    private static final int CHUNK_BYTES = 1 << 20;

    private StateCopy() {}

    /**
     * Copies the newest intact state of {@code source} to {@code target}.
     *
     * @param problems receives the reason if the server's own state is unusable
     * @return the position of the copy; {@link Position#START} if there is none
     */
    static Position newest(StoppedDirectory source, DataFiles target, List<String> problems) throws IOException {
        DataFiles own = source.state(DataFiles.MANIFEST_FILE, target.path(), target.bootId());
        Position position = Position.START;
        if (source.isStateCondemned()) {
            problems.add(StateFiles.mainFile(own) + " is not used, because the server had found it damaged");
        } else {
            position = copyIfNewer(own, target, position, problems);
        }
        DataFiles received = source.state(RECEIVED_FILE, target.path(), target.bootId());
        return StateFiles.exists(received) ? copyIfNewer(received, target, position, null) : position;
    }

    private static Position copyIfNewer(
            DataFiles source, DataFiles target, Position than, @Nullable List<String> problems) {
        try {
            Path old = OldFiles.insteadOf(source.manifestFile());
            return old == null ? copyTables(source, target, than) : convert(old, source.diskId(), target, than);
        } catch (DataDirectoryException e) {
            if (!e.isDamage()) {
                throw e;
            }
            if (problems != null) {
                problems.add(Damage.reason(String.valueOf(e.getMessage())));
            }
            return than;
        }
    }

    private static Position copyTables(DataFiles source, DataFiles target, Position than) {
        try (StateStore state = StateStore.open(source, new MetricRegistry())) {
            Position position = Positions.ofMark(state.mark());
            if (position.compareTo(than) <= 0) {
                return than;
            }
            state.check();
            try (OutgoingState from = Objects.requireNonNull(state.export(CHUNK_BYTES, Long.MAX_VALUE));
                    ReceivedState to = StateFiles.receive(target, from.header())) {
                for (byte[] chunk = from.next(); chunk != null; chunk = from.next()) {
                    to.write(chunk);
                }
                to.activate();
            }
            return position;
        }
    }

    private static Position convert(Path file, String diskId, DataFiles target, Position than) {
        try (OldState old = OldState.open(file, diskId)) {
            if (old == null || Positions.ofMark(old.mark()).compareTo(than) <= 0) {
                return than;
            }
            Conversion.receive(old, target, StateFiles.limits());
            Objects.requireNonNull(StateFiles.received(target)).activate();
            return Positions.ofMark(old.mark());
        }
    }
}
