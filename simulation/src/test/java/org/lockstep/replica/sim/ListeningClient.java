package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.ClientLine.ADD_WATCH_XID;
import static org.lockstep.replica.sim.ClientLine.EVENT_XID;
import static org.lockstep.replica.sim.ClientLine.PING_XID;
import static org.lockstep.replica.sim.ClientLine.WATCHES_XID;
import static org.lockstep.replica.sim.ClientLine.request;
import static org.lockstep.replica.sim.SimulationFailure.require;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * A client that watches the whole tree and then only pings, with the Java client's timers. It is behind a proxy that
 * acknowledges all output, whether or not that reaches the client.
 */
final class ListeningClient {
    static final int TIMEOUT_MILLIS = 4000;
    static final long TIMEOUT_NANOS = TIMEOUT_MILLIS * World.MILLI;

    private static final long PING_NANOS = World.SECOND;
    private static final long STEP_NANOS = 20 * World.MILLI;

    record Event(long zxid, int type, String path) {}

    private final Simulation simulation;
    private final World world;
    private final List<Event> events = new ArrayList<>();
    /** By zxid, when its first event arrived. */
    private final Map<Long, Long> firstReceivedAt = new HashMap<>();

    private final Map<Long, Integer> eventCounts = new HashMap<>();
    private Line line;
    private long sessionId;
    private long watchedFromZxid;
    private long repeatsAllowedFrom = Long.MAX_VALUE;
    private long repeats;
    private long hungUpAt;

    ListeningClient(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world();
        step();
    }

    /** The events that it has received, without repeats. */
    List<Event> events() {
        return events;
    }

    long watchedFromZxid() {
        return watchedFromZxid;
    }

    long repeats() {
        return repeats;
    }

    /** Only events that first arrived at this time or later may come again. */
    void allowRepeatsFrom(long nanos) {
        repeatsAllowedFrom = nanos;
    }

    int serverId() {
        return line.serverId;
    }

    /** Whether it got its watch on a connection that was made after {@code since}, at least {@code nanos} ago. */
    boolean isWatching(long since, long nanos) {
        return line != null && line.openedAt >= since && world.now() - line.watchingSince >= nanos;
    }

    /** From now on the proxy drops what goes to the client, and if {@code bothWays} also what comes from it. */
    void stall(boolean bothWays) {
        line.dropsInput = true;
        line.dropsOutput = bothWays;
    }

    void hangUp() {
        if (line != null) {
            line.close();
            line = null;
            hungUpAt = world.now();
        }
    }

    private void step() {
        if (line == null) {
            // The Java client pauses too. Without that, it could overtake the position that its last server reports.
            if (world.now() - hungUpAt >= STEP_NANOS) {
                connect();
            }
        } else if (world.now() - line.heardAt > 2 * TIMEOUT_NANOS / 3) {
            hangUp();
        } else if (line.isWelcome && world.now() - line.sentAt >= PING_NANOS) {
            line.send(request(PING_XID, OpCode.PING));
        }
        world.after(STEP_NANOS, this::step);
    }

    private void connect() {
        int serverId = 1 + world.random().nextInt(simulation.servers());
        SimFrontend frontend = simulation.machine(serverId).frontend();
        if (frontend != null) {
            line = new Line(serverId, frontend);
            line.sendHandshake(watchedFromZxid, TIMEOUT_MILLIS, sessionId);
        }
    }

    private void onHandshake(JuteReader in) throws MalformedRecordException {
        in.readInt();
        require(in.readInt() > 0, "the listener's session has expired");
        sessionId = in.readLong();
        line.isWelcome = true;
        if (watchedFromZxid == 0) {
            line.send(request(ADD_WATCH_XID, OpCode.ADD_WATCH).writeString("/").writeInt(1));
        } else {
            JuteWriter frame = request(WATCHES_XID, OpCode.SET_WATCHES2).writeLong(watchedFromZxid);
            line.send(frame.writeInt(0).writeInt(0).writeInt(0).writeInt(0).writeStrings(List.of("/")));
        }
    }

    private void onReply(JuteReader in) throws MalformedRecordException {
        int xid = in.readInt();
        long zxid = in.readLong();
        in.readInt();
        if (xid == EVENT_XID) {
            int type = in.readInt();
            in.readInt();
            onEvent(new Event(zxid, type, in.readString()));
        } else if (xid != PING_XID) {
            watchedFromZxid = zxid;
            line.watchingSince = world.now();
        }
    }

    /** A replay begins with a request's first event, so the count on this connection tells which one this is. */
    private void onEvent(Event event) {
        line.eventsOfZxid = event.zxid() == line.eventZxid ? line.eventsOfZxid + 1 : 1;
        line.eventZxid = event.zxid();
        if (eventCounts.getOrDefault(event.zxid(), 0) < line.eventsOfZxid) {
            eventCounts.put(event.zxid(), line.eventsOfZxid);
            events.add(event);
            firstReceivedAt.putIfAbsent(event.zxid(), world.now());
            return;
        }
        repeats++;
        long receivedAt = firstReceivedAt.get(event.zxid());
        require(
                receivedAt >= repeatsAllowedFrom,
                "an event is repeated after %d ms: %s",
                (world.now() - receivedAt) / World.MILLI,
                event);
    }

    private final class Line extends ClientLine {
        final int serverId;
        final long openedAt = world.now();
        long watchingSince = Long.MAX_VALUE;
        int eventsOfZxid;

        Line(int serverId, SimFrontend frontend) {
            super(world);
            this.serverId = serverId;
            Runnable ended = () -> atClient(ListeningClient.this::hangUp);
            socket = frontend.accept(this::written, ended, ended);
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
