package org.lockstep.server.restart;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.replica.Replica;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.admin.EnsembleStatus;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.http.RestartAdvice;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.membership.MembershipChange;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes, renews and returns the ensemble's one {@link RestartGrant}. Every change is a compare-and-set in the
 * replicated log. A server returns a grant in its name once it serves without the request that took it, which is
 * normally after the restart. Another server may take a grant that it has not seen renewed for a minute.
 *
 * <p>The grant only serializes restarts. Whether the ensemble can spare the server is {@link RestartAdvice}'s
 * decision, made at the log position where the grant is first renewed. If the ensemble later cannot spare the server,
 * it keeps the grant but answers that a restart must wait.
 *
 * <p>Deterministic. On the main event loop.
 */
@NullMarked
public final class RestartTurns {
    /** The request id while nobody asks for a restart. */
    public static final long NO_REQUEST = 0;

    /** How often {@link #check} is to be called, unless {@link #isIdle}. */
    public static final int INTERVAL_MILLIS = 250;

    public static final long LAPSE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final Logger LOG = LoggerFactory.getLogger(RestartTurns.class);
    private static final long RENEW_NANOS = LAPSE_NANOS / 6;

    /** A holder that could not renew stops relying on its grant well before the others may take it. */
    private static final long TRUST_NANOS = LAPSE_NANOS / 2;

    /** Lets the clients of a restarted server settle before the next one restarts. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A request is never answered if this server leaves the view first. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final RestartAnswer ASKING = RestartAnswer.waiting("");

    private final Replica replica;
    private final LongSupplier nanoTime;

    private byte[] stored = RestartGrant.NONE;
    private long unchangedSinceNanos;
    private long servingSinceNanos;
    private long heldSinceNanos;
    private long nextSubmitNanos;
    private @Nullable Approval approval;
    /** A log position that includes the grant; null unless this server holds it. */
    private @Nullable Position heldAt;

    private boolean idle;

    /** @param writtenNanos when the last successful write of the grant was submitted */
    private record Approval(long requestId, String reason, long writtenNanos) {}

    public RestartTurns(Replica replica, LongSupplier nanoTime) {
        this.replica = replica;
        this.nanoTime = nanoTime;
        long now = nanoTime.getAsLong();
        unchangedSinceNanos = now;
        servingSinceNanos = now;
        heldSinceNanos = now;
        nextSubmitNanos = now;
    }

    /** Takes the next step. The answer means nothing for {@link #NO_REQUEST}. */
    public RestartAnswer check(long requestId, EnsembleConfig ensemble) {
        idle = ensemble.standalone() && requestId == NO_REQUEST;
        if (ensemble.standalone()) {
            return RestartAnswer.granted(RestartAdvice.beforeStop(null, 1, 1).why());
        }
        long now = nanoTime.getAsLong();
        RoleReport role = replica.status().report();
        if (!role.ready() || isStopping()) {
            servingSinceNanos = now;
            unchangedSinceNanos = now;
            return RestartAnswer.waiting(role.sentences("This server"));
        }
        RestartGrant grant = readGrant(now);
        boolean isOwn = grant != null && grant.serverId() == ensemble.myId();
        if (grant != null && isOwn && grant.requestId() == requestId) {
            return hold(grant, ensemble, now);
        }
        approval = null;
        heldAt = null;
        heldSinceNanos = now;
        if (isOwn) {
            if (now - servingSinceNanos >= SETTLE_NANOS) {
                release();
            }
            return ASKING;
        }
        idle = requestId == NO_REQUEST && grant == null && now - nextSubmitNanos >= 0;
        return requestId == NO_REQUEST ? ASKING : acquire(grant, requestId, ensemble, now);
    }

    /** Whether the last check found no request and no grant, so that the next one can wait. */
    boolean isIdle() {
        return idle;
    }

    private boolean isStopping() {
        return replica.status().role() instanceof Role.Standby standby && standby.reason() == StandbyReason.STOPPING;
    }

    private @Nullable RestartGrant readGrant(long now) {
        byte[] current = replica.state().membership().restartGrant();
        if (!Arrays.equals(current, stored)) {
            stored = current;
            unchangedSinceNanos = now;
        }
        return RestartGrant.decode(current);
    }

