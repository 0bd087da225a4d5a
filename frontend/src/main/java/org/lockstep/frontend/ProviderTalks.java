package org.lockstep.frontend;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.lockstep.auth.AuthClient;
import org.lockstep.auth.AuthProvider;
import org.lockstep.auth.AuthProvider.Access;
import org.lockstep.frontend.auth.AuthProviders;
import org.lockstep.replica.RequestOrder;
import org.lockstep.state.AclDecisions;
import org.lockstep.state.AclQuestion;
import org.lockstep.state.DigestAuth;
import org.lockstep.state.StateMachine;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.lockstep.wire.door.ClientLog;

/**
 * Has plugged-in authentication providers say who a client is and whom ACLs mean. What they say of a request travels with it:
 * {@code state.PluggedSchemes} has the reasons, and tells when a request comes back undecided and has to go again.
 *
 * <p>So that nothing a client sends overtakes such a request, no more is read from it until the request is answered, but for
 * {@link ProviderWrites}. That holds for clients with identities of such schemes, and for ACLs that name one; nobody else is
 * touched.
 */
final class ProviderTalks {
    private static final ClientLog LOG = ClientLog.of(ProviderTalks.class);

    private final Frontend desk;
    private final RequestOrder order;
    private final StateMachine state;
    private final AuthProviders providers;
    private final Executor loop;
    private final Consultations consultations;
    private final JuteReader reader = new JuteReader();

    /** What a proof came to. */
    record Proof(int err, List<Id> ids, Map<Id, String> userNames) {}

    ProviderTalks(Frontend desk, RequestOrder order, AuthProviders providers, Executor loop) {
        this.desk = desk;
        this.order = order;
        this.state = order.state();
        this.providers = providers;
        this.loop = loop;
        this.consultations = new Consultations(desk, providers, loop);
    }

    /** To be called now and then. */
    void look() {
        consultations.look();
    }

    /** All clients are dropped, and what they had under way is forgotten. */
    void drop() {
        consultations.drop();
    }

    private AuthClient clientOf(DeskConnection connection) {
        if (connection.authClient == null) {
            connection.authClient = providers.client(new AuthClient.Facts(connection.channel.remoteAddress(),
                    connection.sessionId(), connection.channel.isSecure(), connection.channel.certificates()));
        }
        return connection.authClient;
    }

    // ---- who a client is

    boolean offers(String scheme) {
        return providers.of(scheme) != null;
    }

    /** Has a proof looked at, behind what the client has under way: that belongs to who it was before. */
    void authenticate(DeskConnection connection, String scheme, byte[] proof, Consumer<Proof> then) {
        connection.channel.pauseReading(Pause.PROOF);
        AuthClient client = clientOf(connection);
        order.afterOwnWrites(none -> {
            List<Id> before = connection.identities.ids();
            consultations.begin(connection, () -> prove(scheme, client, before, proof), (Proof result) -> {
                if (result != null && connection.channel.isOpen()) {
                    then.accept(result);
                    connection.channel.resumeReading(Pause.PROOF);
                    desk.onReadComplete(connection.channel);
                }
            });
        });
    }

    /** Has the certificate looked at of a client that has no session yet; nothing is read from such a one. */
    void showCertificate(DeskConnection connection, String scheme, Consumer<Proof> then) {
        AuthClient client = clientOf(connection);
        connection.authClient = null; // the next will know its session
        List<Id> before = connection.identities.ids();
        consultations.begin(connection, () -> prove(scheme, client, before, null), (Proof result) -> {
            if (result != null && connection.channel.isOpen()) {
                then.accept(result);
                desk.onReadComplete(connection.channel);
            }
        });
    }

    private Proof prove(String scheme, AuthClient client, List<Id> before, byte[] proof) {
        int err = ErrorCode.AUTH_FAILED;
        try {
            client.hold(before);
            err = providers.of(scheme).authenticate(client, proof);
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            LOG.warn("The authentication provider for {} failed while checking a client's credentials, so they are rejected", scheme,
                    e);
        }
        Set<Id> ids = new LinkedHashSet<>(before);
        Map<Id, String> names = new HashMap<>();
        List<Id> now = client.ids().stream().filter(id -> id.scheme() != null && id.id() != null).toList();
        ids.retainAll(now);
        ids.addAll(now);
        for (Id id : now) {
            AuthProvider provider = providers.of(id.scheme());
            if (provider != null) {
                names.put(id, userName(provider, id));
            }
        }
        List<Id> held = ids.stream().map(ProviderTalks::known).distinct().toList();
        return new Proof(client.isToBeClosed() && err == ErrorCode.OK ? ErrorCode.AUTH_FAILED : err, held, names);
    }

    /** As in ZooKeeper, whoever holds anything of the scheme {@code super} may do everything. */
    private static Id known(Id id) {
        return id.scheme().equals(DigestAuth.SUPER.scheme()) ? DigestAuth.SUPER : id;
    }

    private static String userName(AuthProvider provider, Id id) {
        try {
            String name = provider.userName(id.id());
            return name == null ? "" : name;
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            LOG.warn("The authentication provider for {} failed while looking up a user name", id.scheme(), e);
            return "";
        }
    }

    // ---- whom ACLs mean

