package org.lockstep.frontend.session;

import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.FrontendClock;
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
    private static final int SESSIONS_PER_MARKER_MAX = 1_000;

    private static final byte[] NOTHING = {};

    private final RequestOrder order;
    private final ExpiryQueue queue;
    private final TimerStops stops;
    private final ServerPauses pauses;
    private final SessionDirectory directory;
    private final FrontendClock clock;
    private final Wave wave = new Wave(EventTag.EXPIRIES, "This server expired {} sessions within {} ms");
    /** A marker from before this server left a view says nothing. */
    private int viewsLeft;

    private boolean decidesNextTick;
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

    void leaveView() {
        viewsLeft++;
        decidesNextTick = false;
    }

    /** Sends a marker if any session is due, unless one is in flight. */
    void tick(long now) {
        if (decidesNextTick) {
            decidesNextTick = false;
            decide();
        }
        if (stops.checkRunning() && !queue.hasSuspects() && queue.suspectDue(now, SESSIONS_PER_MARKER_MAX)) {
            int asked = viewsLeft;
            submit(OpCode.MARKER, 0, 0, reply -> {
                if (asked == viewsLeft) {
                    onMarker(now);
                }
            });
        }
    }

    private void onMarker(long sentMillis) {
        pauses.notice();
        decidesNextTick = !queue.wasDisturbed() && ExpiryRules.isSlowMarker(clock.nowMillis() - sentMillis);
        if (!decidesNextTick) {
            decide();
        }
    }

    private void decide() {
        boolean isRunning = stops.checkRunning();
        long now = clock.nowMillis();
        boolean wasDisturbed = queue.wasDisturbed();
        for (LocalSession session : queue.takeSuspects()) {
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
