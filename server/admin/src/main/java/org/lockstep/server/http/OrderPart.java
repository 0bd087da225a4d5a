package org.lockstep.server.http;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.lockstep.backup.KeptOrder;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Position;
import org.lockstep.replica.OrderCopies;
import org.lockstep.replica.Replica;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.http.ReadableRanges.Range;
import org.lockstep.state.acl.ReadAccess;

/**
 * What follows a place of the order, for a continuous backup: a part that fits into memory. The server keeps its log from there
 * on. With {@code hold=true} that is all the backup wants, so that it can switch to this server, and the response is empty.
 */
final class OrderPart {
    private static final int BYTES = 1 << 20;
    private static final long PATIENCE_SECONDS = 20;
    /** Bounds how long one request occupies a thread. The next request continues the check. */
    private static final int CHECKED_PARTS_MAX = 64;
    private static final String TOO_OLD = "the log no longer reaches back to that position: start a new backup";

    private final Facts facts;
    private final BackupAccess access;
    private final ReadableRanges readable;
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

    OrderPart(Facts facts, BackupAccess access, ReadableRanges readable, String reader) {
        this.facts = facts;
        this.access = access;
        this.readable = readable;
        this.reader = reader;
    }

    /** Null if the caller is subject to ACLs, and the tree must be checked first to find a position that is readable for it. */
    Map<String, Object> answer(Position after, boolean holdsOnly) {
        try {
            if (!access.unrestricted() && !checkUpTo(after)) {
                return null;
            }
            KeptOrder part = part(after, holdsOnly ? 1 : BYTES);
            return Map.of(Download.FIELD, holdsOnly ? new byte[0] : part.encode());
        } catch (RefusedException e) {
            return SnapshotCommand.failed(e.status, e.getMessage());
        }
    }

    private KeptOrder part(Position after, int bytesMax) throws RefusedException {
        Range known = access.unrestricted() ? null : readable.get(access, reader);
        if (!access.unrestricted() && (known == null || after.compareTo(known.from()) < 0 || after.compareTo(known.to()) > 0)) {
            if (known != null) {
                read(known.from(), 1); // keeps the log for when the backup has come that far
            }
            throw new RefusedException(410, "this server cannot tell whether the caller could read the log at that position: "
                    + "start a new backup");
        }
        OrderCopies.Part part = read(after, bytesMax);
        if (part.range() == null) {
            throw new RefusedException(410, TOO_OLD);
        }
        if (known != null) {
            check(part.range());
            Position last = part.range().last();
            readable.put(access, reader, new Range(after, last.compareTo(known.to()) > 0 ? last : known.to()));
        }
        return new KeptOrder(part.timeMillis(), part.zxid(), part.digest(), part.isWhole(), part.range());
    }

    /** Extends the caller's readable range to {@code after}; false if it has none that the log continues. */
    private boolean checkUpTo(Position after) throws RefusedException {
        Range known = readable.get(access, reader);
        for (int parts = 0; known != null && known.to().compareTo(after) < 0; parts++) {
            LogRange next = read(known.to(), BYTES).range();
            if (next == null) {
                return false;
            }
            if (next.isEmpty() || parts == CHECKED_PARTS_MAX) {
                throw new RefusedException(503, "this server has not caught up with the backup yet");
            }
            check(next);
            known = new Range(next.last().compareTo(after) < 0 ? next.last() : after, next.last());
            readable.put(access, reader, known);
        }
        return known != null;
    }

    private void check(LogRange range) throws RefusedException {
        ReadAccess rights = new ReadAccess(access.identities());
        if (!range.slots().stream().allMatch(slot -> rights.mayReadBatch(slot.payload()))) {
            readable.put(access, reader, null);
            CommandPages.Failure denied = BackupAccess.denied("the log now contains a protected znode, or the password hash of "
                    + "another client, which the caller may not read");
            throw new RefusedException(denied.status(), denied.message());
        }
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
