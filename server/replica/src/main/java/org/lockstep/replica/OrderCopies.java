package org.lockstep.replica;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.checkpoint.LogTrimmer;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.view.CurrentView;
import org.lockstep.state.machine.StateMachine;

/**
 * Hands the order to whoever keeps a copy of it outside the ensemble, part by part. The log keeps what he has not had yet, for a while:
 * he may never come back. On the main event loop.
 */
public final class OrderCopies {
    private static final long PATIENCE_MILLIS = 60_000;
    private static final int READERS_MAX = 16;
    private static final long POLL_MILLIS = 1000;
    /** The log record that says whether readers were present when the server stopped. */
    private static final String FOLLOWED = "backup.followed";

    private final MainLoop loop;
    private final EnsembleClock clock;
    private final LogSide log;
    private final LogTrimmer trimmer;
    private final StateMachine state;
    private final Applier applier;
    private final CurrentView view;
    /** What lets go of what each reader needs next, the longest silent first. */
    private final Map<String, Runnable> kept = new LinkedHashMap<>();
    private boolean recordedAsFollowed;

    /**
     * @param range what follows the place asked for, as far as it is applied here; null when the log does not reach back to there
     * @param isWhole whether nothing more was applied when it was asked for: {@code zxid} and {@code digest} are then those of a state at
     *     the end of {@code range}
     * @param timeMillis the ensemble's time when it was asked for
     */
    public record Part(LogRange range, long zxid, long digest, boolean isWhole, long timeMillis) {}

    OrderCopies(MainLoop loop, EnsembleClock clock, LogSide log, LogTrimmer trimmer, StateMachine state, Applier applier,
            CurrentView view) {
        this.loop = loop;
        this.clock = clock;
        this.log = log;
        this.trimmer = trimmer;
        this.state = state;
        this.applier = applier;
        this.view = view;
    }

    /**
     * If a backup followed this server before it stopped, keeps the whole log until the backup has had time to return. To be called
     * before the replica starts: its first checkpoint would otherwise delete what the backup needs next.
     */
    void resume(MemberLog stored) {
        byte[] followed = stored.record(FOLLOWED);
        recordedAsFollowed = followed != null && followed.length == 1 && followed[0] == 1;
        if (recordedAsFollowed) {
            Runnable release = trimmer.hold(Position.START);
            loop.execute(() -> releaseAfterServing(release));
        }
    }

    private void releaseAfterServing(Runnable release) {
        if (view.record() == null && !view.role().readsBehindMarker()) {
            loop.schedule(() -> releaseAfterServing(release), POLL_MILLIS);
            return;
        }
        loop.schedule(() -> {
            release.run();
            recordFollowed();
        }, PATIENCE_MILLIS);
    }

    /** Writes only when the first reader has come or the last has left, because a record costs an fsync. */
    private void recordFollowed() {
        boolean followed = !kept.isEmpty();
        if (followed != recordedAsFollowed && view.record() != null) {
            recordedAsFollowed = followed;
            log.execute(opened -> opened.putRecord(FOLLOWED, new byte[] {(byte) (followed ? 1 : 0)}));
        }
    }

    /** Keeps what follows {@code from} until the answer is run, on this loop. */
    public Runnable hold(Position from) {
        return trimmer.hold(from);
    }

    /**
     * Keeps what follows {@code from} for a minute, or until the same reader asks again.
     *
     * @param reader tells one from the others; of very many the one that was heard least lately is forgotten
     */
    public void keep(Position from, String reader) {
        letGo(reader);
        if (kept.size() == READERS_MAX) {
            letGo(kept.keySet().iterator().next());
        }
        Runnable release = trimmer.hold(from);
        kept.put(reader, release);
        recordFollowed();
        loop.schedule(() -> {
            if (kept.get(reader) == release) {
                letGo(reader);
                recordFollowed();
            }
        }, PATIENCE_MILLIS);
    }

    private void letGo(String reader) {
        Runnable release = kept.remove(reader);
        if (release != null) {
            release.run();
        }
    }

    /**
     * Reads what follows {@code after}, about so many bytes of it, for {@code reader}, as {@link #keep} has it.
     *
     * @return null while this server is no member of a view, or is behind {@code after}; what is read comes on another thread
     */
    public CompletableFuture<Part> read(Position after, int bytesMax, String reader) {
        ViewRecord current = view.record();
        keep(after, reader);
        if (current == null) {
            return null;
        }
        Position end = applier.applied().viewId() == current.viewId() ? applier.applied() : Position.beginOf(current.viewId());
        if (after.compareTo(end) > 0) {
            return null;
        }
        int ranks = current.members().size();
        Trim cut = end.index() < 0 ? Trim.nothing(ranks) : Trim.upTo(Order.of(end.index(), end.rank()), ranks);
        long zxid = state.lastZxid();
        long digest = state.digest();
        long timeMillis = clock.timeMillis();
        CompletableFuture<Part> answer = new CompletableFuture<>();
        log.execute(opened -> {
            try {
                LogRange range = opened.reachesBackTo(after) ? opened.read(after, current.viewId(), cut, bytesMax) : null;
                answer.complete(new Part(range, zxid, digest, range != null && range.last().equals(end), timeMillis));
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }
}
