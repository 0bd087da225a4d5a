package org.lockstep.frontend.admission;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.frontend.connection.Stage.Outcome;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.RequestLimits;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.Refusal;

/**
 * The stages that decide whether, and when, a request may go on. Every server must apply whatever enters the log, so a
 * write that would cost too much has to be stopped here.
 */
@NullMarked
public final class Admission {
    private final FrontendClock clock;
    private final Supplier<DiskLevel> diskLevel;
    private final Consumer<Request> auditRefusal;
    private final StateMachine state;
    private final RequestLimits limits;
    private final LargeRequests largeRequests;
    private final RequestThrottle throttle;
    private final LargeWrites largeWrites;
    private final DiskBudget diskBudget;
    private final WriteBacklog backlog;
    private final QuotaCreations quotas;
    private final RecursiveRemovals removals;

    /** @param auditRefusal records a refused write in the audit log */
    public Admission(
            RequestOrder order,
            FrontendOptions options,
            FrontendClock clock,
            BackgroundTasks tasks,
            Supplier<DiskLevel> diskLevel,
            Consumer<Request> auditRefusal) {
        this.clock = clock;
        this.diskLevel = diskLevel;
        this.auditRefusal = auditRefusal;
        this.state = order.state();
        this.limits = state.requestLimits(
                options.limits().maxAclEntries(), options.limits().keptPaths());
        this.largeRequests = new LargeRequests(options.throttles());
        this.throttle = new RequestThrottle(options.throttles(), tasks, clock);
        this.largeWrites = new LargeWrites(tasks);
        this.backlog = new WriteBacklog(order::isShortOfMemory, tasks);
        this.quotas = new QuotaCreations(tasks, clock);
        this.removals = new RecursiveRemovals(order::removalShareBytes, order::isShortOfMemory, tasks);
        this.diskBudget = new DiskBudget(order::isOverDiskBudget, tasks, backlog, removals);
    }

    /** The stages that a read passes, in order. */
    public List<Stage> readStages() {
        return List.of(largeRequests);
    }

    /** The stages that an ordered request passes, in order. */
    public List<Stage> writeStages() {
        return List.of(largeRequests, throttle, largeWrites, diskBudget, backlog, this::validate, removals);
    }

    private Outcome validate(Request request) {
        Connection connection = request.connection;
        if (request.opcode() == OpCode.DELETE_CONTAINER) {
            request.close(Refusal.MALFORMED, "deleteContainer is not a request for clients; use delete");
            return Outcome.DONE;
        }
        if (connection.session().isReadOnly()) {
            return request.refuse(ErrorCode.NOT_READ_ONLY);
        }
        if (quotas.isWaiting(connection)) {
            return quotas.enter(request); // it passed the checks below before it began to wait
        }
        if (throttle.isTooOld(request)) {
            return refuse(
                    request, ErrorCode.THROTTLED_OP, Refusal.THROTTLED, "it waited longer than throttled_op_wait_time");
        }
        limits.setDiskLevel(diskLevel.get(), clock.nanos());
        int error = limits.check(
                request.opcode(),
                connection.sessionId(),
                request.identities,
                request.buffer(),
                request.offset(),
                request.length());
        if (error != ErrorCode.OK) {
            Refusal kind = error == ErrorCode.SYSTEM_ERROR ? Refusal.DISK_LOW : Refusal.REQUEST_LIMIT;
            return refuse(request, error, kind, limits.reason());
        }
        request.removableZnodes = limits.removableZnodes();
        removals.fitDisk(request, limits.affordableZnodes());
        if (!limits.makesQuota()) {
            return Outcome.NEXT;
        }
        if (quotas.isFull()) {
            return refuse(
                    request,
                    ErrorCode.BAD_ARGUMENTS,
                    Refusal.REQUEST_LIMIT,
                    "too many quotas are being created; try again later");
        }
        return quotas.enter(request);
    }

    private Outcome refuse(Request request, int error, Refusal kind, String why) {
        auditRefusal.accept(request);
        request.logRefusal(kind, why);
        return request.refuse(error);
    }

    /** Gives back what a request holds, once it is answered or is known never to be applied. */
    public void release(Request request) {
        releaseCapacity(request);
        quotas.release(request);
        removals.release(request);
    }

    private void releaseCapacity(Request request) {
        largeRequests.release(request);
        throttle.release(request);
        largeWrites.release(request);
    }

    /** Gives back what the requests of a closed connection hold, because they may never be heard of again. */
    public void closed(Connection connection) {
        if (throttle.remove(connection)) {
            connection.channel.refused(Refusal.STALE);
        }
        largeWrites.remove(connection);
        diskBudget.remove(connection);
        backlog.remove(connection);
        quotas.remove(connection);
        removals.remove(connection);
        for (Request request = connection.queue.first(); request != null; request = request.next()) {
            if (request.isSubmitted()) {
                releaseCapacity(request); // hanging up must not be a way to begin many quotas or removals at once
            } else {
                release(request);
            }
        }
    }

    /** The replica may have freed memory. */
    public void roomMade() {
        backlog.signal();
        removals.signal();
        diskBudget.signal(); // last, because its writes can close the other gates again
    }

    /** To be called periodically. */
    public void tick() {
        quotas.signal(); // the rest after a long creation may be over
    }

    /** All clients are dropped. */
    public void reset() {
        quotas.reset();
        removals.reset();
    }
}
