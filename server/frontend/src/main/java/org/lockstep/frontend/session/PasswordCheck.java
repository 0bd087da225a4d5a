package org.lockstep.frontend.session;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.config.SessionPasswords;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.PasswordHash;
import org.lockstep.wire.door.ConnectRequest;

/** Decides whether a returning client owns the session that it asks for. */
@NullMarked
final class PasswordCheck {
    private PasswordCheck() {}

    /**
     * The password for the reply to this handshake. Null if the client's is wrong, or if the state lacks the session:
     * only the state knows which kind of password it has.
     */
    static byte @Nullable [] verify(ConnectRequest request, StateMachine state, SessionPasswords derived) {
        long sessionId = request.sessionId();
        byte[] password = request.password();
        if (password == null || !state.hasSession(sessionId)) {
            return null;
        }
        PasswordHash hash = state.passwordHash(sessionId);
        if (hash != null) {
            return hash.equals(PasswordHash.of(password)) ? password : null;
        }
        return derived.matches(sessionId, password) ? derived.of(sessionId) : null;
    }
}
