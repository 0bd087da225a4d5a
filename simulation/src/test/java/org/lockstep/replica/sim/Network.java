package org.lockstep.replica.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.lockstep.ensemble.codec.ProtocolVersions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.sim.Rollout;

/**
 * The ways between the servers. In each direction of a pair everything comes in order, after a random delay; a cut holds it back
 * until it heals or the connection breaks, and with a connection all that is under way is lost.
 */
final class Network {
    /** The transport closes a connection on which nothing arrives for so long. */
    private static final long SILENCE_NANOS = 2 * World.SECOND;
    static final int ALL_SERVERS = -1;

    private final World world;
    private final Checker checker;
    private final Supplier<Rollout> rollout;
    private final LongSupplier delay;
    private final Way[][] ways;
    private final boolean[][] connected;
    private final End[] ends;
    private final long[] distanceNanos;
    private long stateCopyNanos;
    private int faultyServer;
    private LinkFault linkFault;

    /** One direction of a pair. */
    private static final class Way {
        long epoch;
        long lastArrival;
        /** Until when a {@link LinkFault} holds up the present connection. */
        long delayedUntil;
        boolean cut;
        boolean isForGood;
        final List<Runnable> held = new ArrayList<>();
    }

    Network(World world, Checker checker, Supplier<Rollout> rollout, int servers, long delayNanos) {
        this.checker = checker;
        this.rollout = rollout;
        this.world = world;
        this.delay = () -> 2000 + world.some(delayNanos) + (world.oneIn(200) ? 10 * delayNanos : 0);
        ends = new End[servers + 1];
        distanceNanos = new long[servers + 1];
        ways = new Way[servers + 1][servers + 1];
        connected = new boolean[servers + 1][servers + 1];
        for (Way[] row : ways) {
            for (int i = 0; i < row.length; i++) {
                row[i] = new Way();
            }
        }
    }

    /** The process goes on as {@code self}, or begins as that. */
    End open(MemberId self, SimProcess process, TransportListener listener) {
        int id = self.serverId();
        close(id, true);
        ends[id] = new End(this, self, process, listener);
        End mine = ends[id];
        for (int other = 1; other < ends.length; other++) {
            int peer = other;
            if (other != id) {
                world.after(delay.getAsLong(), () -> connect(mine, peer));
            }
        }
        return mine;
    }

    private void connect(End end, int peer) {
        int id = end.self().serverId();
        if (ends[id] != end || ends[peer] == null || connected[id][peer]) {
            return; // who comes later connects
        }
        if (ways[id][peer].cut || ways[peer][id].cut || end.process().isDead() || ends[peer].process().isDead()
                || isRefused(id, peer)) {
            world.after(50 * World.MILLI, () -> connect(end, peer));
            return;
        }
        connected[id][peer] = true;
        connected[peer][id] = true;
        rollout.get().connected(id, peer);
        end.tell(() -> end.listener().onConnection(peer, true));
        End other = ends[peer];
        other.tell(() -> other.listener().onConnection(id, true));
    }

    /** Whether one of them knows of a feature level that the other's release cannot take part in. */
    private boolean isRefused(int a, int b) {
        return rollout.get().versionBetween(a, b) < ProtocolVersions.neededAt(Math.max(ends[a].featureLevel(), ends[b].featureLevel()));
    }

    void closeRefusedConnections(int id) {
        for (int other = 1; other < ends.length; other++) {
            if (connected[id][other] && isRefused(id, other)) {
                breakLink(id, other);
            }
        }
    }

    /** Whether {@code message} arrives when it is sent between these servers. */
    boolean passes(int from, int to, Message message) {
        return rollout.get().passes(from, to, message);
    }

    boolean areConnected(int a, int b) {
        return connected[a][b];
    }

    Checker checker() {
        return checker;
    }

    void trace(int from, int to, Message message) {
        world.traceMessage(from, to, message);
    }

    End end(int serverId) {
        return ends[serverId];
    }

    /** Has {@code arrival} run at the other side, unless the connection breaks before. */
    void carry(int from, int to, IntSupplier bytes, Runnable arrival) {
        Way way = ways[from][to];
        if (!connected[from][to]) {
            return;
        }
        if (way.cut) {
            way.held.add(arrival);
            return;
        }
        way.lastArrival = Math.max(way.lastArrival + 1, world.now() + delay.getAsLong() + distanceNanos[from] + distanceNanos[to]);
        long epoch = way.epoch;
        if (linkFault != null && (from == faultyServer || to == faultyServer || faultyServer == ALL_SERVERS)) {
            holdUp(from, to, linkFault.delayNanos(bytes.getAsInt(), from == faultyServer));
        }
        world.at(Math.max(way.lastArrival, way.delayedUntil), () -> {
            if (way.epoch == epoch) {
                arrival.run();
            }
        });
    }

