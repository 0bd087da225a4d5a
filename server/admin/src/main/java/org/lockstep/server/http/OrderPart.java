package org.lockstep.server.http;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.lockstep.backup.KeptOrder;
import org.lockstep.ensemble.core.Position;
import org.lockstep.replica.OrderCopies;
import org.lockstep.replica.Replica;
import org.lockstep.server.admin.Facts;

/**
 * What follows a place of the order, for a continuous backup: a part that fits into memory. The server keeps its log from there
 * on. With {@code hold=true} that is all the backup wants, so that it can switch to this server, and the response is empty.
 */
final class OrderPart {
    private static final int BYTES = 1 << 20;
    private static final long PATIENCE_SECONDS = 20;
    private static final String TOO_OLD = "the log no longer reaches back to that position: start a new backup";

    private final Facts facts;
    private final BackupAccess access;
    private final String reader;

    /** Ends a request with an error. */
    private static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1;
        private final int status;

        RefusedException(int status, String message) {
            super(message, null, false, false);
            this.status = status;
        }
    }

    OrderPart(Facts facts, BackupAccess access, String reader) {
        this.facts = facts;
        this.access = access;
        this.reader = reader;
    }

    Map<String, Object> answer(Position after, boolean holdsOnly) {
        try {
            KeptOrder part = part(after, holdsOnly ? 1 : BYTES);
            return Map.of(Download.FIELD, holdsOnly ? new byte[0] : part.encode());
        } catch (RefusedException e) {
            return SnapshotCommand.failed(e.status, e.getMessage());
        }
    }

    private KeptOrder part(Position after, int bytesMax) throws RefusedException {
        OrderCopies.Part part = read(after, bytesMax);
        if (part.range() == null) {
            throw new RefusedException(410, TOO_OLD);
        }
        return new KeptOrder(part.timeMillis(), part.zxid(), part.digest(), part.isWhole(), part.range());
    }

    private OrderCopies.Part read(Position after, int bytesMax) throws RefusedException {
        CompletableFuture<OrderCopies.Part> asked = facts.ask(server -> {
            Replica replica = server.backupSource().replica();
            // The backup's ensemble and history were checked only against that view.
            return access.view().equals(replica.status().decided()) ? replica.copies().read(after, bytesMax, reader) : null;
        });
        if (asked == null) {
            throw new RefusedException(503, "this server is changing views, is not a member of the view, or has not caught up with the backup");
        }
        try {
            return asked.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RefusedException(503, "this server is shutting down");
        } catch (ExecutionException | TimeoutException e) {
            throw new RefusedException(503, "the log cannot be read now: " + e);
        }
    }
}
