package org.lockstep.server.provider;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.auth.AuthClient;
import org.lockstep.auth.AuthProvider;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * The scheme of ZooKeeper's sample {@code KeyAuthenticationProvider}: a client authenticates with a multiple of the
 * number in the znode {@code /key}, or with anything while there is none. It is built in because the original reads
 * ZooKeeper's internal database.
 */
@NullMarked
public final class KeyProvider implements AuthProvider {
    static final String ZOOKEEPER_CLASS = "org.apache.zookeeper.server.auth.KeyAuthenticationProvider";
    static final String SCHEME = "key";

    /** As in ZooKeeper, every client gets the same, empty id. */
    private static final Id ID = new Id(SCHEME, "");

    private final Server server;

    /** Runs a query on the server's event loop. */
    public interface Server {
        /** Returns null if the server does not answer. */
        @Nullable
        Boolean ask(Function<ServerFacts, Boolean> query);
    }

    KeyProvider(Server server) {
        this.server = server;
    }

    @Override
    public int authenticate(AuthClient client, byte @Nullable [] proof) {
        if (proof == null || !Boolean.TRUE.equals(server.ask(facts -> accepts(facts, proof)))) {
            return ErrorCode.AUTH_FAILED;
        }
        client.hold(List.of(ID));
        return ErrorCode.OK;
    }

    private static boolean accepts(ServerFacts facts, byte[] proof) {
        byte[] request =
                new JuteWriter().writeString("/key").writeBoolean(false).toByteArray();
        JuteWriter reply = new JuteWriter();
        int error = facts.read(OpCode.GET_DATA, Identities.NONE.with(List.of(DigestAuth.SUPER)), request, reply);
        if (error != ErrorCode.OK) {
            return error == ErrorCode.NO_NODE;
        }
        try {
            byte[] key = new JuteReader().wrap(reply.array(), 0, reply.length()).readBuffer();
            return key == null || isMultiple(number(proof), number(key));
        } catch (MalformedRecordException | NumberFormatException e) {
            return false;
        }
    }

    private static int number(byte[] text) {
        return Integer.parseInt(new String(text, StandardCharsets.UTF_8));
    }

    private static boolean isMultiple(int proof, int key) {
        return key == 0 || proof % key == 0;
    }

    @Override
    public String scheme() {
        return SCHEME;
    }

    @Override
    public boolean looksAtRequests() {
        return false;
    }

    @Override
    public boolean isAuthenticated() {
        return true;
    }

    @Override
    public boolean isValid(String expression) {
        return true;
    }

    @Override
    public String userName(String id) {
        return id;
    }

    @Override
    public boolean matches(AuthClient client, Access access, String id, String expression) {
        return id.equals(expression);
    }

    /** A connection's identities, for a server that has no other provider. */
    static final class Client implements AuthClient {
        private final Set<Id> ids = new LinkedHashSet<>();

        @Override
        public synchronized List<Id> ids() {
            return List.copyOf(ids);
        }

        @Override
        public synchronized void hold(List<Id> more) {
            ids.addAll(more);
        }

        @Override
        public boolean isToBeClosed() {
            return false;
        }
    }
}
