package org.lockstep.state.watches;

import java.util.List;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.Identities;

/** A connection, as the watch tables see it. Watches are local to the server its client is attached to. */
public interface Watcher {
    /**
     * A watch fired. Called while the change is applied, before any reply of it or after it is made.
     *
     * @param type one of {@link org.lockstep.wire.EventType}
     * @param path the exact path that changed
     * @param zxid the zxid of the change; -1 for what a client missed while away and learns by setting its watches again
     */
    void onEvent(int type, String path, long zxid);

    /**
     * A watch fired, and whether its holder may know hangs on what a plugged-in provider says to {@code questions}: to at least
     * one of them it must say yes. Whoever has identities of such a scheme hears of it here.
     */
    default void onEventInDoubt(int type, String path, long zxid, List<AclQuestion> questions) {
        throw new UnsupportedOperationException("this watcher has identities of a custom authentication scheme, but cannot query "
                + "the provider");
    }

    /** The session the connection serves. */
    long sessionId();

    /** The connection's identities, for the READ check at delivery. */
    Identities identities();
}
