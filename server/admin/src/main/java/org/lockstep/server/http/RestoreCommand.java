package org.lockstep.server.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.lockstep.backup.LiveRestore;
import org.lockstep.backup.LiveRestoreSpace;
import org.lockstep.files.SpareSpace;
import org.lockstep.server.admin.BackupSource;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.SocketSource;
import org.lockstep.zkfiles.ZooKeeperDataException;

/**
 * ZooKeeper's command {@code restore}: the tree becomes what it is in the snapshot that is posted. Where ZooKeeper exchanges the state of
 * the one server that is asked, this is written through the order: every server comes to the same, and clients go on.
 */
final class RestoreCommand implements Command.Work {
    private static final String OTHER_WAY = "; bin/zkRestore.sh --subtree / --delete does the same as a client";

    private final Supplier<Map<Integer, Long>> freeBytesOfOthers;
    private volatile boolean isRunning;

    RestoreCommand(Supplier<Map<Integer, Long>> freeBytesOfOthers) {
        this.freeBytesOfOthers = freeBytesOfOthers;
    }

    boolean isRunning() {
        return isRunning;
    }

    @Override
    public Map<String, Object> answer(Facts facts, Query query) {
        ServerConfig config = facts.ask(server -> server.config());
        SignedIn who = config == null ? null : SignedIn.of(query, config);
        if (who == null) {
            return null;
        }
        if (!config.restoresEnabled()) {
            return SnapshotCommand.failed(503, "restores are disabled: admin.restore.enabled=false" + OTHER_WAY);
        }
        if (!who.isSuper()) {
            return SnapshotCommand.failed(403, "only the super user may restore, because a restore overwrites every znode "
                    + "regardless of its ACL");
        }
        if (query.body() == null) {
            return SnapshotCommand.failed(400, "POST the snapshot: curl --data-binary @FILE");
        }
        BackupSource source = facts.ask(ServerFacts::backupSource);
        if (source == null) {
            return null;
        }
        SpareSpace spare = new SpareSpace(config.dataDir(), config.dataLogDir(), source.state()::diskSpace);
        return Map.of(Download.FIELD, new Restoring(query, source.self(), spare));
    }

    /** Where large answers are made this is done, one after the other; the client waits for its end. */
    private final class Restoring implements Download {
        private final Query query;
        private final SocketSource self;
        private final SpareSpace spare;
        private int status = 200;
        private byte[] answer;

        Restoring(Query query, SocketSource self, SpareSpace spare) {
            this.query = query;
            this.self = self;
            this.spare = spare;
        }

        @Override
        public long length() {
            Map<String, Object> data = new LinkedHashMap<>();
            String error = null;
            isRunning = true;
            try {
                LiveRestoreSpace space = new LiveRestoreSpace(spare, freeBytesOfOthers.get());
                if (query.body() instanceof Upload upload) {
                    space.checkTemporarySpace(upload.announcedBytes());
                }
                LiveRestore done = LiveRestore.run(query.body(), self, SignedIn.userAndPassword(query), space);
                data.put("last_zxid", "0x" + Long.toHexString(done.zxid()));
                data.put("summary", done.summary());
            } catch (IOException e) {
                status = 400;
                error = "nothing was changed because the snapshot cannot be used: " + e.getMessage();
            } catch (ZooKeeperDataException e) {
                status = 500;
                error = e.getMessage();
            } catch (LiveRestoreSpace.ExceededException e) {
                status = 507;
                error = e.getMessage();
            } finally {
                isRunning = false;
            }
            data.put("command", "restore");
            data.put("error", error);
            answer = Json.bytes(data);
            return answer.length;
        }

        @Override
        public int status() {
            return status;
        }

        @Override
        public String type() {
            return "application/json";
        }

        @Override
        public Map<String, String> headers() {
            return Map.of();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(answer);
        }

        @Override
        public void close() {
            // nothing is kept
        }
    }
}
