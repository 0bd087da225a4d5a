package org.lockstep.wire.door;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Reserves memory for whole frames, in the order in which connections ask. It counts the reserved frames and the
 * unanswered requests of its size class. The last reservation may exceed the limit, so any frame gets its turn.
 *
 * <p>Clients that stop sending or reading keep their memory until they hold half of the lane while others wait. Then
 * they are closed. Runs on the main event loop.
 */
@NullMarked
final class FrameLane {
    private static final ClientLog LOG = ClientLog.of(FrameLane.class);

    private static final int CHECK_MILLIS = 250;

    /** Counting checks instead of time keeps a pause of this server from being blamed on its clients. */
    private static final int STALLED_CHECKS = 8;

    /** A client that moves less than this fraction of its bytes during those checks has stalled. */
    private static final int PROGRESS_PARTS = 32;

    private static final class Holding {
        long bytes;
        long progressMark;
        int idleChecks;

        /** Whether the socket's thread has had time to read since the last check. */
        volatile boolean polled = true;
    }

    private final EventLoop loop;
    private final long bytesMax;
    private final BooleanSupplier isTight;
    private final Map<InputAccount, Holding> holders = new LinkedHashMap<>();
    private final Set<InputAccount> waiting = new LinkedHashSet<>();
    private volatile int waitingCount;
    private long bytes;
    private long reservedBytes;
    private boolean admitScheduled;
    private boolean checkScheduled;

    FrameLane(EventLoop loop, long bytesMax, BooleanSupplier isTight) {
        this.loop = loop;
        this.bytesMax = bytesMax;
        this.isTight = isTight;
    }

    int waitingCount() {
        return waitingCount;
    }

    /** Whether the account may reserve its frame now. If not, {@link InputAccount#admit} is called when it may. */
    boolean tryEnter(InputAccount account) {
        if (waiting.isEmpty() && hasRoom()) {
            return true;
        }
        waiting.add(account);
        waitingCount = waiting.size();
        scheduleCheck();
        return false;
    }

    /**
     * Unless memory is tight, other clients' requests arrive without a reservation. They must not count then, or they
     * could keep the lane full forever.
     */
    private boolean hasRoom() {
        return bytes < bytesMax || reservedBytes < bytesMax && !isTight.getAsBoolean();
    }

    void stopWaiting(InputAccount account) {
        waiting.remove(account);
        waitingCount = waiting.size();
    }

    /** As {@link #add}, for a reservation. */
    void addReserved(InputAccount account, int change) {
        reservedBytes += change;
        add(account, change);
    }

    /** Changes what an account holds. */
    void add(InputAccount account, int change) {
        Holding holding = holders.get(account);
        if (holding == null) {
            holding = new Holding();
            holding.progressMark = account.progress();
            holders.put(account, holding);
        }
        holding.bytes += change;
        bytes += change;
        if (holding.bytes == 0) {
            holders.remove(account);
        }
        admitSoon();
    }

    private void admitSoon() {
        if (!waiting.isEmpty() && !admitScheduled && hasRoom()) {
            admitScheduled = true;
            loop.schedule(this::admitWaiting, 0, TimeUnit.NANOSECONDS); // the caller may be applying a slot
        }
    }

    private void admitWaiting() {
        while (!waiting.isEmpty() && hasRoom()) {
            InputAccount first = waiting.iterator().next();
            stopWaiting(first);
            first.admit();
        }
        admitScheduled = false;
    }

    private void scheduleCheck() {
        if (!checkScheduled) {
            checkScheduled = true;
            loop.schedule(this::closeStalled, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void closeStalled() {
        checkScheduled = false;
        if (waiting.isEmpty()) {
            return;
        }
        scheduleCheck();
        admitSoon(); // the lane is not told when memory stops being tight
        List<ClientConnection> stalled = new ArrayList<>();
        long stalledBytes = 0;
        for (Map.Entry<InputAccount, Holding> entry : holders.entrySet()) {
            if (hasStalled(entry.getKey(), entry.getValue())) {
                stalled.add(entry.getKey().connection());
                stalledBytes += entry.getValue().bytes;
            }
        }
        if (stalledBytes >= bytesMax / 2) {
            stalled.forEach(FrameLane::close);
        }
    }

    private static boolean hasStalled(InputAccount account, Holding holding) {
        if (!account.waitsForClient() || account.progress() - holding.progressMark > holding.bytes / PROGRESS_PARTS) {
            holding.progressMark = account.progress();
            holding.idleChecks = 0;
            return false;
        }
        if (holding.polled) {
            holding.polled = false;
            holding.idleChecks++;
            EventLoop socketLoop = account.connection().channel().eventLoop();
            socketLoop.schedule(() -> holding.polled = true, 0, TimeUnit.NANOSECONDS);
        }
        return holding.idleChecks >= STALLED_CHECKS;
    }

    private static void close(ClientConnection connection) {
        if (connection.isOpen()) {
            LOG.warn(
                    connection.refused(Refusal.UNFINISHED_INPUT),
                    "Closing {}: it has stalled during a large request, and other clients are waiting for that memory;"
                            + " check the client and its network, or raise the heap",
                    connection.describe("incomplete request"));
            connection.close();
        }
    }
}
