package org.lockstep.frontend.session;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.session.ExpiryQueue.Suspects;
import org.lockstep.metrics.EventTag;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the sessions that are due, by rules E9 and E10. */
@NullMarked
final class Expiries {
    private static final Logger LOG = LoggerFactory.getLogger(Expiries.class);
    /** A rack of clients that is gone must not hold up those that are there. */
    private static final int SUSPECTS_MAX = 1_000;

    private static final byte[] NOTHING = {};

    private final RequestOrder order;
    private final ExpiryQueue queue;
    private final TimerStops stops;
    private final ServerPauses pauses;
    private final SessionDirectory directory;
    private final FrontendClock clock;
    private final Wave wave = new Wave(EventTag.EXPIRIES, "This server expired {} sessions within {} ms");
    private final Queue<Suspects> decidedNextTick = new ArrayDeque<>();
    private long count;

    Expiries(
            RequestOrder order,
            ExpiryQueue queue,
            TimerStops stops,
            ServerPauses pauses,
            SessionDirectory directory,
            FrontendClock clock) {
        this.order = order;
        this.queue = queue;
        this.stops = stops;
        this.pauses = pauses;
        this.directory = directory;
        this.clock = clock;
    }

    long count() {
        return count;
    }

    void logWave(long now) {
        wave.tick(now);
    }

    /** Sends a marker for the sessions that have become due. On slow disks, earlier ones may still be in flight. */
    void tick(long now) {
        while (!decidedNextTick.isEmpty()) {
            decide(decidedNextTick.remove());
        }
        if (stops.checkRunning()) {
            Suspects suspects = queue.suspectDue(now, SUSPECTS_MAX);
            if (!suspects.sessions().isEmpty()) {
                submit(OpCode.MARKER, 0, 0, _ -> onMarker(suspects, now));
            }
        }
    }

    private void onMarker(Suspects suspects, long sentMillis) {
        pauses.notice();
        if (!queue.wasDisturbed(suspects) && ExpiryRules.isSlowMarker(clock.nowMillis() - sentMillis)) {
            decidedNextTick.add(suspects);
        } else {
            decide(suspects);
        }
    }

    private void decide(Suspects suspects) {
        boolean isRunning = stops.checkRunning();
        long now = clock.nowMillis();
        boolean wasDisturbed = queue.wasDisturbed(suspects);
        for (LocalSession session : queue.take(suspects)) {
            if (!session.canExpire()) {
                session.scheduled = false;
                continue;
            }
            session.apply(new TimerEvent.Checked(now));
            boolean isDue = isRunning && queue.dueMillis(session) <= now;
            switch (ExpiryRules.verdict(isDue, wasDisturbed, session.doubtedMillis == session.lastHeardMillis)) {
                case LIVES -> queue.add(session);
                case IN_DOUBT -> {
                    session.doubtedMillis = session.lastHeardMillis;
                    queue.add(session);
                }
                case EXPIRES -> expireAsSilent(session);
            }
        }
    }

    private void expireAsSilent(LocalSession session) {
        session.closing = true;
        session.hangUp(); // the expiry may have to queue, and no later reply may promise the client more time
        Object address = session.wasConnectedHere()
                ? session.clientAddress
                : order.state().clientHost(session.id);
        expire(session.id, session.attach, "the servers had no contact with its client for a whole timeout", reply -> {
            if (reply.err == ErrorCode.OK) { // several servers may ask, and only the first succeeds
                LOG.info(
                        "Expiring session 0x{}: no contact for {} ms; its last address was {}",
                        Long.toHexString(session.id),
                        session.timeoutMillis,
                        address == null ? "not recorded" : address);
            }
        });
    }

    void expire(long sessionId, int attach, String reason, Pending done) {
        submit(OpCode.EXPIRE_SESSION, sessionId, attach, reply -> {
            if (reply.err == ErrorCode.OK) {
                count++;
                wave.add(sessionId, clock.nowMillis());
                directory.explainExpiry(sessionId, reason);
            }
            done.onPlace(reply);
        });
    }

    private void submit(int opcode, long sessionId, int attach, Pending applied) {
        order.submit(applied, opcode, sessionId, attach, 0, Identities.NONE.encoded(), NOTHING, 0, 0);
    }
}
