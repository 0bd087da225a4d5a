package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;

import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * A client with the timing of ZooKeeper's Java client. It pings after a third of its timeout, hangs up after
 * two thirds, and gives each attempt to connect a third. The run fails if its session expires or a request fails.
 */
final class SteadyClient {
    static final int TIMEOUT_MILLIS = 18_000;
    private static final long THIRD_NANOS = TIMEOUT_MILLIS * MILLI / 3;
    private static final long STEP_NANOS = 100 * MILLI;
    private static final int XID = ClientLine.ADD_WATCH_XID;

    enum Work {
        IDLE,
        /** Of a path that nobody writes. */
        READS,
        /** Creates and deletes an ephemeral, so that a write which is lost or applied twice makes the next one fail. */
        WRITES,
        /** The same without waiting for the replies, so that it never pings. */
        PIPELINES
    }

    private final Simulation simulation;
    private final World world;
    private final Work work;
    private Line line;
    private int serverId;
    private long sessionId;
    private int disconnections;
    private long longestWaitNanos;
    private boolean hasTimedOut;
    private boolean hasLeft;
    private long awayUntil;

    SteadyClient(Simulation simulation, int serverId, Work work) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.serverId = serverId;
        this.work = work;
        step();
    }

    int serverId() {
        return serverId;
    }

    Work work() {
        return work;
    }

    long sessionId() {
        return sessionId;
    }

    boolean isConnected() {
        return line != null && line.isWelcome;
    }

    /** When it last sent something; only while it is connected. */
    long sentAt() {
        return line.sentAt;
    }

    int disconnections() {
        return disconnections;
    }

    /** Whether it has ever hung up because a request other than a ping took too long. */
    boolean hasTimedOut() {
        return hasTimedOut;
    }

    /** Of its requests so far, including the one in flight. */
    long longestWaitNanos() {
        return Math.max(longestWaitNanos, line == null || line.askedAt == 0 ? 0 : world.now() - line.askedAt);
    }

    /** Its connection breaks, and it tries the next server. */
    void hangUp() {
        if (line != null) {
            disconnections += line.isWelcome ? 1 : 0;
            line.close();
            line = null;
            serverId = 1 + serverId % simulation.servers();
        }
    }

    /** The same, but it tries that server. */
    void moveTo(int nextId) {
        hangUp();
        serverId = nextId;
    }

    /** The same, but it reaches no server for this long. */
    void stayAway(long nanos) {
        hangUp();
        awayUntil = world.now() + nanos;
    }

    /** It sends nothing more, and its session may end. */
    void leave() {
        hasLeft = true;
        if (line != null) {
            line.close();
        }
    }

    /** It sends one more request, and then nothing. The C client does not ping while it waits for a reply. */
    void askAndFallSilent() {
        hasLeft = true;
        line.ask();
    }

    private void step() {
        if (hasLeft) {
            return;
        }
        SimFrontend frontend = simulation.machine(serverId).frontend();
        if (world.now() < awayUntil) {
            world.at(awayUntil, this::step);
            return;
        }
        if (line == null && frontend == null) {
            serverId = 1 + serverId % simulation.servers();
        } else if (line == null) {
            line = new Line(frontend);
        } else if (world.now() - line.heardAt > (line.isWelcome ? 2 : 1) * THIRD_NANOS) {
            hasTimedOut |= line.isWelcome && work != Work.IDLE;
            longestWaitNanos = longestWaitNanos();
            hangUp();
        } else if (line.isWelcome
                && (work == Work.PIPELINES
                        ? world.now() - line.sentAt > 500 * MILLI
                        : line.askedAt == 0 && work != Work.IDLE)) {
            line.ask();
        } else if (line.isWelcome && world.now() - line.sentAt >= THIRD_NANOS) {
            line.send(ClientLine.request(ClientLine.PING_XID, OpCode.PING));
        }
        world.after(STEP_NANOS / 2 + world.some(STEP_NANOS), this::step);
    }

    private final class Line extends ClientLine {
        private final String path = "/steady" + sessionId + "-" + serverId + "-" + work + "-" + world.now();
        private long askedAt;
        private boolean exists;

        Line(SimFrontend frontend) {
            super(world);
            socket = frontend.accept(this::written, () -> atClient(SteadyClient.this::hangUp));
            frontend.onDeath(() -> atClient(SteadyClient.this::hangUp));
            sendHandshake(0, TIMEOUT_MILLIS, sessionId);
        }

        void ask() {
            askedAt = world.now();
            if (work == Work.READS) {
                send(request(XID, OpCode.EXISTS).writeString("/quiet").writeBoolean(false));
            } else {
                send(
                        exists
                                ? request(XID, OpCode.DELETE).writeString(path).writeInt(-1)
                                : createEphemeral(XID, path, 8));
                exists = !exists;
            }
        }

        @Override
        void receive(JuteReader frame) throws MalformedRecordException {
            int xid = frame.readInt();
            if (!isWelcome) {
                require(frame.readInt() > 0, "a live session has expired%n%s", simulation);
                sessionId = frame.readLong();
                isWelcome = true;
            } else if (xid == XID) {
                frame.readLong();
                int error = frame.readInt();
                require(
                        error == (work == Work.READS ? ErrorCode.NO_NODE : ErrorCode.OK),
                        "a request fails with %d%n%s",
                        error,
                        simulation);
                longestWaitNanos = longestWaitNanos();
                askedAt = 0;
            }
            simulation.lifetimes().served(sessionId);
            simulation.lifetimes().trusts(sessionId, TIMEOUT_MILLIS);
        }
    }
}
