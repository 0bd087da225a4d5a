package org.lockstep.state.requests;

import java.util.ArrayList;
import java.util.List;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.watches.Watcher;

/** A connection that writes down its events as {@code type path zxid}. */
public final class Recorder implements Watcher {
    private final long sessionId;
    private final Identities identities;
    private final List<String> events = new ArrayList<>();

    Recorder(long sessionId, Identities identities) {
        this.sessionId = sessionId;
        this.identities = identities;
    }

    public Recorder() {
        this(Rig.SESSION, Identities.NONE);
    }

    @Override
    public void onEvent(int type, String path, long zxid) {
        events.add(type + " " + path + " " + zxid);
    }

    @Override
    public long sessionId() {
        return sessionId;
    }

    @Override
    public Identities identities() {
        return identities;
    }

    /** The events since the last call. */
    public List<String> take() {
        List<String> taken = List.copyOf(events);
        events.clear();
        return taken;
    }
}
