package org.lockstep.frontend;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.lockstep.replica.RequestOrder;
import org.lockstep.state.Membership;
import org.lockstep.state.Reply;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.ClientConnection.Pause;

/**
 * Requests that change who belongs to the ensemble. One is answered when it is in force and published, or rolled back; its client gets no
 * other answer before that, but to its signs of life. Belongs to the event loop.
 */
final class Reconfigurations {
    /** Requests of one client: more are not read. */
    private static final int HELD_MAX = 100;

    /** Sends an answer, and counts it. */
    interface Answer {
        void send(long zxid, int err, JuteWriter record);
    }

    private final Frontend desk;
    private final RequestOrder order;
    private final ServerLists servers;
    private final List<Waiting> waiting = new ArrayList<>();

    /** A change that was ordered. */
    private static final class Waiting {
        final DeskConnection connection;
        final Answer answer;
        final long version;
        final byte[] before;
        final JuteWriter record;

        Waiting(DeskConnection connection, Answer answer, Reply reply, Membership ordered) {
            this.connection = connection;
            this.answer = answer;
            version = ordered.version();
            before = ordered.inForce();
            record = new JuteWriter().writeRaw(reply.body.array(), 0, reply.body.length());
        }
    }

    Reconfigurations(Frontend desk, RequestOrder order, ServerLists servers) {
        this.desk = desk;
        this.order = order;
        this.servers = servers;
    }

    void submit(DeskConnection connection, int xid, byte[] frame, int offset, int length, Answer answer) {
        connection.behindReconfig = new ArrayDeque<>();
        connection.channel.pauseReading(Pause.RECONFIG); // requests are held only for who turns out to have the right
        connection.waitingCount++;
        byte[] change = servers.plan(frame, offset, length, order.state().membership()).encode();
        order.submit(reply -> {
            connection.waitingCount--;
            if (reply.err == ErrorCode.OK) {
                waiting.add(new Waiting(connection, answer, reply, order.state().membership()));
                connection.channel.resumeReading(Pause.RECONFIG);
            } else {
                answer(connection, answer, reply.zxid, reply.err, null);
            }
        }, OpCode.CHANGE_MEMBERSHIP, connection.session.id, connection.session.attach, xid, connection.identities.encoded(), change, 0,
                change.length);
    }

    /** To be called now and then, and when a view has begun. */
    void look() {
        if (!waiting.isEmpty() && order.state().membership().isToPublish()) {
            order.afterOwnWrites(reply -> answerSettled()); // this server has just asked for the change to be published
        } else {
            answerSettled();
        }
    }

    private void answerSettled() {
        Membership now = order.state().membership();
        for (Waiting change : List.copyOf(waiting)) {
            boolean takenBack = now.version() > change.version && Arrays.equals(now.text(), change.before);
            if (now.isSettled() || now.version() > change.version && !takenBack) {
                end(change, takenBack ? ErrorCode.NEW_CONFIG_NO_QUORUM : ErrorCode.OK);
            }
        }
    }

    private void end(Waiting change, int err) {
        waiting.remove(change);
        answer(change.connection, change.answer, change.version, err, err == ErrorCode.OK ? change.record : null);
    }

    private void answer(DeskConnection connection, Answer answer, long zxid, int err, JuteWriter record) {
        if (connection.channel.isOpen()) {
            answer.send(zxid, err, record);
            Deque<Runnable> behind = connection.behindReconfig;
            connection.behindReconfig = null;
            behind.forEach(Runnable::run);
            if (connection.behindReconfig == null) { // else the last of them is a reconfig, too
                connection.channel.resumeReading(Pause.RECONFIG);
            }
            desk.onReadComplete(connection.channel);
        }
    }

    /**
     * {@code request} is what the client has sent next: it runs when the answer has left. Signs of life are read meanwhile, but
     * not behind one that may itself stop the reading: what is held cannot be stopped.
     */
    static void hold(DeskConnection connection, int opcode, Runnable request) {
        connection.behindReconfig.add(request);
        if (connection.behindReconfig.size() >= HELD_MAX || !isPlain(opcode) || connection.identities.holdsPlugged()) {
            connection.channel.pauseReading(Pause.RECONFIG);
        }
    }

    private static boolean isPlain(int opcode) {
        return switch (opcode) {
            case OpCode.EXISTS, OpCode.GET_DATA, OpCode.GET_ACL, OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2, OpCode.SYNC,
                    OpCode.SET_DATA, OpCode.DELETE -> true;
            default -> false;
        };
    }

    /** All clients are dropped. One that has this server taken out of the ensemble, or given another role, is told first that this is done. */
    void drop() {
        for (Waiting change : List.copyOf(waiting)) {
            if (servers.isInForce(change.version)) {
                end(change, ErrorCode.OK);
            }
        }
        waiting.clear();
    }
}
