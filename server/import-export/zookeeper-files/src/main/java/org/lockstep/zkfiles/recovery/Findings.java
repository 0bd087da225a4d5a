package org.lockstep.zkfiles.recovery;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * What one server's directory holds, after its log was replayed.
 *
 * @param view the last view that the server knew of; null if its log does not say
 * @param coverage which of the ensemble's writes are known to be here
 * @param policy the name of the fsync policy
 * @param rebooted whether the machine rebooted after the server last joined a view; null if it never joined one
 * @param lastZxid the last zxid that is here
 * @param safeZxid sessions that have seen a later zxid may have seen a missing write; at most {@code lastZxid}
 * @param lastTime when the last log entry was written; null if the log no longer has it
 * @param replayedSlots how many slots followed the last checkpoint
 * @param problems damage that was found, one line each
 */
@NullMarked
public record Findings(
        @Nullable ViewRecord view,
        Coverage coverage,
        int featureLevel,
        String policy,
        @Nullable Boolean rebooted,
        long lastZxid,
        long safeZxid,
        @Nullable Instant lastTime,
        long replayedSlots,
        long nodeCount,
        int sessionCount,
        int ephemeralCount,
        List<String> problems) {

    /** Which of the writes that were acknowledged in the last known view are here. */
    public enum Coverage {
        /** All of them. */
        COMPLETE,
        /** Those that this server had fsynced. Others may have fsynced more. */
        FSYNCED,
        /** Those that the server had received. It was an observer, or a voter outside the view. */
        NOT_A_MEMBER,
        /** Those in front of the damage. */
        DAMAGED,
        /** Those before a moment at which the server went on: it wrote a snapshot, or its files were copied. */
        COPIED
    }

    public Findings {
        problems = List.copyOf(problems);
    }

    /** The findings of a snapshot or a copy that reaches up to {@code zxid}, with one more problem. */
    Findings copied(@Nullable ViewRecord lastView, long zxid, String problem) {
        return new Findings(
                lastView,
                Coverage.COPIED,
                featureLevel,
                policy,
                null,
                zxid,
                Math.min(safeZxid, zxid),
                lastTime,
                replayedSlots,
                nodeCount,
                sessionCount,
                ephemeralCount,
                Stream.concat(problems.stream(), Stream.of(problem)).toList());
    }

    /** Whether the other voters could have decided a later view without this server. */
    public boolean laterViewPossible() {
        return view == null
                || coverage == Coverage.NOT_A_MEMBER
                || view.voters().size() > view.majority();
    }
}
