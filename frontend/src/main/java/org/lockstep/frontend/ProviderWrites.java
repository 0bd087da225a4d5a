package org.lockstep.frontend;

import java.util.ArrayList;
import java.util.List;
import org.lockstep.replica.Pending;
import org.lockstep.replica.RequestOrder;
import org.lockstep.state.AclDecisions;
import org.lockstep.state.AclQuestion;
import org.lockstep.state.Identities;
import org.lockstep.state.Reply;
import org.lockstep.state.StateMachine;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;

/**
 * Writes that one client has sent at once, and that hang on plugged-in authentication providers, or may come to. They are asked
 * about together and go into one slot: where one of them comes back undecided, those of the same client behind it do, too, and all
 * go again in their order. Nothing else of the client's is looked at before the last one is applied. Belongs to the event loop.
 */
final class ProviderWrites {
    private static final ClientLog LOG = ClientLog.of(ProviderWrites.class);
    /** So many at once; the provider may be asked about each. */
    private static final int COUNT_MAX = 128;
    /** So often in a row may ACLs change while the same write is on its way. */
    private static final int ROUNDS_MAX = 20;
    /** A slot has room for a request of the largest size, and for a megabyte beside it. */
    private static final int DECISIONS_BYTES_MAX = 512 << 10;

    private final ProviderTalks talks;
    private final RequestOrder order;
    private final DeskConnection connection;
    private final JuteReader reader = new JuteReader();
    /** In the order in which they came: those to be submitted. */
    private final List<Write> waiting = new ArrayList<>();
    private final List<Write> undecided = new ArrayList<>();
    private int underWay;
    private int rounds;
    private boolean begun;
    /** What the client has sent next. */
    private Runnable behind;
    /** Runs instead when the connection is closed before. */
    private Runnable behindAbandoned = () -> { };

    /**
     * A write and what becomes of it.
     *
     * @param pending has its turn when it is applied
     * @param abandoned runs instead when it cannot be had: the connection is closed, and nothing was done
     */
    record Request(Pending pending, Runnable abandoned, int opcode, int xid, byte[] record) {}

    private final class Write implements Pending {
        private final Request request;
        private final AclDecisions decisions = new AclDecisions();
        private List<AclQuestion> questions = List.of();
        private Identities sender;

        Write(Request request) {
            this.request = request;
        }

        int bytes() {
            return sender.encoded().length + request.record().length;
        }

        @Override
        public void onPlace(Reply reply) {
            underWay--;
            if (reply.err == StateMachine.UNDECIDED) {
                questions = reply.questions;
                undecided.add(this);
            } else {
                rounds = 0;
                request.pending().onPlace(reply);
            }
            if (underWay == 0) {
                allTurned();
            }
        }
    }

    ProviderWrites(ProviderTalks talks, RequestOrder order, DeskConnection connection) {
        this.talks = talks;
        this.order = order;
        this.connection = connection;
    }

    /** Takes a write in, which the client has sent behind the others. */
    void add(Request request) {
        if (begun) { // it had to wait for something else, and nothing was read meanwhile
            behind = () -> talks.submit(connection, request);
            behindAbandoned = request.abandoned();
            return;
        }
        waiting.add(new Write(request));
        if (waiting.size() == COUNT_MAX) {
            connection.channel.pauseReading(Pause.PROVIDER);
        }
    }

    /** What the client has sent behind them, and is no such write: {@code request} runs when they are through. */
    void hold(Runnable request) {
        connection.channel.pauseReading(Pause.PROVIDER);
        behind = request;
    }

    /** What came next; null when there is nothing. */
    Runnable behind() {
        return behind;
    }

    /** The connection is closed: what came next will not be looked at. */
    void abandonBehind() {
        Runnable next = behindAbandoned;
        behindAbandoned = () -> { };
        behind = null;
        next.run();
    }

    /** All that has come in one go is there. */
    void begin() {
        begun = true;
        connection.channel.pauseReading(Pause.PROVIDER);
        ask();
    }

    private void ask() {
        boolean any = false;
        for (Write write : waiting) {
            List<AclQuestion> open = new ArrayList<>(write.questions);
            byte[] record = write.request.record();
            reader.wrap(record, 0, record.length);
            open.addAll(order.state().questions(write.request.opcode(), connection.identities, reader));
            open.removeIf(write.decisions::has);
            write.questions = open;
            any |= !open.isEmpty();
        }
        if (!any) {
            submit();
            return;
        }
        List<Write> asked = List.copyOf(waiting);
        talks.decide(connection, decider -> {
            for (Write write : asked) {
                decider.decide(write.questions, write.decisions);
            }
            return true;
        }, done -> {
            if (done == null) {
                abandon("the check timed out");
            } else {
                submit();
            }
        });
    }

    /** As many as fit into one slot. */
    private void submit() {
        if (!talks.isServing()) {
            abandon("this server has stopped serving");
            return;
        }
        int own = connection.identities.encoded().length;
        Identities last = connection.identities;
        AclDecisions decisionsOfLast = new AclDecisions();
        int count = 0;
        int bytes = 0;
        for (Write write : waiting) {
            if (!write.decisions.equals(decisionsOfLast)) {
                decisionsOfLast = write.decisions;
                last = connection.identities.with(write.decisions);
            }
            write.sender = last;
            if (last.encoded().length - own > DECISIONS_BYTES_MAX) {
                abandon("they are too long; use shorter ACLs");
                return;
            }
            bytes += write.bytes();
            if (count > 0 && bytes > RequestOrder.TOGETHER_BYTES_MAX) {
                break;
            }
            count++;
        }
        List<Write> now = new ArrayList<>(waiting.subList(0, count));
        waiting.subList(0, count).clear();
        underWay = count;
        order.keepTogether(count, now.stream().mapToInt(Write::bytes).sum());
        for (Write write : now) {
            Request request = write.request;
            order.submit(write, request.opcode(), connection.session.id, connection.session.attach, request.xid(),
                    write.sender.encoded(), request.record(), 0, request.record().length);
        }
    }

    private void allTurned() {
        waiting.addAll(0, undecided);
        undecided.clear();
        if (waiting.isEmpty()) {
            talks.writesEnded(connection, this);
        } else if (!connection.channel.isOpen()) {
            abandon("");
        } else if (++rounds > ROUNDS_MAX) {
            abandon("they changed " + ROUNDS_MAX + " times while the request was in flight");
        } else {
            ask();
        }
    }

    private void abandon(String why) {
        if (connection.channel.isOpen()) {
            LOG.warn(connection.channel.refused(Refusal.PROVIDER),
                    "Closing {}: the ACLs of its request could not be checked with the authentication provider: {}",
                    connection.channel.remoteAddress(), why);
            connection.channel.close();
        }
        waiting.forEach(write -> write.request.abandoned().run());
        waiting.clear();
        abandonBehind();
    }
}
