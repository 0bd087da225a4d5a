package org.lockstep.frontend.auth;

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
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.state.acl.AclDecisions;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.door.ClientLog;

/**
 * Has plugged-in authentication providers say who a client is and whom ACLs mean. What they say of a request travels with it:
 * {@code state.PluggedSchemes} has the reasons, and tells when a request comes back undecided and has to go again.
 *
 * <p>That concerns only clients with identities of such schemes, and ACLs that name one. {@link ProviderWrites} keeps their writes in order.
 */
public final class ProviderAuth {
    private static final ClientLog LOG = ClientLog.of(ProviderAuth.class);

    private final StateMachine state;
    private final AuthProviders providers;
    private final ProviderCalls calls;

    /** What a proof came to. */
    record Proof(int err, List<Id> ids, Map<Id, String> userNames) {}

    public ProviderAuth(StateMachine state, FrontendClock clock, AuthProviders providers, Executor loop) {
        this.state = state;
        this.providers = providers;
        this.calls = new ProviderCalls(clock, providers, loop);
    }

    /** To be called now and then. */
    public void tick() {
        calls.tick();
    }

    /** All clients are dropped, and what they had under way is forgotten. */
    public void reset() {
        calls.reset();
    }

    private AuthClient clientOf(Connection connection) {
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

    /** Has a provider check a proof. {@code then} does not run if the connection closes first. */
    void authenticate(Connection connection, String scheme, byte[] proof, Consumer<Proof> then) {
        AuthClient client = clientOf(connection);
        List<Id> before = connection.identities().ids();
        calls.begin(connection, () -> prove(scheme, client, before, proof), (Proof result) -> {
            if (result != null && connection.isOpen()) {
                then.accept(result);
            }
        });
    }

    /** Has the certificate looked at of a client that has no session yet; nothing is read from such a one. */
    void showCertificate(Connection connection, String scheme, Consumer<Proof> then) {
        AuthClient client = clientOf(connection);
        connection.authClient = null; // the next will know its session
        List<Id> before = connection.identities().ids();
        calls.begin(connection, () -> prove(scheme, client, before, null), (Proof result) -> {
            if (result != null && connection.channel.isOpen()) {
                then.accept(result);
                connection.resume();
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
        List<Id> held = ids.stream().map(ProviderAuth::known).distinct().toList();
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

    private void decide(Connection connection, List<AclQuestion> questions, AclDecisions decisions,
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
    <T> void decide(Connection connection, Function<Decider, T> work, Consumer<T> next) {
        AuthClient client = clientOf(connection);
        List<Id> held = connection.identities().ids();
        calls.begin(connection, () -> {
            client.hold(held);
            return work.apply((questions, decisions) -> decide(client, held, questions, decisions));
        }, next);
    }

    // ---- reads and events

    /** Has the open questions of a read decided, adds the decisions to the request, and calls {@code retry}. */
    public void decideRead(Request read, Runnable retry) {
        AclDecisions known = read.decisions == null ? new AclDecisions() : read.decisions;
        decide(read.connection, state.openQuestions(), known, decided -> {
            if (decided != null && read.connection.isOpen()) {
                read.decisions = decided;
                retry.run();
            }
        });
    }

    /** Whether the connection may hear of an event: when one of {@code questions} has a yes. */
    public void decideEvent(Connection connection, List<AclQuestion> questions, Consumer<Boolean> then) {
        List<AclQuestion> asked = new ArrayList<>(questions);
        decide(connection, asked, new AclDecisions(), decided -> {
            if (decided != null && connection.channel.isOpen()) {
                then.accept(asked.stream().anyMatch(decided::isYes));
                connection.resume();
            }
        });
    }
}
