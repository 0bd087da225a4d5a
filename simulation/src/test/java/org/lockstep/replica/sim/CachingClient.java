package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.ClientLine.ADD_WATCH_XID;
import static org.lockstep.replica.sim.ClientLine.EVENT_XID;
import static org.lockstep.replica.sim.ClientLine.PING_XID;
import static org.lockstep.replica.sim.ClientLine.WATCHES_XID;
import static org.lockstep.replica.sim.ClientLine.request;
import static org.lockstep.replica.sim.SimulationFailure.require;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.EventType;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * A client that lists the root once per session, and from then on updates its cache only from the events of persistent
 * watches. It tracks its zxid as the Java client does, restores its watches in two packets, and keeps cutting its
 * connection. Now and then it reads, and the reply must agree with the cache.
 */
final class CachingClient {
    private static final int TIMEOUT_MILLIS = 4000;
    private static final long STEP_NANOS = 300 * World.MILLI;
    /** It has a persistent watch of its own, beside the recursive one on the root. */
    private static final String WATCHED_TWICE = "/r0";

    private static final String REGISTER = "/r1";
    private static final int LIST_XID = ADD_WATCH_XID + 1;
    private static final int STAT_XID = ADD_WATCH_XID + 2;

    private final Simulation simulation;
    private final World world;
    /** The zxid of the last event for each path that exists; 0 if there was none since the listing. */
    private final Map<String, Long> cache = new TreeMap<>();

    private Line line;
    private long sessionId;
    private long lastZxid;
    private long listedZxid;
    private boolean isFilled;
    private boolean cuts = true;
    private long awayUntil;
    private long comparisons;
    private long resumptions;

    CachingClient(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world();
        step();
    }

    /** From now on it stays connected, and compares often. */
    void calm() {
        cuts = false;
    }

    void stayAway(long nanos) {
        cut();
        awayUntil = world.now() + nanos;
    }

    long comparisons() {
        return comparisons;
    }

    long resumptions() {
        return resumptions;
    }

    private void step() {
        if (line == null || world.now() - line.heardAt > TIMEOUT_MILLIS * World.MILLI / 4 || cuts && world.oneIn(4)) {
            reconnect();
        } else if (line.isWelcome && isFilled && (!cuts || world.oneIn(6))) {
            line.send(request(LIST_XID, OpCode.GET_CHILDREN).writeString("/").writeBoolean(false));
            line.send(request(STAT_XID, OpCode.EXISTS).writeString(REGISTER).writeBoolean(false));
        } else if (line.isWelcome) {
            line.send(request(PING_XID, OpCode.PING));
        }
        world.after(1 + world.some(STEP_NANOS), this::step);
    }

    private void reconnect() {
        cut();
        SimFrontend frontend = simulation
                .machine(1 + world.random().nextInt(simulation.servers()))
                .frontend();
        if (frontend != null && world.now() >= awayUntil) {
            sessionId = isFilled ? sessionId : 0;
            line = new Line(frontend);
            line.sendHandshake(lastZxid, TIMEOUT_MILLIS, sessionId);
        }
    }

    private void cut() {
        if (line != null) {
            line.close();
            line = null;
        }
    }

    private void onHandshake(JuteReader in) throws MalformedRecordException {
        in.readInt();
        if (in.readInt() <= 0) { // expired
            isFilled = false;
            cut();
            return;
        }
        line.isWelcome = true;
        sessionId = in.readLong();
        if (isFilled) {
            resumptions++;
            setWatches(List.of(WATCHED_TWICE), List.of());
            setWatches(List.of(), List.of("/"));
        } else {
            line.send(request(ADD_WATCH_XID, OpCode.ADD_WATCH)
                    .writeString(WATCHED_TWICE)
                    .writeInt(0));
            line.send(request(ADD_WATCH_XID, OpCode.ADD_WATCH).writeString("/").writeInt(1));
            line.send(request(LIST_XID, OpCode.GET_CHILDREN).writeString("/").writeBoolean(false));
        }
    }

    private void setWatches(List<String> persistent, List<String> recursive) {
        JuteWriter frame = request(WATCHES_XID, OpCode.SET_WATCHES2).writeLong(lastZxid);
        line.send(frame.writeInt(0)
                .writeInt(0)
                .writeInt(0)
                .writeStrings(persistent)
                .writeStrings(recursive));
    }

    private void onReply(JuteReader in) throws MalformedRecordException {
        int xid = in.readInt();
        long zxid = in.readLong();
        int error = in.readInt();
        if (xid == EVENT_XID) {
            int type = in.readInt();
            in.readInt();
            onEvent(type, in.readString(), zxid);
            return;
        }
        require(error == ErrorCode.OK || xid == STAT_XID, "request %d of a cache fails with %d", xid, error);
        lastZxid = xid == PING_XID ? lastZxid : zxid;
        if (xid == LIST_XID) {
            onListing(in.readStrings(), zxid);
        } else if (xid == STAT_XID && error == ErrorCode.OK) {
            in.readLong();
            long mzxid = in.readLong();
            long cached = cache.getOrDefault(REGISTER, -1L);
            require(
                    cached == mzxid || cached == 0 && mzxid <= listedZxid,
                    "a cache differs from the tree: %s is at 0x%x, not 0x%x",
                    REGISTER,
                    mzxid,
                    cached);
        }
    }

    private void onEvent(int type, String path, long zxid) {
        if (!path.equals(WATCHED_TWICE)) {
            require(zxid >= line.eventZxid, "an event of 0x%x follows one of 0x%x", zxid, line.eventZxid);
            line.eventZxid = zxid;
        }
        if (type == EventType.NODE_DELETED) {
            cache.remove(path);
        } else {
            cache.put(path, zxid);
        }
    }

    private void onListing(List<String> names, long zxid) {
        Set<String> paths = new TreeSet<>();
        names.forEach(name -> paths.add("/" + name));
        if (isFilled) {
            require(cache.keySet().equals(paths), "a cache differs from the tree: %s, not %s", cache.keySet(), paths);
            comparisons++;
        } else {
            cache.clear();
            paths.forEach(path -> cache.put(path, 0L));
            listedZxid = zxid;
            isFilled = true;
        }
    }

    private final class Line extends ClientLine {
        /** Some connections break within their first frames, in the middle of a replay or between two. */
        private int framesLeft = cuts && world.oneIn(3) ? 2 + world.random().nextInt(8) : Integer.MAX_VALUE;

        Line(SimFrontend frontend) {
            super(world);
            socket = frontend.accept(this::written, () -> atClient(CachingClient.this::cut));
        }

        @Override
        void receive(JuteReader frame) throws MalformedRecordException {
            if (isWelcome) {
                onReply(frame);
            } else {
                onHandshake(frame);
            }
            if (--framesLeft == 0) {
                cut();
            }
        }
    }
}
