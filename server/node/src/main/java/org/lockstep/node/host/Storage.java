package org.lockstep.node.host;

import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.apply.MissingWrites;
import org.lockstep.state.IncomingState;
import org.lockstep.state.machine.StateMachine;

/** An open data directory. It reports damage and carries out repairs, but the node decides on them. */
@NullMarked
public interface Storage {
    /** Changes when the disk is replaced. */
    UUID diskId();

    /** Where the state is. Like the next two, only for messages. */
    Path path();

    Path logPath();

    Path logFile();

    /** @param hasPeers whether other servers can supply a damaged end of the log */
    MemberLog openLog(boolean hasPeers);

    StoredState openState();

    /** Opens the state just for {@code test}, and stores nothing that it applies. The state must be closed. */
    boolean testState(Predicate<StateMachine> test);

    /**
     * Begins to store the state of another server, in place of any earlier copy. Any thread.
     *
     * @param featureLevel the ensemble's, which decides the format of the files
     */
    IncomingState importState(byte[] header, int featureLevel);

    /** The position of a state that was copied completely, and is not in use yet. Null if there is none. */
    @Nullable
    Position importedPosition();

    /** Puts that state in the place of this server's own, which must be closed. */
    void activateImport();

    /** Deletes a copied state, if there is one. None may be being written. Any thread. */
    void discardImport();

    /** Has the state deleted when this opening ends, to make room for another server's. The log and its votes stay. */
    void discardStateOnClose();

    /** Whether this failure means that stored data is of no use. */
    boolean isDamage(Throwable failure);

    /** Quarantines everything, and makes a blank disk that {@link #isReplacement}. Nothing may be open. */
    void replaceDisk(String reason);

    /** As {@link #replaceDisk}, for sound data of a history that the ensemble has left. */
    void replaceHistory();

    /**
     * Moves the files of another server aside, and makes a blank disk. Nothing may be open.
     *
     * @param hasView whether their log holds a decided view. If so, or if they hold data, the new disk
     *     {@link #isReplacement}
     */
    void replaceCopy(int ownerId, boolean hasView);

    /** Moves the files aside, and makes a blank disk that may found an ensemble. Nothing may be open. */
    void replaceUnused();

    /** Moves the files aside, and makes a blank disk with this {@link #expectedEnsembleId}. Nothing may be open. */
    void replaceToJoin(UUID ensembleId);

    /** Quarantines the state, and makes an empty one. The log and its votes stay. */
    void replaceState(String reason);

    /** Has the disk replaced at the next opening. */
    void condemnDisk();

    /** Has the state replaced at the next opening. Returns false if that cannot be recorded. Any thread. */
    boolean condemnState();

    /** Whether this disk was made in place of a damaged one. */
    boolean isReplacement();

    /** The only ensemble that a disk without a view may join; null for any. */
    @Nullable
    UUID expectedEnsembleId();

    /** See {@link MissingWrites#find}. Must precede {@link #openDeadlyRequests}, which overwrites the evidence. */
    @Nullable
    MissingWrites findMissingWrites(Recovered log, Position state);

    /** Finds out whether the previous process crashed while it applied a request. */
    DeadlyRequests openDeadlyRequests(MemberLog log, boolean alone);
}
