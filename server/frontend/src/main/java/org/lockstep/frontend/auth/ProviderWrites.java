package org.lockstep.frontend.auth;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.ClientSession;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.acl.AclDecisions;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Reply;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.WriteOperation;
import org.lockstep.wire.WriteOperation.Field;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;

/**
 * The stage for writes whose ACL checks need an authentication provider.
 *
 * <p>The providers' decisions travel with the write. If an ACL changes meanwhile, the write comes back undecided and
 * has to be submitted again. To keep the order, the writes that a client has sent together form a batch that goes into
 * one slot: when one comes back undecided, so do those behind it. The connection's other requests wait for the batch.
 */
@NullMarked
public final class ProviderWrites implements Stage {
    private static final ClientLog LOG = ClientLog.of(ProviderWrites.class);
    private static final int BATCH_SIZE_MAX = 128;
    /** How often in a row ACLs may change while the same write is in flight. */
    private static final int ROUNDS_MAX = 20;
    /** A slot holds a request of the largest size, and a megabyte beside it. */
    private static final int DECISIONS_BYTES_MAX = 512 << 10;

    private final ProviderAuth providers;
    private final RequestOrder order;
    private final Executor loop;
    private final BooleanSupplier isServing;
    private final Consumer<Request> abandoned;
    private final Map<Connection, Batch> batches = new HashMap<>();
    private final JuteReader in = new JuteReader();

    /** @param abandoned is told of each accepted write that will never be applied; its connection is closed */
    public ProviderWrites(
            ProviderAuth providers,
            RequestOrder order,
            Executor loop,
            BooleanSupplier isServing,
            Consumer<Request> abandoned) {
        this.providers = providers;
        this.order = order;
        this.loop = loop;
        this.isServing = isServing;
        this.abandoned = abandoned;
    }

    /** Holds a request back while its connection has a batch that it cannot join. */
    @Override
    public Outcome process(Request request) {
        Batch batch = batches.get(request.connection);
        return batch == null || batch.accepts(request) ? Outcome.NEXT : Outcome.NOT_YET;
    }

    /** Takes over the submission of a write, if it needs a provider or follows one that does. */
    public boolean take(Request request) {
        Batch batch = batches.get(request.connection);
        if (batch == null) {
            if (!needsProvider(request)) {
                return false;
            }
            batch = new Batch(request.connection);
            batches.put(request.connection, batch);
            loop.execute(batch::begin); // after the requests that were read from the socket with this one
        }
        batch.add(request);
        return true;
    }

    private boolean needsProvider(Request request) {
        if (request.identities.holdsPlugged()) {
            return request.type().changesNodes();
        }
        WriteOperation operation = WriteOperation.of(request.opcode());
        boolean maySetAcl = operation == null ? request.opcode() == OpCode.MULTI : operation.has(Field.ACL);
        return maySetAcl && !questionsOf(request).isEmpty();
    }

    private List<AclQuestion> questionsOf(Request request) {
        in.wrap(request.buffer(), request.offset(), request.length());
        return order.state().questions(request.opcode(), request.identities, in);
    }

    public void closed(Connection connection) {
        batches.remove(connection);
    }

    private static final class Write {
        final Request request;
        final byte[] body;
        final AclDecisions decisions = new AclDecisions();
        List<AclQuestion> questions = List.of();
        /** The client's identities together with the decisions. */
        Identities sender;

        Write(Request request) {
            this.request = request;
            this.body = request.body();
            this.sender = request.identities;
        }

        int bytes() {
            return sender.encoded().length + body.length;
        }
    }

    private final class Batch {
        private final Connection connection;
        private final List<Write> unsubmitted = new ArrayList<>();
        private final List<Write> undecided = new ArrayList<>();
        private int inFlight;
        private int rounds;
        private boolean begun;

        Batch(Connection connection) {
            this.connection = connection;
        }

        boolean accepts(Request request) {
            return !begun
                    && unsubmitted.size() < BATCH_SIZE_MAX
                    && request.type().changesNodes();
        }

        void add(Request request) {
            unsubmitted.add(new Write(request));
        }

        void begin() {
            begun = true;
            askProviders();
        }

        private void askProviders() {
            boolean hasQuestions = false;
            for (Write write : unsubmitted) {
                List<AclQuestion> open = new ArrayList<>(write.questions);
                open.addAll(questionsOf(write.request));
                open.removeIf(write.decisions::has);
                write.questions = open;
                hasQuestions |= !open.isEmpty();
            }
            if (!hasQuestions) {
                submit();
                return;
            }
            List<Write> asked = List.copyOf(unsubmitted);
            providers.decide(
                    connection,
                    decider -> {
                        asked.forEach(write -> decider.decide(write.questions, write.decisions));
                        return true;
                    },
                    done -> {
                        if (done == null) {
                            abandon("the check timed out");
                        } else {
                            submit();
                        }
                    });
        }

        /** Submits as many writes as fit into one slot. */
        private void submit() {
            if (!isServing.getAsBoolean()) {
                abandon("this server has stopped serving");
                return;
            }
            Identities own = connection.identities();
            Identities sender = own;
            AclDecisions sendersDecisions = new AclDecisions();
            int count = 0;
            int bytes = 0;
            for (Write write : unsubmitted) {
                if (!write.decisions.equals(sendersDecisions)) {
                    sendersDecisions = write.decisions;
                    sender = own.with(write.decisions);
                }
                write.sender = sender;
                if (sender.encoded().length - own.encoded().length > DECISIONS_BYTES_MAX) {
                    abandon("they are too long; use shorter ACLs");
                    return;
                }
                if (count > 0 && bytes + write.bytes() > RequestOrder.TOGETHER_BYTES_MAX) {
                    break;
                }
                bytes += write.bytes();
                count++;
            }
            List<Write> slot = unsubmitted.subList(0, count);
            ClientSession session = connection.session();
            inFlight = count;
            order.keepTogether(count, bytes);
            for (Write write : slot) {
                order.submit(
                        reply -> applied(write, reply),
                        write.request.opcode(),
                        session.id(),
                        session.attach(),
                        write.request.xid(),
                        write.sender.encoded(),
                        write.body,
                        0,
                        write.body.length);
            }
            slot.clear();
        }

        private void applied(Write write, Reply reply) {
            if (reply.err == StateMachine.UNDECIDED) {
                write.questions = reply.questions;
                undecided.add(write);
            } else {
                rounds = 0;
                write.request.onPlace(reply);
            }
            if (--inFlight == 0) {
                endRound();
            }
        }

        private void endRound() {
            unsubmitted.addAll(0, undecided);
            undecided.clear();
            if (unsubmitted.isEmpty()) {
                batches.remove(connection);
                connection.resumeLater();
            } else if (!connection.isOpen()) {
                abandon("the connection is closed");
            } else if (++rounds > ROUNDS_MAX) {
                abandon("they changed " + ROUNDS_MAX + " times while the request was in flight");
            } else {
                askProviders();
            }
        }

        private void abandon(String why) {
            if (connection.isOpen()) {
                LOG.warn(
                        connection.channel.refused(Refusal.PROVIDER),
                        "Closing {}: the ACLs of its request could not be checked with the authentication provider: {}",
                        connection.describe(),
                        why);
                connection.channel.close();
            }
            unsubmitted.forEach(write -> abandoned.accept(write.request));
            unsubmitted.clear();
        }
    }
}