    /** A provider that fails has not said yes. */
    private void decide(AuthClient client, List<Id> held, List<AclQuestion> questions, AclDecisions decisions) {
        for (AclQuestion question : questions) {
            AuthProvider provider = providers.of(question.id().scheme());
            if (provider == null) {
                decisions.add(question, false, false);
            } else if (!decisions.has(question)) {
                boolean ofRequest = question.kind() == AclQuestion.Kind.MATCHES && provider.looksAtRequests();
                decisions.add(question, ofRequest, isYes(provider, client, held, question));
            }
        }
    }

    private static boolean isYes(AuthProvider provider, AuthClient client, List<Id> held, AclQuestion question) {
        try {
            return answer(provider, client, held, question);
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            LOG.warn("The authentication provider for {} failed while checking an ACL, so access is denied", question.id().scheme(),
                    e);
            return false;
        }
    }

    private static boolean answer(AuthProvider provider, AuthClient client, List<Id> held, AclQuestion question) {
        return switch (question.kind()) {
            case IS_VALID -> provider.isValid(question.id().id());
            case IS_AUTHENTICATED -> provider.isAuthenticated();
            case MATCHES -> {
                Access access = new Access(question.path(), question.perms(), question.newAcl());
                yield held.stream().filter(id -> id.scheme().equals(question.id().scheme()))
                        .anyMatch(id -> provider.matches(client, access, id.id(), question.id().id()));
            }
        };
    }

    private void decide(DeskConnection connection, List<AclQuestion> questions, AclDecisions decisions,
            Consumer<AclDecisions> next) {
        decide(connection, decider -> {
            decider.decide(questions, decisions);
            return decisions;
        }, next);
    }

    /** On a thread that may wait: adds the answers to {@code questions}. */
    interface Decider {
        void decide(List<AclQuestion> questions, AclDecisions decisions);
    }

    /** Has {@code work} done there, and gives its result to {@code next}; null when it took too long, and the connection is closed. */
    <T> void decide(DeskConnection connection, Function<Decider, T> work, Consumer<T> next) {
        AuthClient client = clientOf(connection);
        List<Id> held = connection.identities.ids();
        consultations.begin(connection, () -> {
            client.hold(held);
            return work.apply((questions, decisions) -> decide(client, held, questions, decisions));
        }, next);
    }

    /** The connection's turn may be within a delivery: what it has sent meanwhile is looked at behind that. */
    void readOn(DeskConnection connection) {
        loop.execute(() -> {
            desk.clock().refresh();
            connection.channel.resumeReading(Pause.PROVIDER);
            desk.onReadComplete(connection.channel);
        });
    }

    // ---- writes

    /** Whether a request hangs on providers, or may come to, or has to go with such. */
    boolean concerns(DeskConnection connection, int opcode, byte[] frame, int offset, int length) {
        if (connection.writes != null || connection.identities.holdsPlugged()) {
            return RequestType.of(opcode).changesNodes();
        }
        return setsAcl(opcode)
                && !state.questions(opcode, connection.identities, reader.wrap(frame, offset, length)).isEmpty();
    }

    /** Submits such a request, with what it needs. */
    void submit(DeskConnection connection, ProviderWrites.Request request) {
        if (connection.writes == null) {
            ProviderWrites writes = new ProviderWrites(this, order, connection);
            connection.writes = writes;
            loop.execute(writes::begin); // behind all that was read from the socket with it
        }
        connection.writes.add(request);
    }

    private static boolean setsAcl(int opcode) {
        return switch (opcode) {
            case OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL, OpCode.SET_ACL, OpCode.MULTI -> true;
            default -> false;
        };
    }

    boolean isServing() {
        return desk.isServing();
    }

    /** The writes of a connection are through, maybe within a delivery: what came next is looked at behind that. */
    void writesEnded(DeskConnection connection, ProviderWrites writes) {
        loop.execute(() -> {
            Runnable behind = writes.behind();
            connection.writes = null;
            if (!connection.channel.isOpen()) {
                writes.abandonBehind();
                return;
            }
            desk.clock().refresh();
            if (behind != null) {
                behind.run();
            }
            if (connection.writes == null && !connection.awaitsRead) {
                connection.channel.resumeReading(Pause.PROVIDER);
            }
            desk.onReadComplete(connection.channel);
        });
    }

    // ---- reads and events

    /** Calls {@code again} when the open questions of a read are answered, with the connection's decisions set. */
    void decideRead(DeskConnection connection, Runnable again) {
        connection.channel.pauseReading(Pause.PROVIDER);
        AclDecisions known = connection.decisions == null ? new AclDecisions() : connection.decisions;
        decide(connection, state.openQuestions(), known, decided -> {
            if (decided != null && connection.channel.isOpen()) {
                connection.decisions = decided;
                again.run();
                desk.onReadComplete(connection.channel);
            }
        });
    }

    /** Whether the connection may hear of an event: when one of {@code questions} has a yes. */
    void decideEvent(DeskConnection connection, List<AclQuestion> questions, Consumer<Boolean> then) {
        List<AclQuestion> asked = new ArrayList<>(questions);
        decide(connection, asked, new AclDecisions(), decided -> {
            if (decided != null && connection.channel.isOpen()) {
                then.accept(asked.stream().anyMatch(decided::isYes));
                desk.onReadComplete(connection.channel);
            }
        });
    }
}
