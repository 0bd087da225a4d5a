package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * A healthy client of a healthy server. It takes and releases a lock at a fixed rate, without waiting for the replies.
 * The run fails if it gets an error, loses its connection or waits too long.
 */
final class Bystander extends ClientLine {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int XID = ADD_WATCH_XID;

    /** @param waitNanosMax how long any one write may take */
    record Load(long intervalNanos, int valueBytes, long waitNanosMax) {}

    private final Simulation simulation;
    private final Load load;
    private final ArrayDeque<Long> sendTimes = new ArrayDeque<>();
    private final List<Long> latencies = new ArrayList<>();
    private String path;
    private boolean holdsLock;

    Bystander(Simulation simulation, int serverId, Load load) {
        super(simulation.world());
        this.simulation = simulation;
        this.load = load;
        socket = simulation.machine(serverId).frontend().accept(this::written, () -> atClient(this::onClosed));
        sendHandshake(0, TIMEOUT_MILLIS, 0);
        require(simulation.world().runTo(() -> isWelcome, load.waitNanosMax()), "a bystander gets no session");
    }

    /** The latencies of its writes since the last call, in nanoseconds. */
    List<Long> takeLatencies() {
        List<Long> taken = List.copyOf(latencies);
        latencies.clear();
        return taken;
    }

    void leave() {
        send(request(XID, OpCode.CLOSE_SESSION));
        dropsInput = true;
    }

    private void onClosed() {
        throw new SimulationFailure("a bystander loses its connection\n" + simulation);
    }

    private void write() {
        if (dropsInput) {
            return;
        }
        long now = simulation.world().now();
        sendTimes.add(now);
        long waited = now - sendTimes.element();
        require(waited <= load.waitNanosMax(), "a bystander waits for %d ms%n%s", waited / MILLI, simulation);
        send(
                holdsLock
                        ? request(XID, OpCode.DELETE).writeString(path).writeInt(-1)
                        : createEphemeral(XID, path, load.valueBytes()));
        holdsLock = !holdsLock;
        simulation.world().after(load.intervalNanos(), this::write);
    }

    @Override
    void receive(JuteReader frame) throws MalformedRecordException {
        frame.readInt();
        if (isWelcome) {
            frame.readLong();
            int error = frame.readInt();
            require(error == ErrorCode.OK, "a bystander's write fails with %d%n%s", error, simulation);
            latencies.add(heardAt - sendTimes.remove());
        } else {
            frame.readInt();
            path = "/bystander" + frame.readLong();
            isWelcome = true;
            write();
        }
    }
}
