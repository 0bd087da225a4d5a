package org.lockstep.replica.sim;

import org.lockstep.state.acl.Identities;
import org.lockstep.state.watches.Watcher;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** Stands for thousands of recursive watchers: each change keeps the server's main loop busy for a while. */
final class CostlyWatcher implements Watcher {
    private static final int RECURSIVE = 1;

    private final World world;
    private final SimProcess process;
    private final long eventNanos;
    private long iterationStart;
    private long busyNanos;
    private long longestBusyNanos;

    CostlyWatcher(World world, Machine machine, long eventNanos) {
        this.world = world;
        this.process = machine.process();
        this.eventNanos = eventNanos;
        byte[] request = new JuteWriter().writeString("/").writeInt(RECURSIVE).toByteArray();
        try {
            machine.state().read(OpCode.ADD_WATCH, 0, Identities.NONE, new JuteReader(request), this, new JuteWriter());
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
    }

    /** The most time that events have taken within one iteration of the loop. */
    long longestBusyNanos() {
        return longestBusyNanos;
    }

    @Override
    public void onEvent(int type, String path, long zxid) {
        process.spend(eventNanos);
        busyNanos = eventNanos + (world.now() == iterationStart ? busyNanos : 0);
        iterationStart = world.now();
        longestBusyNanos = Math.max(longestBusyNanos, busyNanos);
    }

    @Override
    public long sessionId() {
        return 0;
    }

    @Override
    public Identities identities() {
        return Identities.NONE;
    }
}