    private RestartAnswer acquire(@Nullable RestartGrant other, long requestId, EnsembleConfig ensemble, long now) {
        if (replica.status().role() instanceof Role.Guest && !ensemble.isListed()) {
            // A removed server would never return the grant.
            return RestartAnswer.granted("This server is not in the membership, so it needs no turn.");
        }
        if (replica.state().isFollower()) {
            return RestartAnswer.refused(
                    "--when-safe does not work during a live migration. Restart one server at a time without it.");
        }
        if (other != null && now - unchangedSinceNanos < LAPSE_NANOS) {
            return RestartAnswer.waiting("Server " + other.serverId() + " is restarting.");
        }
        RestartAdvice advice = advice(ensemble);
        if (advice.answer() == RestartAdvice.Answer.NO) {
            return RestartAnswer.waiting(advice.why());
        }
        // This write approves nothing. If a member has just stalled, it commits as the view ends, before the next view
        // shows who is left.
        compareAndSet(new RestartGrant(ensemble.myId(), requestId, 0).encode(), () -> {});
        return ASKING;
    }

    private RestartAnswer hold(RestartGrant grant, EnsembleConfig ensemble, long now) {
        heldAt = heldAt == null ? replica.status().applied() : heldAt;
        Approval approved = approval;
        if (approved == null || approved.requestId() != grant.requestId()) {
            if (advice(ensemble).answer() == RestartAdvice.Answer.NO) {
                release();
            } else {
                renew(grant, ensemble, now);
            }
            return mayCountHungDisk() && now - heldSinceNanos > SETTLE_NANOS
                    ? RestartAnswer.waiting(
                            "A member has not fsynced the latest write. If this lasts, check the members' disks.")
                    : ASKING;
        }
        long ageNanos = now - approved.writtenNanos();
        if (ageNanos >= RENEW_NANOS) {
            renew(grant, ensemble, now);
        }
        RestartAdvice current = advice(ensemble);
        if (current.answer() == RestartAdvice.Answer.NO) {
            return RestartAnswer.waiting(current.why());
        }
        return ageNanos < TRUST_NANOS ? RestartAnswer.granted(approved.reason()) : ASKING;
    }

    private void renew(RestartGrant grant, EnsembleConfig ensemble, long now) {
        compareAndSet(grant.renewed().encode(), () -> renewed(grant.requestId(), ensemble, now));
    }

    /** An approval is not withdrawn while the grant lasts, because the restart may already have begun. */
    private void renewed(long requestId, EnsembleConfig ensemble, long submittedNanos) {
        Approval approved = approval;
        if (approved != null && approved.requestId() == requestId) {
            approval = new Approval(requestId, approved.reason(), submittedNanos);
        } else if (replica.status().report().ready()
                && !mayCountHungDisk()
                && !mayCountDeadStandby(ensemble, submittedNanos)) {
            RestartAdvice advice = advice(ensemble);
            if (advice.answer() != RestartAdvice.Answer.NO) {
                LOG.info("It is this server's turn to restart");
                String reason = advice.answer() == RestartAdvice.Answer.PAUSE ? advice.why() : "";
                approval = new Approval(requestId, reason, submittedNanos);
            }
        }
    }

    /** Writes do not wait for a standby, so one that has died is noticed only when its last report expires. */
    private boolean mayCountDeadStandby(EnsembleConfig ensemble, long now) {
        return !replica.status().standing().standbys().isEmpty()
                && now - heldSinceNanos < TimeUnit.MILLISECONDS.toNanos(ensemble.failureTimeoutMillis());
    }

    /** Writes do not wait for every member's disk, and an idle member uses none. So all must have fsynced the grant. */
    private boolean mayCountHungDisk() {
        return heldAt == null || !replica.status().isFsyncedByMembers(heldAt);
    }

    private void release() {
        compareAndSet(RestartGrant.NONE, () -> LOG.info("This server's turn to restart is over"));
    }

    private RestartAdvice advice(EnsembleConfig ensemble) {
        EnsembleStatus status = EnsembleStatus.of(replica.status(), replica.lowDisk()::hasStopped, ensemble);
        return RestartAdvice.beforeStop(status, ensemble.voterIds().size(), ensemble.minView());
    }

    /** Does nothing while an earlier request is in flight. */
    private void compareAndSet(byte[] next, Runnable onSuccess) {
        long now = nanoTime.getAsLong();
        if (now - nextSubmitNanos < 0) {
            return;
        }
        nextSubmitNanos = now + RETRY_NANOS;
        byte[] body = MembershipChange.recordRestartGrant(stored, next).encode();
        replica.requests()
                .submit(
                        reply -> {
                            nextSubmitNanos = now;
                            if (reply.err == ErrorCode.OK) {
                                onSuccess.run();
                            }
                        },
                        OpCode.CHANGE_MEMBERSHIP,
                        0,
                        0,
                        0,
                        Identities.NONE.encoded(),
                        body,
                        0,
                        body.length);
    }
}
