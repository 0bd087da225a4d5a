package org.lockstep.frontend;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.ClientSession;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage.Outcome;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.membership.Membership;
import org.lockstep.state.requests.Reply;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * Requests that change the ensemble's membership. One is answered when the change is in force and published, or has been
 * rolled back. Until then, its client's later requests wait.
 */
@NullMarked
final class Reconfigurations {
    /** A change that has been applied to the state, but may not be in force yet. */
    private record Change(Request request, long version, byte[] membersBefore, JuteWriter reply) {}

    private final RequestOrder order;
    private final ServerLists servers;
    private final Replies replies;
    private final List<Change> changes = new ArrayList<>();

    Reconfigurations(RequestOrder order, ServerLists servers, Replies replies) {
        this.order = order;
        this.servers = servers;
        this.replies = replies;
    }

    /** The stage that holds a request back while the one before it is an unanswered reconfig. */
    static Outcome holdBack(Request request) {
        Request previous = request.previous();
        return previous != null && previous.opcode() == OpCode.RECONFIG ? Outcome.NOT_YET : Outcome.NEXT;
    }

    void submit(Request request) {
        ClientSession session = request.connection.session();
        byte[] change = servers.plan(request.buffer(), request.offset(), request.length(), order.state().membership()).encode();
        request.discardBody();
        order.submit(reply -> applied(request, reply), OpCode.CHANGE_MEMBERSHIP, session.id(), session.attach(), request.xid(), request.identities.encoded(), change, 0, change.length);
    }

    private void applied(Request request, Reply reply) {
        if (reply.err != ErrorCode.OK) {
            answer(request, reply.zxid, reply.err, null);
            return;
        }
        Membership ordered = order.state().membership();
        JuteWriter body = new JuteWriter().writeRaw(reply.body.array(), 0, reply.body.length());
        changes.add(new Change(request, ordered.version(), ordered.inForce(), body));
        request.keepsReading = true; // only now, so that a client without the permission cannot have requests kept
        request.connection.resumeLater();
    }

    /** To be called periodically, and when a view has begun. */
    void tick() {
        if (!changes.isEmpty() && order.state().membership().isToPublish()) {
            order.afterOwnWrites(reply -> answerSettled()); // this server has just asked for the change to be published
        } else {
            answerSettled();
        }
    }

    private void answerSettled() {
        Membership now = order.state().membership();
        for (Change change : List.copyOf(changes)) {
            boolean superseded = now.version() > change.version;
            boolean rolledBack = superseded && Arrays.equals(now.text(), change.membersBefore);
            if (now.isSettled() || superseded && !rolledBack) {
                changes.remove(change);
                answer(change.request, change.version, rolledBack ? ErrorCode.NEW_CONFIG_NO_QUORUM : ErrorCode.OK, rolledBack ? null : change.reply);
            }
        }
    }

    private void answer(Request request, long zxid, int error, @Nullable JuteWriter body) {
        Connection connection = request.connection;
        if (connection.isServed()) {
            replies.send(request, zxid, error, body);
            connection.channel.flush();
            connection.resumeLater();
        }
    }

    /** All clients are about to be dropped. One whose change removed this server, or changed its role, is answered first. */
    void reset() {
        for (Change change : changes) {
            if (servers.isInForce(change.version)) {
                answer(change.request, change.version, ErrorCode.OK, change.reply);
            }
        }
        changes.clear();
    }
}
