package org.lockstep.server.http;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.lockstep.backup.KeptOrder;
import org.lockstep.backup.LiveSnapshot;
import org.lockstep.backup.LiveState;
import org.lockstep.backup.ViewIdentity;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.Positions;
import org.lockstep.server.admin.BackupSource;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.http.CheckedDownload.Reply;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.ReadAccess;
import org.lockstep.wire.IoErrors;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ZooKeeper's command {@code snapshot}: the whole state, with everything that this server had applied when it was asked. One at a time, as
 * the state's file grows meanwhile. For continuous backups it comes in the server's own form ({@code form=state}), and {@code after=}
 * gives what follows. Those contain every later write and its sender's password hash, so they need an unrestricted {@link BackupAccess} or
 * the {@link BackupToken}. Other callers get a snapshot if they could read all of it as a client.
 */
final class SnapshotCommand implements Command.Work {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCommand.class);

    private final AtomicBoolean busy = new AtomicBoolean();
    private final BackupToken token;
    private final BooleanSupplier isRestoring;

    /** @param isRestoring whether a restore occupies the thread that sends snapshots */
    SnapshotCommand(BooleanSupplier isRestoring, BackupToken token) {
        this.token = token;
        this.isRestoring = isRestoring;
    }

    @Override
    public Map<String, Object> answer(Facts facts, Query query) {
        boolean isContinuous = query.parameters().containsKey("after") || "state".equals(query.parameters().get("form"));
        boolean hasToken = isContinuous && token.isPresentedBy(query);
        CommandPages.Failure refusal = hasToken ? null : CommandPages.requireAdministrator(facts, query);
        if (refusal != null) {
            return Map.of("error", refusal);
        }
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
        if (isContinuous && !hasToken && !access.unrestricted()) {
            return Map.of("error", BackupAccess.denied("a continuous backup would contain every later write, whatever its ACL"));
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
            return writeFile(facts);
        }
        if (after == null) {
            return alone(() -> isContinuous ? takeState(facts, access, reader) : takeSnapshot(facts, access));
        }
        return new OrderPart(facts, access, reader).answer(after, query.parameters().containsKey("hold"));
    }

    /** Answers when the snapshot is in {@code version-2}. The caller gets no data, so ACLs do not matter. */
    private Map<String, Object> writeFile(Facts facts) {
        return alone(() -> {
            BackupSource server = facts.ask(each -> BackupSource.isCurrent(each) ? each.backupSource() : null);
            LiveSnapshot copy = server == null ? null : BackupSource.takeSnapshot(facts::ask);
            return copy == null ? null : new CheckedDownload(copy, () -> receipt(server, copy), () -> busy.set(false));
        });
    }

    /** The headers of a snapshot, without its content. */
    private static Reply receipt(BackupSource server, LiveSnapshot copy) {
        try {
            BackupSource.SnapshotFile file = server.files().write(copy);
            String zxid = "0x" + Long.toHexString(file.zxid());
            return Reply.of(200, Map.of("last_zxid", zxid, "snapshot_size", Long.toString(Files.size(file.path()))),
                    Map.of("last_zxid", zxid), null);
        } catch (IOException | ZooKeeperDataException e) {
            String why = "cannot write a snapshot to version-2: " + (e instanceof IOException io ? IoErrors.reason(io) : e.getMessage());
            LOG.warn("The snapshot command has failed: {}", why);
            return Reply.of(500, Map.of(), Map.of(), why);
        }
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

    private Download takeSnapshot(Facts facts, BackupAccess access) {
        LiveSnapshot copy = BackupSource.takeSnapshot(facts::ask);
        return copy == null ? null : new CheckedDownload(copy, () -> Reply.of(check(copy, access)), () -> busy.set(false));
    }

    /** Reads the same checkpoint that is sent, so ACLs that change meanwhile do not matter. Null if the caller may have it. */
    private static CommandPages.Failure check(LiveSnapshot copy, BackupAccess access) {
        String closed = access.unrestricted() ? null : copy.firstUnreadable(new ReadAccess(access.identities()));
        return closed == null ? null : BackupAccess.denied("a backup would contain the znode " + closed
                + ", whose data or ACL the caller may not read");
    }

    /** The log keeps what follows the state as long as that is sent, and a while longer. */
    private Download takeState(Facts facts, BackupAccess access, String reader) {
        StateOptions options = facts.ask(server -> server.backupSource().replica().state().options());
        Hold log = new Hold(facts);
        boolean isHeld = log.take(server -> server.backupSource().replica().copies()
                .hold(Positions.ofMark(server.backupSource().state().mark())));
        LiveState copy = options == null || !isHeld ? null
                : BackupSource.take(facts::ask, (source, zxid) -> LiveState.of(source.state(), zxid, options, newestView(facts, access),
                        source.replica().clock()::timeMillis));
        if (copy == null) {
            log.release();
            return null;
        }
        return new CheckedDownload(copy, () -> null, () -> {
            facts.ask(server -> {
                server.backupSource().replica().copies().keep(copy.position(), reader);
                return null;
            });
            log.release();
            busy.set(false);
        });
    }

    /** The view may have changed during the wait for a checkpoint. */
    private static ViewRecord newestView(Facts facts, BackupAccess access) {
        return Objects.requireNonNullElse(facts.ask(server -> server.backupSource().replica().status().decided()), access.view());
    }
}
