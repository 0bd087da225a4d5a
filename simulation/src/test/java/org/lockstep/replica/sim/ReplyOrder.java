package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.lockstep.wire.JuteWriter;

/** Checks that the server sends one connection nothing but events, and one reply for each request, in order. */
final class ReplyOrder {
    private final World world;
    /** The xids of the unanswered requests. A handshake and its answer both begin with a 0. */
    private final Deque<Integer> awaited = new ArrayDeque<>();

    ReplyOrder(World world) {
        this.world = world;
    }

    void onRequest(JuteWriter frame) {
        awaited.add(ByteBuffer.wrap(frame.array()).getInt());
    }

    void onOutput(byte[] frame) {
        int xid = ByteBuffer.wrap(frame).getInt();
        if (xid == ClientLine.EVENT_XID) {
            return;
        }
        world.passwords.onOutput(frame);
        Integer next = awaited.poll();
        if (next == null || next != xid) {
            // In a step of its own, because Netty swallows failures.
            world.after(0, () -> require(false, "reply %d is out of order: the next is %s", xid, next));
        }
    }
}
