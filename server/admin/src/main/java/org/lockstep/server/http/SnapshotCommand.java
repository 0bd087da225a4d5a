package org.lockstep.server.http;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.lockstep.backup.KeptOrder;
import org.lockstep.backup.LiveSnapshot;
import org.lockstep.backup.LiveState;
import org.lockstep.backup.OutgoingCopy;
import org.lockstep.backup.ViewIdentity;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.Positions;
import org.lockstep.server.admin.BackupSource;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.http.CheckedDownload.Reply;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.ReadAccess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ZooKeeper's command {@code snapshot}: the whole state, with everything that this server had applied when it was asked. One at a time, as
 * the state's file grows meanwhile. For continuous backups it comes in the server's own form ({@code form=state}), and {@code after=}
 * gives what follows. A caller gets only what it could read as a client, unless its {@link BackupAccess} is unrestricted.
 */
final class SnapshotCommand implements Command.Work {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCommand.class);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long PAUSE_MILLIS = 10;

    private final AtomicBoolean busy = new AtomicBoolean();
    private final ReadableRanges readable = new ReadableRanges();
    private final BooleanSupplier isRestoring;

    /** @param isRestoring whether a restore occupies the thread that sends snapshots */
    SnapshotCommand(BooleanSupplier isRestoring) {
        this.isRestoring = isRestoring;
    }

    @Override
    public Map<String, Object> answer(Facts facts, Query query) {
        Boolean enabled = facts.ask(server -> server.config().snapshotsEnabled());
        if (enabled == null) {
            return null;
        }
        if (!enabled) {
            return failed(503, "snapshots are disabled: admin.snapshot.enabled=false");
        }
        String reader = query.parameters().getOrDefault("reader", ""); // continuous backups say who they are
        String place = query.parameters().get("after");
        Position after = place == null ? null : KeptOrder.place(place);
        if (place != null && after == null) {
            return failed(400, "after= is not a valid log position; use zkBackup.sh --follow, which sets it");
        }
        BackupAccess access = facts.ask(server -> BackupAccess.of(server, query));
        if (access == null || access.view() == null) {
            return null;
        }
        String ensemble = access.view().ensembleId().toString();
        if (!query.parameters().getOrDefault("ensemble", ensemble).equals(ensemble)) {
            return failed(410, "this server belongs to another ensemble than the backup");
        }
        ViewIdentity backupView = ViewIdentity.parse(query.parameters().get("view"));
        if (backupView != null && backupView.conflictsWith(access.view())) {
            return failed(410, "this server has another history than the backup, because disks were restored");
        }
        if ("false".equalsIgnoreCase(query.parameters().get("streaming"))) {
            return checkpoint(facts);
        }
        if (after == null) {
            return alone(() -> "state".equals(query.parameters().get("form")) ? takeState(facts, access, reader) : takeSnapshot(facts, access));
        }
        Map<String, Object> part = new OrderPart(facts, access, readable, reader).answer(after, query.parameters().containsKey("hold"));
        return part != null ? part : alone(() -> checkTree(facts, access, reader));
    }

    /** ZooKeeper writes a snapshot file on the server for this. Here the checkpoint is what a restart begins with. */
    private Map<String, Object> checkpoint(Facts facts) {
        return alone(() -> {
            OutgoingCopy copy = take(facts, (source, zxid) -> LiveSnapshot.of(source.state(), zxid));
            return copy == null ? null : new CheckedDownload(copy, () -> receipt(copy), () -> busy.set(false));
        });
    }

    /** The headers of a snapshot, without its content. */
    private static Reply receipt(OutgoingCopy copy) {
        String warning = "the state is on disk, but no snapshot file was written to version-2; for a backup, omit streaming=false "
                + "or run lockstep backup";
        Map<String, String> headers = copy.headers();
        LOG.warn("The snapshot command was called with streaming=false: {}", warning);
        return Reply.of(200, headers, new TreeMap<>(Map.of("last_zxid", headers.get("last_zxid"), "warning", warning)), null);
    }

    /** @param taker returns null when the state on the disk is behind */
    private Map<String, Object> alone(Supplier<Download> taker) {
        if (isRestoring.getAsBoolean()) {
            return failed(429, "a restore is running on this server: try again when it has finished");
        }
        if (!busy.compareAndSet(false, true)) {
            return failed(429, "another snapshot is being sent: try again when it has finished");
        }
        Download sent = null;
        try {
            sent = taker.get();
        } finally {
            busy.set(sent != null);
        }
        return sent == null ? failed(503, "the state on disk is not keeping up with the applied writes: try another server")
                : Map.of(Download.FIELD, sent);
    }

    static Map<String, Object> failed(int status, String why) {
        return Map.of("error", new CommandPages.Failure(status, why));
    }

    /** Takes a copy of a state that has a transaction, or returns null. */
    private interface Taker {
        OutgoingCopy take(BackupSource source, long zxid);
    }

    private Download takeSnapshot(Facts facts, BackupAccess access) {
        OutgoingCopy copy = take(facts, (source, zxid) -> LiveSnapshot.of(source.state(), zxid));
        return copy == null ? null : new CheckedDownload(copy, () -> Reply.of(check(copy, access)), () -> busy.set(false));
    }

    /** Reads the same checkpoint that is sent, so ACLs that change meanwhile do not matter. Null if the caller may have it. */
    private static CommandPages.Failure check(OutgoingCopy copy, BackupAccess access) {
        String closed = copy.firstUnreadable(access.unrestricted() ? null : new ReadAccess(access.identities()));
        return closed == null ? null : BackupAccess.denied("a backup would contain the znode " + closed
                + ", whose data or ACL the caller may not read");
    }

    /** The log keeps what follows the state as long as that is sent, and a while longer. */
    private Download takeState(Facts facts, BackupAccess access, String reader) {
        return withState(facts, access, reader, null);
    }

    /** Starts the readable range of a backup that has its state from elsewhere. The backup then repeats its request. */
    private Download checkTree(Facts facts, BackupAccess access, String reader) {
        return withState(facts, access, reader, new CommandPages.Failure(409, "the ACLs have been checked: repeat the request"));
    }

    /** @param instead the response if the caller may read the state; null to send the state */
    private Download withState(Facts facts, BackupAccess access, String reader, CommandPages.Failure instead) {
        StateOptions options = facts.ask(server -> server.backupSource().replica().state().options());
        Hold log = new Hold(facts);
        boolean isHeld = log.take(server -> server.backupSource().replica().copies()
                .hold(Positions.ofMark(server.backupSource().state().mark())));
        LiveState copy = options == null || !isHeld ? null
                : (LiveState) take(facts, (source, zxid) -> LiveState.of(source.state(), zxid, options, newestView(facts, access),
                        source.replica().clock()::timeMillis));
        if (copy == null) {
            log.release();
            return null;
        }
        AtomicBoolean allowed = new AtomicBoolean();
        return new CheckedDownload(copy, () -> {
            CommandPages.Failure denied = check(copy, access);
            allowed.set(denied == null);
            if (!access.unrestricted()) {
                readable.put(access, reader, denied == null ? new ReadableRanges.Range(copy.position(), copy.position()) : null);
            }
            return Reply.of(denied == null ? instead : denied);
        }, () -> {
            if (allowed.get()) {
                facts.ask(server -> {
                    server.backupSource().replica().copies().keep(copy.position(), reader);
                    return null;
                });
            }
            log.release();
            busy.set(false);
        });
    }

    /** The view may have changed during the wait for a checkpoint. */
    private static ViewRecord newestView(Facts facts, BackupAccess access) {
        return Objects.requireNonNullElse(facts.ask(server -> server.backupSource().replica().status().decided()), access.view());
    }

    /** Null when the state on the disk does not come to where the server stands now. */
    private static OutgoingCopy take(Facts facts, Taker taker) {
        BackupSource source = facts.ask(ServerFacts::backupSource);
        Long zxid = facts.ask(ServerFacts::lastZxid);
        long begunNanos = System.nanoTime();
        while (source != null && zxid != null && System.nanoTime() - begunNanos < PATIENCE_NANOS) {
            OutgoingCopy copy = taker.take(source, zxid);
            if (copy != null) {
                return copy;
            }
            facts.ask(server -> {
                server.backupSource().replica().checkpoint();
                return null;
            });
            try {
                Thread.sleep(PAUSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return null;
            }
        }
        return null;
    }
}
