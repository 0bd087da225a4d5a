package org.lockstep.frontend;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.state.Turn;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.door.Refusal;

/**
 * Bounds how many ordered requests are under way ({@code request_throttle_max_requests}). The others stand in line, one of each
 * connection, and may grow too old there. Reads take no place: they go through no pipeline. On the main event loop.
 */
final class RequestThrottle implements Chores.Chore {
    private static final int STEPS_EACH = 16;

    private final Map<DeskConnection, Runnable> line = new LinkedHashMap<>();
    private final ThrottleConfig rules;
    private final Chores chores;
    private final DeskClock clock;
    private int places;

    RequestThrottle(ThrottleConfig rules, Chores chores, DeskClock clock) {
        this.rules = rules;
        this.chores = chores;
        this.clock = clock;
    }

    /** Takes a place for an ordered request until it is {@link #answered}; false: it has to {@link #await} one. */
    boolean enter(DeskConnection connection, int opcode) {
        if (rules.requestsMax() == 0) {
            return true;
        }
        // Who says goodbye may hang up at once; writes that hang on a provider have a line of their own.
        boolean mayWait = opcode != OpCode.CLOSE_SESSION && connection.writes == null;
        if (mayWait && (places >= rules.requestsMax() || !line.isEmpty())) {
            return false;
        }
        take(connection, 1);
        return true;
    }

    /** {@code request} runs when it has a place; what else {@code connection} has sent waits until then. */
    void await(DeskConnection connection, long receivedNanos, Runnable request) {
        line.put(connection, connection.putOff(() -> {
            if (rules.dropsLate() && hasWaited(receivedNanos, connection.session.timeoutMillis)) {
                connection.cutOff(Refusal.STALE, "its request has waited longer than the session timeout");
            } else {
                take(connection, 1);
                request.run();
            }
        }));
    }

    /** Whether an ordered request whose turn has come is to be refused for {@code throttled_op_wait_time}. */
    boolean isTooOld(long receivedNanos) {
        return rules.waitMillisMax() > 0 && hasWaited(receivedNanos, rules.waitMillisMax());
    }

    private boolean hasWaited(long receivedNanos, int millis) {
        return clock.nanos() - receivedNanos > TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void answered(DeskConnection connection, int opcode) {
        if (connection.throttlePlaces > 0 && RequestType.of(opcode).isOrdered()) {
            giveBack(connection, 1);
        }
    }

    /** Its requests count no more: they may never be heard of again. */
    void gone(DeskConnection connection) {
        if (line.remove(connection) != null) {
            connection.channel.refused(Refusal.STALE);
        }
        giveBack(connection, connection.throttlePlaces);
    }

    private void take(DeskConnection connection, int count) {
        connection.throttlePlaces += count;
        places += count;
    }

    private void giveBack(DeskConnection connection, int count) {
        take(connection, -count);
        if (!line.isEmpty()) {
            chores.add(this);
        }
    }

    @Override
    public boolean goOn(Turn turn) {
        while (places < rules.requestsMax() && !line.isEmpty()) {
            line.remove(line.keySet().iterator().next()).run();
            if (turn.isOver(STEPS_EACH)) {
                return false;
            }
        }
        return true;
    }
}