    private void holdUp(int from, int to, long nanos) {
        Way way = ways[from][to];
        long closesAt = Math.max(world.now(), way.delayedUntil) + SILENCE_NANOS;
        way.delayedUntil = Math.max(way.delayedUntil, way.lastArrival + nanos);
        long epoch = way.epoch;
        if (way.delayedUntil > closesAt) {
            world.at(closesAt, () -> {
                if (way.epoch == epoch) {
                    breakLink(from, to);
                }
            });
        }
    }

    /** Every state transfer takes this much longer, as if the state were large. */
    void setStateCopyNanos(long nanos) {
        stateCopyNanos = nanos;
    }

    void afterStateCopy(Runnable end) {
        if (stateCopyNanos == 0) {
            end.run();
        } else {
            world.after(stateCopyNanos, end);
        }
    }

    /** One server has a bad link at a time, or {@link #ALL_SERVERS} have. Null repairs it. */
    void setLinkFault(int serverId, LinkFault fault) {
        for (int other = 1; faultyServer > 0 && other < ends.length; other++) {
            // Its backlog is already scheduled at the old pace, and would outlast the repair.
            if (Math.max(ways[faultyServer][other].delayedUntil, ways[other][faultyServer].delayedUntil) > world.now() + SILENCE_NANOS) {
                breakLink(faultyServer, other);
            }
        }
        faultyServer = serverId;
        linkFault = fault;
    }

    /** Everything to and from that server takes this much longer. */
    void setDistance(int serverId, long nanos) {
        distanceNanos[serverId] = nanos;
    }

    void breakLink(int a, int b) {
        if (!connected[a][b]) {
            return;
        }
        disconnect(a, b);
        End left = ends[a];
        world.after(world.some(100 * World.MILLI), () -> connect(left, b));
    }

    private void disconnect(int a, int b) {
        connected[a][b] = false;
        connected[b][a] = false;
        for (Way way : new Way[] {ways[a][b], ways[b][a]}) {
            way.epoch++;
            way.delayedUntil = 0;
            way.held.clear();
        }
        for (int[] pair : new int[][] {{a, b}, {b, a}}) {
            End end = ends[pair[0]];
            end.tell(() -> end.listener().onConnection(pair[1], false));
            end.breakStreams(pair[1]);
        }
    }

    /** A proxy between these servers fails, so that the second believes that the first has exited. */
    void pretendExit(int id, int other) {
        End gone = ends[id];
        End peer = ends[other];
        breakLink(id, other);
        peer.tell(() -> peer.listener().onProcessGone(gone.self()));
    }

    /** The process on that server is gone, or goes on as another incarnation. */
    void close(int id, boolean refuses) {
        End gone = ends[id];
        if (gone == null) {
            return;
        }
        for (int other = 1; other < ends.length; other++) {
            if (connected[id][other]) {
                disconnect(id, other);
                End peer = ends[other];
                if (refuses) {
                    world.after(delay.getAsLong(), () -> peer.tell(() -> peer.listener().onProcessGone(gone.self())));
                }
            }
        }
        gone.close();
        ends[id] = null;
    }

    boolean isHealthy() {
        return Arrays.stream(ways).flatMap(Arrays::stream).noneMatch(way -> way.cut || way.delayedUntil > world.now());
    }

    void cut(int from, int to) {
        ways[from][to].cut = true;
    }

    void isolate(int serverId) {
        for (int other = 1; other < ends.length; other++) {
            if (other != serverId) {
                cut(serverId, other);
                cut(other, serverId);
            }
        }
    }

    void cutForGood(int a, int b) {
        for (Way way : new Way[] {ways[a][b], ways[b][a]}) {
            way.cut = true;
            way.isForGood = true;
        }
    }

    /** All cuts heal, but for those that last: connections that were cut go on, or break. */
    void heal() {
        for (int a = 1; a < ends.length; a++) {
            for (int b = 1; b < ends.length; b++) {
                if (ways[a][b].cut && !ways[a][b].isForGood) {
                    heal(a, b);
                }
            }
        }
    }

    private void heal(int a, int b) {
        ways[a][b].cut = false;
        if (world.oneIn(2)) {
            breakLink(a, b);
            return;
        }
        List<Runnable> held = List.copyOf(ways[a][b].held);
        ways[a][b].held.clear();
        held.forEach(arrival -> carry(a, b, () -> 0, arrival));
    }
}
