package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.ClientLine.request;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import java.util.stream.IntStream;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * A client with an ephemeral znode and watches. Like the Java client, it tries one server after another, restores its
 * watches in several requests, and gives up only when it is told that its session has expired.
 */
final class LockHolder {
    private static final int LOCK_XID = ClientLine.ADD_WATCH_XID + 1;
    private static final int WATCH_XID = LOCK_XID + 1;
    private static final int READ_XID = WATCH_XID + 1;
    private static final int WATCHES_PER_REQUEST = 25;
    private static final int RECURSIVE = 1;

    private final Simulation simulation;
    private final World world;
    private final int timeoutMillis;
    private Line line;
    private int serverId;
    private long sessionId;
    private long zxidSeen;
    private int watches;
    private int wantedWatches;
    private boolean watchesEverything;
    private boolean holdsLock;
    private boolean isGone;
    private int connections;
    private int events;
    private long pausedUntil;
    private long servedAt = Long.MIN_VALUE / 2;

    LockHolder(Simulation simulation, int serverId, int timeoutMillis) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.serverId = serverId;
        this.timeoutMillis = timeoutMillis;
        step();
    }

    /** Adds a recursive watch on the root. To be called before it has a session. */
    LockHolder watchEverything() {
        watchesEverything = true;
        return this;
    }

    /** Sets watches one at a time, until it has this many or loses its connection over one. */
    LockHolder watchUpTo(int count) {
        wantedWatches = count;
        return this;
    }

    int watches() {
        return watches;
    }

    int connections() {
        return connections;
    }

    int events() {
        return events;
    }

    long sessionId() {
        return sessionId;
    }

    boolean isWorking() {
        return holdsLock && line != null && world.now() - servedAt < SECOND;
    }

    /** Its process is killed, so its socket closes. */
    void die() {
        hangUp();
        leave();
    }

    /** Tries to resume its session at that server. */
    void comeBackAt(int id) {
        isGone = false;
        serverId = id;
        step();
    }

    void createEphemerals(int count) {
        for (int i = 0; i < count; i++) {
            line.send(ClientLine.createEphemeral(LOCK_XID, "/lock" + sessionId + "-" + i, 0));
        }
    }

    /** Its host vanishes right after it has sent this many reads. The socket stays open, and fills. */
    void freeze(int lastReads) {
        if (line != null) {
            line.dropsInput = true;
            // A server that is short of memory renews the session until it has got to these reads, or has hung up.
            line.frontend.onRequest(line.socket, () -> simulation.lifetimes().served(sessionId));
            line.socket.fillAfter(world.random().nextInt(2000));
            for (int i = 0; i < lastReads && line.isWelcome; i++) {
                line.send(
                        request(READ_XID, OpCode.GET_CHILDREN).writeString("/").writeBoolean(false));
            }
            line = null;
        }
        leave();
    }

    /** It reads nothing for so long. Its next ping, which would flush the output, comes a second later. */
    void pause(long nanos) {
        line.socket.fillAfter(0);
        world.after(nanos, line.socket::drain);
        pausedUntil = world.now() + nanos + SECOND;
    }

    /** It sends nothing more, and does not reconnect. Its socket stays open until the server closes it. */
    void leave() {
        if (!isGone) {
            isGone = true;
            simulation.checker().silent(sessionId);
        }
    }

    private void step() {
        if (isGone) {
            return;
        }
        if (line == null) {
            SimFrontend frontend = simulation.machine(serverId).frontend();
            line = frontend == null ? null : new Line(frontend);
            serverId = 1 + serverId % simulation.servers();
        } else if (world.now() - line.heardAt > 2 * timeoutMillis * MILLI / 3) {
            hangUp();
        } else if (line.isWelcome && world.now() >= pausedUntil) {
            line.send(request(ClientLine.PING_XID, OpCode.PING));
        }
        world.after(300 * MILLI + world.some(200 * MILLI), this::step);
    }

    private void hangUp() {
        if (line != null) {
            wantedWatches = line.awaitsWatch ? watches : wantedWatches;
            line.close();
            line = null;
        }
    }

    private void onHandshake(JuteReader in) throws MalformedRecordException {
        in.readInt();
        if (in.readInt() == 0) {
            die();
            return;
        }
        sessionId = in.readLong();
        line.isWelcome = true;
        connections++;
        for (int from = 0; from < watches; from += WATCHES_PER_REQUEST) {
            restoreWatches(from, Math.min(watches, from + WATCHES_PER_REQUEST));
        }
        if (watchesEverything) {
            line.send(request(ClientLine.ADD_WATCH_XID, OpCode.ADD_WATCH)
                    .writeString("/")
                    .writeInt(RECURSIVE));
        }
        line.send(
                holdsLock
                        ? request(ClientLine.PING_XID, OpCode.PING)
                        : ClientLine.createEphemeral(LOCK_XID, "/lock" + sessionId, 0));
    }

    private void restoreWatches(int from, int to) {
        List<String> paths =
                IntStream.range(from, to).mapToObj(this::watchedPath).toList();
        JuteWriter frame = request(ClientLine.WATCHES_XID, OpCode.SET_WATCHES).writeLong(zxidSeen);
        line.send(frame.writeInt(0).writeStrings(paths).writeInt(0));
    }

    private String watchedPath(int number) {
        return "/missing/%020d/%0100d".formatted(sessionId, number);
    }

    private void onReply(JuteReader in) throws MalformedRecordException {
        int xid = in.readInt();
        long zxid = in.readLong();
        int error = in.readInt();
        events += xid == ClientLine.EVENT_XID ? 1 : 0;
        if (xid == ClientLine.EVENT_XID || xid == ClientLine.WATCHES_XID) {
            return;
        }
        servedAt = world.now();
        simulation.lifetimes().served(sessionId);
        if (xid == LOCK_XID) {
            holdsLock = error == ErrorCode.OK || error == ErrorCode.NODE_EXISTS;
        } else if (xid == WATCH_XID && error == ErrorCode.NO_NODE) {
            zxidSeen = zxid;
            watches++;
            line.awaitsWatch = false;
        }
        if (watches < wantedWatches && !line.awaitsWatch) {
            line.awaitsWatch = true;
            line.send(request(WATCH_XID, OpCode.EXISTS)
                    .writeString(watchedPath(watches))
                    .writeBoolean(true));
        }
    }

    private final class Line extends ClientLine {
        final SimFrontend frontend;
        boolean awaitsWatch;

        Line(SimFrontend frontend) {
            super(world);
            this.frontend = frontend;
            socket = frontend.accept(this::written, () -> atClient(LockHolder.this::hangUp));
            frontend.onDeath(() -> atClient(LockHolder.this::hangUp));
            sendHandshake(0, timeoutMillis, sessionId);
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
