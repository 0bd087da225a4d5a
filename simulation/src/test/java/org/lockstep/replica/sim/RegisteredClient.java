package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.ClientLine.request;
import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * An instance of a service, which creates an ephemeral znode in each new session and keeps updating it. Like all real
 * clients, it hangs up after two thirds of its timeout without a reply, and tries to resume its session.
 */
final class RegisteredClient {
    private static final int TIMEOUT_MILLIS = 4000;
    static final long TIMEOUT_NANOS = TIMEOUT_MILLIS * MILLI;

    private static final int CREATE_XID = ClientLine.ADD_WATCH_XID;
    private static final int SET_XID = CREATE_XID + 1;

    private final World world;
    private final Balancer balancer;
    private final String path;
    private final boolean givesUp;
    private Line line;
    private long sessionId;
    private long disconnectedAt = Long.MAX_VALUE;
    private long updatedAt;
    private int lostSessions;
    private boolean dead;

    /** @param givesUp as Curator does after a timeout without a connection; kazoo and the C client keep trying */
    RegisteredClient(World world, Balancer balancer, String path, boolean givesUp) {
        this.world = world;
        this.balancer = balancer;
        this.path = path;
        this.givesUp = givesUp;
        step();
    }

    boolean givesUp() {
        return givesUp;
    }

    int lostSessions() {
        return lostSessions;
    }

    boolean isRegistered() {
        return world.now() - updatedAt < SECOND;
    }

    /** Whether its last write was answered so long ago that every disk has it. */
    boolean isIdle() {
        return line != null && line.heardAt > line.sentAt && world.now() - line.heardAt > 10 * MILLI;
    }

    void die() {
        hangUp();
        dead = true;
    }

    private void step() {
        if (dead) {
            return;
        }
        if (givesUp && world.now() - disconnectedAt >= TIMEOUT_NANOS) {
            loseSession();
        }
        if (line == null) {
            SimFrontend frontend = balancer.next();
            line = frontend == null ? null : new Line(frontend);
        } else if (world.now() - line.heardAt > (line.isWelcome ? 2 * TIMEOUT_NANOS / 3 : TIMEOUT_NANOS)) {
            hangUp();
        } else if (line.isWelcome && line.heardAt > line.sentAt) {
            line.send(request(SET_XID, OpCode.SET_DATA)
                    .writeString(path)
                    .writeBuffer(new byte[1])
                    .writeInt(-1));
        } else if (line.isWelcome && world.now() - line.sentAt > TIMEOUT_NANOS / 3) {
            line.send(request(ClientLine.PING_XID, OpCode.PING));
        }
        world.after(100 * MILLI + world.some(50 * MILLI), this::step);
    }

    private void hangUp() {
        if (line != null) {
            disconnectedAt = line.isWelcome ? world.now() : disconnectedAt;
            line.dropsInput = true;
            world.after(MILLI, line.socket::hangUp);
            line = null;
        }
    }

    private void loseSession() {
        hangUp();
        lostSessions++;
        sessionId = 0;
        disconnectedAt = Long.MAX_VALUE;
    }

    private void onHandshake(JuteReader in) throws MalformedRecordException {
        in.readInt();
        if (in.readInt() == 0) {
            loseSession();
            return;
        }
        line.isWelcome = true;
        disconnectedAt = Long.MAX_VALUE;
        if (sessionId == 0) {
            sessionId = in.readLong();
            line.send(ClientLine.createEphemeral(CREATE_XID, path, 0));
        }
    }

    private void onReply(JuteReader in) throws MalformedRecordException {
        int xid = in.readInt();
        in.readLong();
        int error = in.readInt();
        require(error != ErrorCode.NODE_EXISTS, "%s has lost its session, and the old znode is in the way", path);
        if (xid == SET_XID && error == ErrorCode.OK) {
            updatedAt = world.now();
        }
    }

    private final class Line extends ClientLine {
        Line(SimFrontend frontend) {
            super(world);
            socket = frontend.accept(this::written, () -> atClient(RegisteredClient.this::hangUp));
            sendHandshake(0, TIMEOUT_MILLIS, sessionId);
        }

        @Override
        void receive(JuteReader frame) throws MalformedRecordException {
            if (isWelcome) {
                onReply(frame);
            } else {
                onHandshake(frame);
            }
        }
    }
}
