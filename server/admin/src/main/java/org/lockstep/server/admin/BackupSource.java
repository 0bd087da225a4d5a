package org.lockstep.server.admin;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.lockstep.backup.LiveSnapshot;
import org.lockstep.backup.OutgoingCopy;
import org.lockstep.replica.Replica;
import org.lockstep.store.StateStore;
import org.lockstep.wire.SocketSource;

/**
 * What backups are made of: the state on the disk, for any thread, and the replica, on the main event loop only.
 *
 * @param self connects a restore to this server as a client; not on the main event loop
 */
public record BackupSource(StateStore state, Replica replica, SocketSource self, SnapshotFiles files) {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long PAUSE_MILLIS = 10;

    /** A snapshot in {@code version-2}. */
    public record SnapshotFile(Path path, long zxid) {}

    /** The server's {@code version-2}; not on the main event loop. */
    public interface SnapshotFiles {
        /** Returns once {@code copy}, or a later snapshot, is there. */
        SnapshotFile write(LiveSnapshot copy) throws IOException;
    }

    /** As {@link Facts#ask}. */
    public interface Loop {
        <T> T ask(Function<ServerFacts, T> question);
    }

    /** Takes a copy of a state that has a transaction, or returns null. */
    public interface Taker<T extends OutgoingCopy> {
        T take(BackupSource source, long zxid);
    }

    /** Whether the server has the ensemble's data, and not an old state or a live migration's copy. */
    public static boolean isCurrent(ServerFacts server) {
        return server.role().ready() && server.following() == null;
    }

    /** As {@link #take}, in ZooKeeper's format. */
    public static LiveSnapshot takeSnapshot(Loop facts) {
        return take(facts, (source, zxid) -> LiveSnapshot.of(source.state(), zxid));
    }

    /** Null when the state on the disk does not come to where the server stands now. */
    public static <T extends OutgoingCopy> T take(Loop facts, Taker<T> taker) {
        BackupSource source = facts.ask(ServerFacts::backupSource);
        Long zxid = facts.ask(ServerFacts::lastZxid);
        long begunNanos = System.nanoTime();
        while (source != null && zxid != null && System.nanoTime() - begunNanos < PATIENCE_NANOS) {
            T copy = taker.take(source, zxid);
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
